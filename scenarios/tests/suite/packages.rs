//! Packages and the command `unpack`, without a network: with a prepared cache, or with scripts in the place of package managers.

use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::PathBuf;
use std::process::Command;

use tempfile::{TempDir, tempdir};

/// Downloads a package with a script that must not run, a program outside `/usr`, and a module of Python.
const APT_GET: &str = r#"#!/bin/sh
PATH=/usr/bin:/bin
case "$*" in *update*) exit ;; *unknown) echo "E: no such package" >&2; exit 100 ;; esac
case "$*" in *indextargets*) printf 'own-security file:/debian-security/\nown file:/debian/\n'; exit ;; esac
case "$*" in */other) grep -x 'deb file:/debian/ other main' sources.list && grep -q sources.list apt.conf || exit 100 ;; esac
case "$*" in */own) test ! -e sources.list || exit 100 ;; esac
mkdir -p -m 755 deb deb/DEBIAN deb/bin deb/usr/lib/python3/dist-packages
printf 'Package: greeter\nVersion: 1.2\nArchitecture: all\nProvides: welcomer (= 1), host\n' > deb/DEBIAN/control
printf '#!/bin/sh\ntouch "$STORMGLASS_PACKAGES/installed"\n' > deb/DEBIAN/postinst
printf '#!/usr/bin/python3\nimport greeting\n' > deb/bin/greet
echo 'print("hello")' > deb/usr/lib/python3/dist-packages/greeting.py
chmod 755 deb/DEBIAN/postinst deb/bin/greet
dpkg-deb --build deb archives/greeter.deb
"#;

const MICROMAMBA: &str = r#"#!/bin/sh
PATH=/usr/bin:/bin
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/conda-meta"
echo '{ "subdir": "linux-64" }' > "$2/conda-meta/my-tool-3.1-h0_0.json"
echo '{ "subdir": "noarch" }' > "$2/conda-meta/zlib-1.3-h0_0.json"
touch "$HOME/environments"
"#;

/// A working directory, which is also the home folder and has the cache and the only folder of `PATH`.
struct Computer(TempDir);

impl Computer {
    /// Its scenario `s.toml` runs a script of the shell with these packages.
    fn new(packages: &str, script: &str) -> Computer {
        let computer = Computer(tempdir().unwrap());
        let scenario = format!(
            "name = 's'\nabout = 'A test.'\nsystem = 'programs'\nchecks = ['no-forbidden-lines']\n\
             phases = {{ chaos = '1s', idle = '0s', settle = '1s', finish = '0s' }}\n\
             [program.one]\nnodes = 1\npackages = [{packages}]\nnever = ['forbidden']\n\
             command = ['sh', '-c', '{script}; sleep 99']\n"
        );
        computer.write("s.toml", &scenario);
        computer
    }

    fn path(&self, path: &str) -> PathBuf {
        let path = self.0.path().join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        path
    }

    fn write(&self, path: &str, text: &str) {
        fs::write(self.path(path), text).unwrap();
        fs::set_permissions(self.path(path), fs::Permissions::from_mode(0o755)).unwrap();
    }

    fn with_package_managers(self) -> Computer {
        self.write("bin/apt-get", APT_GET);
        self.write("bin/micromamba", MICROMAMBA);
        self.write("bin/dpkg-deb", "#!/bin/sh\nPATH=/usr/bin:/bin exec dpkg-deb \"$@\"\n");
        self
    }

    /// Asserts the exit code, and returns the output.
    #[track_caller]
    fn run(&self, line: &str, code: i32) -> String {
        let mut command = Command::new(env!("CARGO_BIN_EXE_stormglass"));
        command.args(line.split(' ')).current_dir(&self.0).env("CARGO_PKG_NAME", "other");
        command.env("STORMGLASS_PACKAGES", self.path("cache")).env("PATH", self.path("bin"));
        let output = command.env("HOME", self.0.path()).output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert_eq!(output.status.code(), Some(code), "{line}\n{text}");
        text
    }

    #[track_caller]
    fn log(&self, options: &str) -> Vec<String> {
        let output = self.run(&format!("replay s.toml --seed 0 --log info{options}"), 0);
        output.lines().filter_map(|line| Some(line.split_once(" logs ")?.1.to_owned())).collect()
    }

    fn names_in(&self, folder: &str) -> Vec<String> {
        let entries = self.path(folder).read_dir().unwrap();
        let mut names: Vec<_> = entries.map(|it| it.unwrap().file_name().into_string().unwrap()).collect();
        names.sort();
        names
    }
}

