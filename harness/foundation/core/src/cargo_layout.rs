//! Where Cargo puts the programs that it builds.

use std::path::Path;

/// The folder of the profile, such as `target/debug`, if the program is a test: `target/debug/build/ping/0a1b/out/ping-0a1b`.
#[must_use]
pub fn profile_of_test(program: &Path) -> Option<&Path> {
    let (out, build) = (program.parent()?, program.ancestors().nth(4)?);
    build.parent().filter(|_| out.ends_with("out") && build.ends_with("build"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn this_test_is_in_the_folder_of_its_profile() {
        let program = std::env::current_exe().unwrap();
        assert!(profile_of_test(&program).unwrap().join(".cargo-lock").exists());
        assert_eq!(profile_of_test(Path::new("/home/ada/build/ping/target/debug/ping")), None);
    }
}
