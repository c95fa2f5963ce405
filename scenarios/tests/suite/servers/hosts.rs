//! Hosts behave as Linux does, and as the configurations of real servers expect.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::{TempDir, tempdir};

use crate::installed::{read, run};

fn files_of(name: &str) -> Vec<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../harness/programs/system/tests").join(name);
    folder.read_dir().unwrap().map(|entry| entry.unwrap().path()).collect()
}

/// What follows these marks in the lines of a text.
fn marked<'t>(text: &'t str, mark: &str) -> Vec<&'t str> {
    text.lines().filter_map(|line| Some(line.split_once(mark)?.1.trim_end())).collect()
}

/// The comments of a case have what it prints on Linux after `linux: `, and further keys of its scenario after `#| `.
#[test]
#[ignore = "needs Python: just servers-test"]
#[allow(clippy::disallowed_methods, reason = "it changes real files during a run")]
fn small_programs_print_what_they_print_on_linux() {
    let cases = files_of("linux");
    assert_eq!(cases.len(), 29);
    for case in cases {
        let (folder, source) = (tempdir().unwrap(), fs::read_to_string(&case).unwrap());
        let is_c = case.extension().unwrap() == "c";
        if is_c {
            let mut compiler = Command::new("cc");
            assert!(
                compiler
                    .args(["-w", "-pthread", "-o", "case"])
                    .arg(&case)
                    .current_dir(&folder)
                    .status()
                    .unwrap()
                    .success()
            );
        } else {
            fs::write(folder.path().join("case"), &source).unwrap();
        }
        let scenario = format!(
            r#"name = "case"
            about = "One case."
            system = "programs"
            cluster.clients = 0
            phases.chaos = "200s"
            {}
            [program.case]
            nodes = {}
            ready = "end"
            command = ["sh", "-c", "{} /project/case; echo end; exec sleep 9999"]"#,
            marked(&source, "#| ").join("\n"),
            marked(&source, "# nodes: ").first().unwrap_or(&"1"),
            if is_c { "" } else { "/usr/bin/python3 -uS" },
        );
        fs::write(folder.path().join("case.toml"), scenario).unwrap();
        let replay = || run(&folder, "replay case.toml --seed 0 --log info", 3);
        let report = std::thread::scope(|scope| {
            let replay = scope.spawn(replay);
            for number in
                (0..9_999).take_while(|_| source.contains("# meanwhile: new files") && !replay.is_finished())
            {
                fs::write(folder.path().join(format!("note{number}")), "").unwrap();
                std::thread::sleep(std::time::Duration::from_millis(20));
            }
            replay.join().unwrap()
        });
        assert_eq!(marked(&report, " logs = "), marked(&source, " linux: "), "{}\n{report}", case.display());
    }
}

/// A folder with the scenarios in `configurations`.
fn configurations() -> TempDir {
    let folder = tempdir().unwrap();
    for file in files_of("configurations") {
        fs::copy(&file, folder.path().join(file.file_name().unwrap())).unwrap();
    }
    run(&folder, "unpack debian:redis-server debian:nginx debian:python3", 0);
    folder
}

#[test]
#[ignore = "downloads Redis and nginx: just servers-test"]
fn servers_find_the_folders_and_names_of_their_configurations() {
    let folder = configurations();
    fs::write(folder.path().join("crlf.toml"), read(&folder, "crlf.toml").replace('\n', "\r\n")).unwrap();
    for name in ["data-in-memory", "host-name", "package-folders", "crlf"] {
        run(&folder, &format!("run {name}.toml --no-shrink"), 0);
    }
    assert!(run(&folder, "run log-file.toml --no-shrink", 1).contains("no-forbidden-lines"));
    let silent = run(&folder, "run log-file.toml --no-shrink --set program.store.logs=[\"!*\"]", 3);
    assert!(silent.contains("`store` has logged no line"), "{silent}");

    fs::write(folder.path().join("moved.toml"), read(&folder, "data-in-memory.toml").replace("/srv", "/tmp"))
        .unwrap();
    assert!(run(&folder, "run moved.toml --no-shrink", 1).contains("synced a file in /tmp"));

    let limited = "ulimit -v 2000000; \"$0\" run disk-memory.toml -j1 --no-shrink";
    let output = Command::new("sh")
        .args(["-c", limited, env!("CARGO_BIN_EXE_stormglass")])
        .current_dir(&folder)
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
}

#[test]
#[ignore = "downloads Redis: just servers-test"]
fn a_configuration_of_redis_needs_no_last_newline() {
    let folder = tempdir().unwrap();
    run(&folder, "copy redis-sentinel/failover", 0);
    run(&folder, "unpack redis-sentinel/failover", 0);
    let file = folder.path().join("scenarios/redis-sentinel/redis.conf");
    fs::write(&file, fs::read_to_string(&file).unwrap().trim_end().to_owned() + "\nprotected-mode no")
        .unwrap();
    run(&folder, "run redis-sentinel/failover --seeds 1..2 --no-shrink", 0);
}

/// On Debian 12, this package needs a C library that conflicts with the installed compiler.
#[test]
#[ignore = "downloads dqlite: just servers-test"]
fn a_package_of_a_later_release_brings_its_libraries() {
    let folder = tempdir().unwrap();
    run(&folder, "unpack debian:go-dqlite/trixie", 0);
    let help = run(&folder, "exec --package debian:go-dqlite/trixie -- dqlite-demo --help", 0);
    assert!(help.contains("--join"), "{help}");
}

#[test]
#[ignore = "downloads Unbound and dnsmasq: just servers-test"]
fn a_failover_by_dns_is_as_slow_as_its_ttl() {
    let folder = tempdir().unwrap();
    run(&folder, "unpack dns/failover", 0);
    run(&folder, "run dns/failover --seeds 1..2 --no-shrink", 0);
    let longer =
        run(&folder, "run dns/failover --seeds 1..2 --no-shrink --set program.authority.env.TTL=\"19\"", 1);
    assert!(longer.contains("VIOLATED  rto ≤"), "{longer}");
}
