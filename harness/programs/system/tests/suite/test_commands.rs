//! Test commands run by their published rules.

use std::collections::BTreeSet;

use stormglass_core::random::Seed;
use stormglass_plan::engine::Tracing;

use crate::support::{case, log, prepare, run, shell, violated};

/// Each command has its name and its script.
fn with_commands(more: &str, commands: &[(&str, &str)]) -> String {
    let file = |(name, script): &(&str, &str)| {
        format!(
            "files.'/opt/antithesis/test/v1/{name}' = '''#!/bin/sh\necho + {name}; {script}; echo - {name}'''\n"
        )
    };
    let keys = commands.iter().map(file).collect::<String>() + "assertions = true";
    format!(
        "phases = {{ chaos = '2s', idle = '0s', settle = '100ms' }}\nworkload.commands.rate = 8\n{more}\n{}",
        shell("app", "sleep 0.5; echo set; stormglass-assert set-up; exec sleep 999", &keys)
    )
}

#[test]
fn commands_overlap_only_as_their_prefixes_allow() {
    let names = [
        "a/first_1",
        "a/first_2",
        "a/parallel_driver_1",
        "a/serial_driver_1",
        "a/singleton_driver_1",
        "a/anytime_1",
        "a/finally_1",
        "a/helper_1",
        "b/parallel_driver_1",
    ];
    let case = case(&with_commands("", &names.map(|name| (name, "sleep 0.2"))));
    let (mut started, mut together) = (BTreeSet::new(), BTreeSet::new());
    for seed in 0..14 {
        let report = case.run(Seed(seed), Tracing::On).unwrap();
        let (lines, mut running, mut all) = (log(&report), Vec::new(), Vec::new());
        assert!(report.verdict.is_ok() && lines[..2].contains(&"n1 set".to_owned()), "{lines:?}");
        for line in &lines {
            if let Some(name) = line.strip_prefix("n1 + ") {
                let kind = |name: &str| name[2..].split('_').next().unwrap().to_owned();
                together.extend(
                    running
                        .iter()
                        .map(|&other| Vec::from_iter(BTreeSet::from([kind(name), kind(other)])).join(" ")),
                );
                running.push(name);
                all.push(name);
            } else if let Some(name) = line.strip_prefix("n1 - ") {
                running.remove(running.iter().position(|&it| it == name).unwrap());
            }
        }
        let count = |part: &str| all.iter().filter(|name| name.contains(part)).count();
        assert!(running.is_empty() && count(&all[0][..2]) == all.len(), "{all:?}");
        assert!(
            all[0].starts_with('b')
                || all[0].contains("first") && count("first") == 1 && all[all.len() - 1].contains("finally"),
            "{all:?}"
        );
        assert!(count("singleton") == 0 || count("driver") == 1, "{all:?}");
        started.extend(all.into_iter().map(str::to_owned));
    }
    assert_eq!(
        started,
        names.into_iter().filter(|name| !name.contains("helper")).map(str::to_owned).collect()
    );
    assert_eq!(
        Vec::from_iter(together),
        ["anytime", "anytime parallel", "anytime serial", "anytime singleton", "parallel"]
    );
}

#[test]
fn eventually_kills_other_commands_and_finally_waits_for_them() {
    let last_lines = |last| {
        log(&run(&with_commands("", &[("a/singleton_driver_1", "sleep 9"), (last, "true")]))).split_off(3)
    };
    assert_eq!(last_lines("a/eventually_1"), ["n1 + a/eventually_1", "n1 - a/eventually_1"]);
    assert_eq!(
        last_lines("a/finally_1"),
        ["n1 - a/singleton_driver_1", "n1 + a/finally_1", "n1 - a/finally_1"]
    );
}

#[test]
fn a_command_must_end_and_succeed() {
    let report = |more, script| {
        run(&with_commands(more, &[("a/singleton_driver_1", script), ("a/finally_1", "true")]))
    };
    assert_eq!(violated(&report("", "exit 4")), ["commands-succeed"]);
    assert!(
        report("", "sleep 999")
            .verdict
            .to_string()
            .contains("`run a/singleton_driver_1 on app` has not ended")
    );
    let killed = report("fault = [{ at = '2s', lasts = '1ms', inject.crash.target = 'n1' }]", "sleep 2");
    assert!(
        killed.verdict.to_string().contains("no command has run to its end")
            && !log(&killed).concat().contains("finally")
    );
}

#[test]
fn a_template_that_would_test_nothing_is_an_error() {
    for (text, part) in [
        (with_commands("", &[("a/first_1", "true")]), "has no driver"),
        (with_commands("", &[("a/paralel_driver_1", "true")]), "has no known prefix"),
        (with_commands("", &[("a/anytime_1", "true")]).replace("#!/bin/sh", ""), "is not executable"),
        (
            with_commands("", &[("a/anytime_1", "true")]).replace("stormglass-assert set-up;", ""),
            "no program has said",
        ),
    ] {
        let error = prepare(&text).err().unwrap();
        assert!(error.contains(part), "{error}");
    }
}

#[test]
fn a_driver_without_a_timeout_learns_that_its_server_has_lost_power() {
    let crash = "fault = [{ at = '2s', lasts = '100ms', inject.crash = { target.role = 'db', unsynced = 'everything' } }]";
    let server = "exec /usr/bin/python3 -BSc 'import socket, time; it = socket.create_server((\"\", 80)); time.sleep(999)'";
    let commands = [("a/singleton_driver_1", "bash -c 'read < /dev/tcp/db/80'"), ("a/finally_1", "true")];
    let report = run(&(with_commands(crash, &commands) + &shell("db", server, "")));
    assert!(log(&report).contains(&"n1 - a/finally_1".to_owned()), "{:?}", log(&report));
}

#[test]
fn drivers_that_only_hang_are_a_doubt() {
    for (script, warns) in [("sleep 999", true), ("true", false)] {
        let report = run(&with_commands("", &[("a/parallel_driver_1", script), ("a/eventually_1", "true")]));
        assert_eq!(report.counts.notes.iter().any(|(note, _)| note.text.contains("does it hang?")), warns);
    }
}
