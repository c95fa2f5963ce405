//! How the user started this command, so that every command line that it prints can be copied and run.
//!
//! After `cargo run`, printed command lines begin with `cargo run`: the binary in `target` is out of date after the next edit.
//! Otherwise they begin with the name or path that the user typed. Wrappers set a variable.

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};

use stormglass_core::cargo_layout::profile_of_test;
use stormglass_core::sorted::SortedSet;
use stormglass_report::command_line;
pub use stormglass_report::command_line::extended;
use toml::{Table, Value};

/// The variable in which a wrapper, such as a recipe of `just`, passes its own command line: `just engines`.
const VARIABLE: &str = "STORMGLASS_COMMAND";

/// The variable with the arguments of a command that a test executes instead of its seeds.
#[doc(hidden)]
pub const TEST_ARGUMENTS: &str = command_line::TEST_ARGUMENTS;

/// The beginning of the command lines that are printed.
#[derive(Clone, Debug)]
pub enum Caller {
    /// The words before the subcommand.
    Command(String),
    /// The command line of a test, which takes the subcommand from a variable.
    Test(String),
}

impl Caller {
    /// The words that start the command or the test.
    #[must_use]
    pub fn words(&self) -> &str {
        let (Caller::Command(words) | Caller::Test(words)) = self;
        words
    }

    /// The complete command line for a subcommand with its arguments, such as `replay raft/storm --seed 3`.
    #[must_use]
    pub fn line(&self, arguments: &str) -> String {
        match self {
            Caller::Command(words) => format!("{words} {arguments}"),
            Caller::Test(words) => format!("{TEST_ARGUMENTS}={} {words}", quoted(arguments)),
        }
    }

    /// The command line for a subcommand with a file.
    #[must_use]
    pub fn line_for(&self, subcommand: &str, file: &Path) -> String {
        self.line(&format!("{subcommand} {}", quoted(&file.to_string_lossy())))
    }
}

/// Where a command saves the plans of failures, below its working directory.
pub const FAILURES: &str = "target/stormglass";

/// The folder for the plans and pages of failures. That of a test is in cargo's target folder.
#[must_use]
pub fn failures_folder() -> PathBuf {
    let Some((profile, _)) = test_binary() else { return FAILURES.into() };
    let folder = profile.with_file_name("stormglass");
    env::current_dir()
        .ok()
        .and_then(|here| Some(folder.strip_prefix(here).ok()?.to_owned()))
        .unwrap_or(folder)
}

/// The words before the subcommand that start this command again.
pub fn of_process() -> String {
    if let Ok(words) = env::var(VARIABLE) {
        return words;
    }
    let program = env::args_os().next().map_or_else(|| "stormglass".into(), PathBuf::from);
    let called =
        Package::of_cargo().and_then(|package| package.cargo_run(&program, &env::current_dir().ok()?));
    called.unwrap_or_else(|| quoted(&program.to_string_lossy()))
}

/// The words before the subcommand that start the command of the package whose tests run in this process. `None` if the package
/// has no command, or several.
#[must_use]
pub fn of_tested_package() -> Option<String> {
    if let Ok(words) = env::var(VARIABLE) {
        return Some(words);
    }
    Package::of_cargo()?.command(&profile(&test_binary()?.0)?)
}

/// The command line that runs one test of this process again, or all of them.
#[must_use]
pub fn of_test(name: Option<&str>) -> String {
    let options = Package::of_cargo().and_then(|package| {
        let (built, target) = test_binary()?;
        Some(format!("{} -p {}{}", profile(&built)?, package.name, package.test_option(&target)))
    });
    let ignored = if env::args_os().any(|word| word == "--ignored" || word == "--include-ignored") {
        " --include-ignored"
    } else {
        ""
    };
    let filter = name.map(|name| format!(" --{ignored} --exact {}", quoted(name)));
    format!("cargo test{}{}", options.unwrap_or_default(), filter.unwrap_or_default())
}

/// The folder of the profile and the name of the crate, if this process is a test.
pub fn test_binary() -> Option<(PathBuf, String)> {
    let program = env::current_exe().ok()?;
    let built = profile_of_test(&program)?;
    Some((built.to_owned(), program.file_stem()?.to_str()?.rsplit_once('-')?.0.to_owned()))
}

/// How many targets of the tested package have this name as a crate; `None` if cargo did not start this process.
pub fn targets_named(name: &str) -> Option<usize> {
    Some(Package::of_cargo()?.test_options(name).len())
}

/// The same command, built with this profile option of `cargo run`: `--release`.
pub fn with_profile(command: &str, profile: &str) -> String {
    // Debug builds are started without a profile.
    let options = command.strip_prefix("cargo run").unwrap_or(" --");
    format!("cargo run {profile}{options}")
}

/// Quotes a word for a shell, if necessary.
#[must_use]
pub fn quoted(word: &str) -> String {
    command_line::quoted(word)
}

