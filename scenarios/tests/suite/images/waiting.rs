//! What makes the wait for a resilience report shorter: early results, remembered starts and limits of time.

use std::fs;
use std::process::Command;

use tempfile::{TempDir, tempdir};

use super::stacks::stack;
use super::write;

/// The standard output, the standard error and the exit code of the command, which remembers its starts in `cache`.
fn outputs(folder: &TempDir, cache: &TempDir, line: &str) -> (String, String, Option<i32>) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_stormglass"));
    command
        .args(line.split(' '))
        .current_dir(folder)
        .env("CARGO_PKG_NAME", "other")
        .env("XDG_CACHE_HOME", cache.path());
    let output = command.env("STORMGLASS_PACKAGES", folder.path().join("cache")).output().unwrap();
    let [out, error] = [output.stdout, output.stderr].map(|it| String::from_utf8(it).unwrap());
    (out, error, output.status.code())
}

#[test]
#[ignore = "runs many real processes: just servers-test"]
fn a_remembered_start_changes_no_result() {
    let (folder, cache) = (stack(), tempdir().unwrap());
    let replay = |cache| outputs(&folder, cache, "replay compose.yaml --experiment store/killed").0;
    let entries = || {
        Vec::from_iter(
            fs::read_dir(cache.path().join("stormglass/starts")).unwrap().map(|it| it.unwrap().path()),
        )
    };
    let times = || Vec::from_iter(entries().iter().map(|it| fs::metadata(it).unwrap().modified().unwrap()));
    let (first, written) = (replay(&cache), times());
    assert!(first.contains(" digest "), "{first}");
    assert_eq!(written.len(), 2, "one for the start, and one for the experiments");
    assert_eq!((replay(&cache), times()), (first.clone(), written));

    for entry in entries() {
        fs::write(&entry, fs::read_to_string(&entry).unwrap().replace("ms\"", "s\"")).unwrap();
    }
    assert_eq!(replay(&cache), first);

    // The Compose file stays the same, but the programs that it mounts now start more slowly.
    for file in fs::read_dir(folder.path()).unwrap().map(|it| it.unwrap().path()) {
        if file.extension().is_some_and(|it| it == "py") {
            fs::write(&file, format!("import time; time.sleep(3)\n{}", fs::read_to_string(&file).unwrap()))
                .unwrap();
        }
    }
    let (slower, empty) = (replay(&cache), tempdir().unwrap());
    assert!(slower != first && slower == replay(&empty), "{slower}");
}

#[test]
#[ignore = "runs many real processes: just servers-test"]
fn the_table_comes_before_the_storms() {
    let (folder, cache) = (stack(), tempdir().unwrap());
    write(&folder, ".env", "");
    let (out, error, code) = outputs(&folder, &cache, "run compose.yaml --for 1ms");
    assert!(
        code == Some(3) && out.is_empty() && error.contains("over before the first result"),
        "{out}{error}"
    );

    let line = "run compose.yaml --set stack.tries=0 --set seeds=1 --html pages";
    let (out, error, code) = outputs(&folder, &cache, line);
    let table = |text: &str| {
        text.split_once("resilience report of")
            .unwrap()
            .1
            .split_once("--experiment NAME")
            .unwrap()
            .0
            .to_owned()
    };
    assert!(
        code == Some(0) && error.contains("The cells are complete") && error.contains("resilience.html"),
        "{error}"
    );
    assert_eq!(table(&error), table(&out));
    assert!(
        !fs::read_to_string(folder.path().join("pages/resilience.html"))
            .unwrap()
            .contains("The cells are complete")
    );
}
