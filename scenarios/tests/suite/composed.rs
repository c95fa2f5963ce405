//! Scenarios that consist of several files: `extends`, `without` and `beside`.

use std::fs;
use std::path::Path;

use stormglass::plan::scenario::Scenario;
use stormglass::{App, Library};
use stormglass_scenarios::registry;
use tempfile::{TempDir, tempdir};

const STORM: &str = r#"name = "db/storm"
about = "The base."
system = "programs"
seeds = 7
expect = { violated-by = ["keeps-running"] }

[program.db]
nodes = 3
command = ["sleep", "99"]
never = ["panic", "fatal"]
files."/etc/db.conf" = { beside = "db.conf" }

[nemesis]
"#;

const CALM: &str = r#"name = "db/calm"
about = "No faults."
extends = "storm.toml"
without = ["nemesis"]
program.db.never = ["error"]
"#;

const FILES: &[(&str, &str)] = &[
    ("db/calm.toml", CALM),
    ("db/db.conf", "\u{feff}bind {ip}\r\n"),
    ("db/other.conf", "other"),
    ("db/storm.toml", STORM),
    (
        "stack/big.toml",
        "name = 'stack/big'\nabout = 'More.'\nextends = '../db/calm.toml'\nprogram.db.nodes = 5",
    ),
];

/// A folder with the files, in which one text is replaced.
fn folder_with(old: &str, new: &str) -> TempDir {
    let folder = tempdir().unwrap();
    for (path, text) in FILES {
        let path = folder.path().join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text.replace(old, new)).unwrap();
    }
    folder
}

fn shipped(folder: &Path) -> Library {
    Library::in_folder(folder).with_shipped(FILES)
}

fn load(library: &Library, name: &str) -> Scenario {
    library.load(name, &registry()).unwrap_or_else(|error| panic!("{error}")).scenario
}

/// The output of a command, or its error.
fn call(library: Library, line: &str) -> String {
    let mut out = Vec::new();
    match App::new(registry(), library).call(format!("stormglass {line}").split(' '), &mut out) {
        Ok(_) => String::from_utf8(out).unwrap(),
        Err(error) => error.to_string(),
    }
}

#[test]
fn a_scenario_has_the_keys_and_files_of_its_bases() {
    let (own, empty) = (folder_with("", ""), tempdir().unwrap());
    for library in [Library::in_folder(own.path()).skipping_programs(), shipped(empty.path())] {
        let scenario = load(&library, "stack/big");
        assert!(scenario.seeds == 7 && scenario.expect.is_ok() && scenario.nemesis.is_none());
        let expected: toml::Table = toml::toml! {
            nodes = 5
            command = ["sleep", "99"]
            never = ["error"]
            files."/etc/db.conf" = { text = "bind {ip}\n", placeholders = false }
        };
        assert_eq!(scenario.params["program"]["db"], expected.into());
        assert_eq!(library.skipped(), ["db/calm", "db/storm", "stack/big"]);
    }
}

#[test]
fn errors_are_shown_in_the_file_that_has_the_value() {
    for (old, new, message, place) in [
        ("seeds = 7", "seeds = 'x'", "", "storm.toml:4:9"),
        ("seeds = 7", "seeds = ", "the value is missing", "storm.toml:4:9"),
        ("nodes = 3", "node = 3", "`node`", "storm.toml:8:1"),
        ("\"sleep\"", "\"no-such-program\"", "no-such-program", "storm.toml:9:12"),
        ("[\"error\"]", "[\"ok\", \"(\"]", "", "calm.toml:5:27"),
        ("about = \"No faults.\"", "", "about", "calm.toml:1:1"),
        ("\"db.conf\"", "\"gone.conf\"", "`gone.conf` cannot be read", "storm.toml:11:35"),
        ("\"db.conf\"", "\"db.conf\", text = ''", "both `beside` and `text`", "storm.toml:11:35"),
        ("\"storm.toml\"", "\"gone.toml\"", "the base `gone.toml` cannot be read", "calm.toml:3:11"),
        ("\"storm.toml\"", "3", "not the name of a file", "calm.toml:3:11"),
        ("extends = \"storm.toml\"", "", "there is none", "calm.toml:4:1"),
        ("seeds = 7", "extends = './calm.toml'", "cannot extend itself", "storm.toml:4:11"),
        ("[\"nemesis\"]", "[\"program.db.nevr\"]", "did you mean `never`?", "calm.toml:4:12"),
    ] {
        let folder = folder_with(old, new);
        let error = call(Library::in_folder(folder.path()), "explain db/calm --seed 0");
        assert!(error.contains(message) && error.contains(place), "{new}: {error}");
    }
}

#[test]
fn values_are_set_after_the_merge_and_before_files_are_read() {
    let empty = tempdir().unwrap();
    let explain = |set: &str| call(shipped(empty.path()), &format!("explain db/calm --seed 0 --set {set}"));
    assert!(explain("program.db.nodes=4").contains("4 nodes"));
    assert!(explain("program.db.files.\"/etc/db.conf\".beside=other.conf").contains("3 nodes"));
    assert!(explain("program.db.files.\"/etc/db.conf\".beside=gone").contains("no such file is shipped"));
    assert!(explain("program.\"db=1").contains("not a path of keys"));
}

#[test]
fn a_copy_has_its_bases_and_files_and_replaces_none() {
    let folder = tempdir().unwrap();
    let copy = |names: &str| call(shipped(folder.path()), &format!("copy {names}"));
    let own = Library::in_folder(folder.path());
    assert!(copy("db/calm storm").contains("choose another one"));
    copy("db/calm team/mine");
    copy("stack/big");
    assert_eq!(own.names().unwrap(), ["db/calm", "db/storm", "stack/big", "team/mine", "team/storm"]);
    assert!(call(own.clone(), "list scenarios").contains("team/storm"));
    fs::write(folder.path().join("db/db.conf"), "edited").unwrap();
    assert!(copy("db/calm second").contains("db.conf, which already exists"));
    assert!(load(&own, "db/second").params.to_string().contains("edited"));
}

#[test]
fn every_scenario_of_a_server_is_listed_and_runs_only_when_it_is_named() {
    let empty = tempdir().unwrap();
    let library = Library::in_folder(empty.path()).with_shipped(stormglass_servers::FILES);
    let list = crate::installed::run(&empty, "list scenarios", 0);
    for name in stormglass_servers::FILES.iter().filter_map(|(path, _)| path.strip_suffix(".toml")) {
        assert_eq!(load(&library, name).name, name);
        assert!(list.contains(name) && library.skipped().contains(&name.to_owned()), "{name}");
    }
}