/// The package whose binary or test cargo runs in this process.
struct Package {
    name: String,
    folder: PathBuf,
    manifest: Table,
}

impl Package {
    /// Reads the variables that cargo sets.
    fn of_cargo() -> Option<Package> {
        let folder = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR")?);
        Some(Package { name: env::var("CARGO_PKG_NAME").ok()?, manifest: manifest(&folder)?, folder })
    }

    /// The `cargo run` command that starts `program` from the folder `here`. `None` if the program is not in this package: then
    /// another program, which cargo runs, started it.
    fn cargo_run(&self, program: &Path, here: &Path) -> Option<String> {
        let binary = program.file_stem()?.to_str()?;
        let mut built = program.parent()?;
        let kind = if built.file_name() == Some(OsStr::new("examples")) {
            built = built.parent()?;
            format!(" --example {binary}")
        } else if self.binary().as_deref() == Some(binary) {
            String::new()
        } else if self.binaries().get(binary).is_some() {
            format!(" --bin {binary}")
        } else {
            return None;
        };
        let package = if self.is_default_in(here) { String::new() } else { format!(" -p {}", self.name) };
        Some(format!("cargo run{}{package}{kind} --", profile(built)?))
    }

    /// The words that start its command with this profile option. If only its tests depend on Stormglass, its binary is a program under test,
    /// and only the example `stormglass` can be the command.
    fn command(&self, profile: &str) -> Option<String> {
        let uses_stormglass = |table: &str| {
            let dependencies = self.manifest.get(table).and_then(Value::as_table);
            dependencies.is_some_and(|all| all.keys().any(|name| name.starts_with("stormglass")))
        };
        let run = format!("cargo run{profile} -p {}", self.name);
        if uses_stormglass("dev-dependencies") && !uses_stormglass("dependencies") {
            // An example does not rebuild the program.
            let command = format!("cargo build{profile} -p {} && {run} --example stormglass --", self.name);
            return self.folder.join("examples/stormglass.rs").is_file().then_some(command);
        }
        self.binary().map(|_| format!("{run} --"))
    }

    /// The option of `cargo test` that selects the crate with this name. If several targets have it, the option selects all tests.
    fn test_option(&self, name: &str) -> String {
        let mut options = self.test_options(name);
        if options.len() == 1 { options.remove(0) } else { " --tests".to_owned() }
    }

    /// An option of `cargo test` for each target with this name.
    fn test_options(&self, name: &str) -> Vec<String> {
        let named = self.manifest.get("test").and_then(Value::as_array).into_iter().flatten();
        let mut tests: SortedSet<String> =
            named.filter_map(|test| Some(test.get("name")?.as_str()?.to_owned())).collect();
        let files =
            fs::read_dir(self.folder.join("tests")).into_iter().flatten().flatten().map(|entry| entry.path());
        let files =
            files.filter(|path| path.extension() == Some("rs".as_ref()) || path.join("main.rs").is_file());
        tests.extend(files.filter_map(|path| Some(path.file_stem()?.to_str()?.to_owned())));
        let library =
            self.manifest.get("lib").and_then(|library| library.get("name")?.as_str()).unwrap_or(&self.name);
        let is_it = |target: &str| target.replace('-', "_") == name;
        let mut options: Vec<String> =
            tests.iter().filter(|test| is_it(test)).map(|test| format!(" --test {test}")).collect();
        options.extend(
            self.binaries().iter().filter(|binary| is_it(binary)).map(|binary| format!(" --bin {binary}")),
        );
        let has_library = self.manifest.contains_key("lib") || self.folder.join("src/lib.rs").is_file();
        options.extend((has_library && is_it(library)).then(|| " --lib".to_owned()));
        options
    }

    /// The binary that `cargo run` starts without `--bin`, if there is one.
    fn binary(&self) -> Option<String> {
        let chosen = self.manifest.get("package")?.get("default-run").and_then(Value::as_str);
        let binaries = self.binaries();
        let only = || binaries.first().filter(|_| binaries.len() == 1).cloned();
        chosen.map(str::to_owned).or_else(only)
    }

    /// All binaries of the package: those in its manifest, and those that cargo finds by their path.
    fn binaries(&self) -> SortedSet<String> {
        let named = self.manifest.get("bin").and_then(Value::as_array).into_iter().flatten();
        let text = |bin: &Value, key: &str| bin.get(key).and_then(Value::as_str).map(str::to_owned);
        let mut binaries: SortedSet<String> = named.clone().filter_map(|bin| text(bin, "name")).collect();
        let main = "src/main.rs";
        let is_named = named.filter_map(|bin| text(bin, "path")).any(|path| path == main);
        if !is_named && self.folder.join(main).is_file() {
            binaries.insert(self.name.clone());
        }
        let others = fs::read_dir(self.folder.join("src/bin")).into_iter().flatten().flatten();
        binaries.extend(others.filter_map(|entry| Some(entry.path().file_stem()?.to_str()?.to_owned())));
        binaries
    }