#[test]
fn folders_are_merged_and_the_first_package_wins() {
    let computer =
        Computer::new("'debian:a', 'debian:b'", "cat /etc/x/*; test -f /usr/bin/env; echo $?; ls /var/lib");
    for (package, file) in
        [("a", "etc/x/1"), ("b", "etc/x/1"), ("b", "etc/x/2"), ("a", "usr/bin/a"), ("a", "var/lib/a")]
    {
        computer.write(&format!("cache/debian/{package}/files/{file}"), &format!("{package} {file}\n"));
    }
    assert_eq!(computer.log(""), ["a etc/x/1", "b etc/x/2", "0", "a"]);
}

#[test]
fn a_command_is_found_through_links_between_packages_and_not_in_the_path_of_the_user() {
    let computer = Computer::new("'debian:a', 'conda:b=1'", "true");
    symlink("/usr/local/share/tool", computer.path("cache/debian/a/files/usr/bin/tool")).unwrap();
    computer.write("cache/conda/b=1/files/usr/local/share/tool", "#!/bin/sh\necho $0; sleep 99");
    computer.write("bin/tool", "#!/bin/sh\necho own; sleep 99");
    computer.write("bin/other", "#!/bin/sh\n");
    assert_eq!(computer.log(" --set program.one.command=['tool']"), ["/usr/bin/tool"]);
    assert_eq!(computer.log(" --set program.one.command=['tool'] --set program.one.packages=[]"), ["own"]);
    let error = computer.run("run s.toml --set program.one.command=['other']", 2);
    assert!(error.contains("neither the packages nor this computer have the program `other`"), "{error}");
}

#[test]
fn a_missing_package_is_an_error_that_says_how_to_get_it() {
    let error = Computer::new("'debian:greeter', 'conda:my-tool=3.1'", "true").run("run s.toml", 2);
    for part in ["s.toml:8:13", "`stormglass unpack debian:greeter conda:my-tool=3.1`", "`packages = []`"] {
        assert!(error.contains(part), "{error}");
    }
}

#[test]
fn an_installed_package_is_used_as_it_is() {
    let computer = Computer::new("'debian:dash'", "echo runs");
    assert!(computer.run("unpack s.toml", 0).starts_with("installed debian:dash: dash "));
    assert_eq!(computer.log(""), ["runs"]);
    computer.run("run s.toml --set program.one.packages=['debian:dash=0.0']", 2);
}

#[test]
fn programs_do_not_see_the_settings_of_an_installed_server() {
    let computer = Computer::new("'debian:a'", "ls /etc/dpkg; test -e /etc/debian_version; echo $?");
    computer.write("cache/debian/a/files/etc/dpkg/own", "");
    computer.write("cache/debian/a/accounts", "later hidden /etc/dpkg\nlater hidden /etc/debian_version\n");
    assert_eq!(computer.log(""), ["own", "1"]);
}

#[test]
fn a_plan_uses_the_unpacked_copy_of_an_installed_package() {
    let computer = Computer::new("'debian:dash'", "cat /etc/word; echo forbidden");
    computer.write("cache/debian/dash/files/etc/word", "unpacked\n");

    computer.run("replay s.toml --seed 0 --shrink --save plan.toml", 1);
    assert!(computer.run("replay plan.toml --log info", 1).contains("logs unpacked"));
}

#[test]
fn packages_are_listed_and_removed() {
    let computer = Computer::new("", "true").with_package_managers();
    computer.run("unpack debian:greeter/own conda:my-tool", 0);
    assert!(computer.run("unpack --list", 0).contains("MB  debian:greeter/own (greeter 1.2)"));
    computer.run("unpack --clean", 0);
    assert!(computer.run("unpack --remove debian:greeter", 2).contains("the cache has no `debian:greeter`"));
    computer.run("unpack --remove debian:greeter/own", 0);
    assert_eq!((computer.names_in("cache/debian").len(), computer.names_in("cache/conda").len()), (0, 1));
    computer.write("cache/conda/notes.txt", "not of Stormglass");
    computer.run("unpack --clean --all", 0);
    assert_eq!(computer.names_in("cache/conda"), ["notes.txt"]);
}

#[test]
fn a_saved_plan_names_its_packages_and_notices_their_changes() {
    let computer = Computer::new("'debian:a'", "cat /etc/word");
    computer.write("cache/debian/a/files/etc/word", "forbidden\n");
    computer.run("replay s.toml --seed 0 --shrink --save plan.toml", 1);
    assert!(!computer.run("replay plan.toml", 1).contains("other files"));
    assert!(computer.run("unpack plan.toml", 0).starts_with("cached    debian:a"));
    computer.write("cache/debian/a/files/etc/word", "still forbidden\n");
    assert!(computer.run("replay plan.toml", 1).contains("files/etc/word had 10 bytes"));
}

#[test]
fn packages_are_unpacked_once_and_only_into_the_cache() {
    let computer = Computer::new("'debian:greeter'", "true").with_package_managers();
    let report = computer.run("unpack s.toml conda:my-tool", 0);
    assert!(report.contains("unpacked  conda:my-tool: my-tool 3.1 with 1 dependency, in "), "{report}");
    assert!(report.contains("unpacked  debian:greeter: greeter 1.2, in "), "{report}");
    assert_eq!(computer.names_in("cache"), ["conda", "debian"]);
    assert_eq!(computer.names_in("."), ["bin", "cache", "s.toml"]);
    fs::remove_dir_all(computer.path("bin")).unwrap();
    assert_eq!(computer.run("unpack s.toml", 0), "cached    debian:greeter: greeter 1.2\n");
}

#[test]
fn another_package_or_version_than_the_requested_one_is_refused() {
    let computer = Computer::new("", "true").with_package_managers();
    for (name, found) in [
        ("debian:greeter=1.1", "greeter 1.2"),
        ("debian:other", "greeter 1.2"),
        ("conda:my-tool=3.10", "my-tool 3.1"),
        ("conda:my-tool=3.1=h1_0", "h0_0"),
        ("conda:other", "my-tool 3.1"),
    ] {
        let error = computer.run(&format!("unpack {name}"), 2);
        assert!(error.contains(found), "{error}");
    }
    assert_eq!((computer.names_in("cache/debian").len(), computer.names_in("cache/conda").len()), (0, 0));
    computer.run("unpack debian:greeter=1.2 debian:welcomer conda:my-tool=3 conda:my-tool=3.1=h0_0", 0);
}

#[test]
fn a_package_for_another_platform_is_refused() {
    let computer = Computer::new("", "true");
    computer.write("bin/micromamba", &MICROMAMBA.replace("linux-64", "osx-arm64"));
    assert!(computer.run("unpack conda:my-tool", 2).contains("my-tool for osx-arm64"));
}

#[test]
fn a_package_can_come_from_a_certain_release() {
    let computer = Computer::new("'debian:greeter/other'", "/bin/greet").with_package_managers();
    computer.run("unpack s.toml debian:greeter/own", 0);
    assert_eq!(computer.names_in("cache/debian"), ["greeter@other", "greeter@own"]);
    assert_eq!(computer.log(""), ["hello"]);
}

#[test]
fn python_uses_the_compiled_modules_of_a_package() {
    let computer = Computer::new("'debian:greeter'", "/bin/greet").with_package_managers();
    computer.run("unpack s.toml", 0);
    computer.write("cache/debian/greeter/files/usr/lib/python3/dist-packages/greeting.py", "print('source')");
    assert_eq!(computer.log(""), ["hello"]);
}

#[test]
fn a_package_is_unpacked_again_when_the_computer_loses_a_possible_dependency() {
    let computer = Computer::new("'debian:greeter'", "true").with_package_managers();
    computer.run("unpack s.toml", 0);
    computer.write("cache/debian/greeter/installed", "removed-since\n");
    assert!(computer.run("unpack s.toml", 0).starts_with("unpacked"));
    assert!(computer.run("unpack s.toml", 0).starts_with("cached"));
}

#[test]
fn a_failure_of_unpacking_is_explained_and_leaves_no_package() {
    let computer = Computer::new("", "true");
    assert!(computer.run("unpack s.toml", 0).contains("nothing to unpack"));
    assert!(computer.run("unpack debian:greeter", 2).contains("`apt-get` is not in PATH"));
    assert!(computer.run("unpack conda:my-tool", 2).contains("`micromamba` is not in PATH"));
    let computer = computer.with_package_managers();
    assert!(computer.run("unpack debian:a/..", 2).contains("`a/..` is not the name of a package"));
    let error = computer.run("unpack s.toml --set program.one.packages=['debian:unknown']", 2);
    assert!(error.contains("E: no such package"), "{error}");
    assert_eq!(computer.names_in("cache"), ["conda", "debian"]);
    assert!(computer.names_in("cache/debian").is_empty());
}