    /// Whether `cargo run` in this folder runs the package without `-p`.
    fn is_default_in(&self, here: &Path) -> bool {
        let Some((folder, manifest)) = here.ancestors().find_map(|folder| Some((folder, manifest(folder)?)))
        else {
            return false;
        };
        let defaults = manifest.get("workspace").and_then(|workspace| workspace.get("default-members"));
        match defaults.and_then(Value::as_array).map(Vec::as_slice) {
            Some([Value::String(only)]) => folder.join(only) == self.folder,
            Some(_) => false,
            None => folder == self.folder,
        }
    }
}

fn manifest(folder: &Path) -> Option<Table> {
    fs::read_to_string(folder.join("Cargo.toml")).ok()?.parse().ok()
}

/// The option of `cargo run` for the profile whose binaries are in `folder`.
fn profile(folder: &Path) -> Option<String> {
    Some(match folder.file_name()?.to_str()? {
        "debug" => String::new(),
        "release" => " --release".to_owned(),
        other => format!(" --profile {other}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A workspace with two packages, of which one has two binaries.
    fn workspace(root: &str) -> (tempfile::TempDir, impl Fn(&str) -> Package) {
        let folder = tempfile::tempdir().unwrap();
        let write = |file: &str, text: &str| {
            let file = folder.path().join(file);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, text).unwrap();
        };
        write("Cargo.toml", root);
        write(
            "storms/Cargo.toml",
            "[package]\nname = \"shop-storms\"\n[[bin]]\nname = \"storms\"\npath = \"src/main.rs\"",
        );
        write("storms/src/main.rs", "");
        write("tools/Cargo.toml", "[package]\nname = \"tools\"");
        write("tools/src/main.rs", "");
        write("tools/src/bin/chaos.rs", "");
        let path = folder.path().to_owned();
        let package = move |name: &str| Package {
            name: if name == "storms" { "shop-storms" } else { name }.to_owned(),
            manifest: manifest(&path.join(name)).unwrap(),
            folder: path.join(name),
        };
        (folder, package)
    }

    #[test]
    fn a_test_is_repeated_in_its_own_target() {
        let (folder, package) = workspace("[workspace]");
        for file in [
            "storms/src/lib.rs",
            "storms/tests/two-nodes.rs",
            "storms/tests/suite/main.rs",
            "tools/src/lib.rs",
        ] {
            let file = folder.path().join(file);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, "").unwrap();
        }
        let options =
            ["two_nodes", "suite", "shop_storms", "storms"].map(|name| package("storms").test_option(name));
        assert_eq!(options, [" --test two-nodes", " --test suite", " --lib", " --bin storms"]);
        assert_eq!(package("tools").test_option("tools"), " --tests");
    }

    #[test]
    fn a_program_under_test_is_not_the_command() {
        let (folder, package) = workspace("[workspace]");
        assert_eq!(package("storms").command("").unwrap(), "cargo run -p shop-storms --");
        let mut tested = package("storms");
        tested.manifest.extend("dev-dependencies.stormglass = '1'".parse::<Table>().unwrap());
        assert_eq!(tested.command(""), None);
        fs::create_dir(folder.path().join("storms/examples")).unwrap();
        fs::write(folder.path().join("storms/examples/stormglass.rs"), "").unwrap();
        let expected = "cargo build -p shop-storms && cargo run -p shop-storms --example stormglass --";
        assert_eq!(tested.command("").unwrap(), expected);
    }

    #[test]
    fn cargo_run_is_printed_with_the_options_that_it_needs() {
        let (folder, package) = workspace("[workspace]\nmembers = [\"storms\", \"tools\"]");
        let run = |name: &str, program: &str, here: &str| {
            package(name).cargo_run(Path::new(program), &folder.path().join(here))
        };
        for (name, program, here, expected) in [
            ("storms", "target/debug/storms", "storms", Some("cargo run --")),
            ("storms", "target/release/storms", "storms/src", Some("cargo run --release --")),
            ("storms", "target/release/storms", "", Some("cargo run --release -p shop-storms --")),
            (
                "storms",
                "target/sweep/examples/demo",
                "storms",
                Some("cargo run --profile sweep --example demo --"),
            ),
            ("tools", "target/debug/chaos", "tools", Some("cargo run --bin chaos --")),
            // Cargo runs another program, which started this one.
            ("tools", "target/debug/storms", "tools", None),
        ] {
            assert_eq!(run(name, program, here).as_deref(), expected, "{program} in `{here}`");
        }
        let (folder, package) = workspace("[workspace]\ndefault-members = [\"storms\"]");
        let called = package("storms").cargo_run(Path::new("target/debug/storms"), folder.path());
        assert_eq!(called.as_deref(), Some("cargo run --"));
    }
}
