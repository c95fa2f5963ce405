//! What a node does with its program: set-up, start, log, exit.

use std::collections::BTreeSet;

use stormglass_core::random::Seed;
use stormglass_core::trace::Kind;
use stormglass_plan::engine::Tracing;

use crate::support::{case, log, records, run, violated};

fn crash(at: &str, unsynced: &str) -> String {
    format!(
        "[[fault]]\nat = '{at}'\nlasts = '100ms'\ninject.crash = {{ target = 'all', unsynced = '{unsynced}' }}\n"
    )
}

#[test]
fn placeholders_are_replaced_in_commands_variables_and_files() {
    let report = run(r#"
        [program.db]
        nodes = 2
        command = ["sh", "-c", "echo {name} {ip} {index} {peers} $WEB $(cat conf /etc/my.conf) $PWD ${HOME}; sleep 99"]
        env.WEB = "{web.0.ip}"
        files = { conf = "{{name}}={number}", "/etc/my.conf" = ' {"n":{count}}' }
        lists.peers = { each = "{name}:{index}", others = true }
        [program.web]
        nodes = ["n1"]
        command = ["sh", "-c", "echo {db.ips} {db.peers} $(getent hosts n3); sleep 99"]
    "#);
    let mut lines = log(&report);
    lines.sort();
    assert_eq!(
        lines,
        [
            "n1 10.0.0.2,10.0.0.3 n2:0,n3:1 10.0.0.3 n3",
            r#"n2 n2 10.0.0.2 0 n3:1 10.0.0.1 {name}=2 {"n":2} /data /data"#,
            r#"n3 n3 10.0.0.3 1 n2:0 10.0.0.1 {name}=3 {"n":2} /data /data"#,
        ]
    );
}

#[test]
fn the_setup_is_durable_and_later_boots_keep_the_files() {
    let report = run(&format!(
        r##"
        [program.db]
        nodes = 1
        setup = [["sh", "-c", "echo set-up; echo made > made"], ["./check"]]
        command = ["sh", "-c", "echo $(cat made conf /tmp/note); echo new | tee conf > /tmp/note; sync conf; sleep 99"]
        files = {{ conf = "old\n", "/tmp/note" = "given", check = "#!/bin/sh\ntest -f made" }}
        {}{}"##,
        crash("1500ms", "nothing"),
        crash("2s", "everything"),
    ));
    assert_eq!(log(&report), ["n1 set-up", "n1 made old given", "n1 made new new", "n1 made new given"]);
}

#[test]
fn each_node_begins_with_its_own_durable_copy_of_the_prepared_files() {
    let report = run(&format!(
        r#"
        [program.db]
        nodes = 2
        prepare = [["sh", "-c", "mkdir -m 750 db; sleep 5; cat /etc/given > db/made"], ["ln", "-s", "db/made", "/data/link"]]
        setup = [["sh", "-c", "echo {{name}} >> db/made"]]
        command = ["sh", "-c", "echo $(stat -c %a db) $(cat link); sleep 99"]
        files."/etc/given" = "by {{name}}\n"
        {}"#,
        crash("2s", "everything"),
    ));
    let mut lines = log(&report);
    lines.sort();
    assert_eq!(lines, ["n1 750 by n1 n1", "n1 750 by n1 n1", "n2 750 by n1 n2", "n2 750 by n1 n2"]);
}

#[test]
fn a_preparation_that_fails_or_hangs_leaves_the_run_undecided() {
    for (script, why) in [("echo oops; exit 3", "oops"), ("sleep 9999", "does not end")] {
        let report = run(&format!(
            "program.db = {{ prepare = [['sh', '-c', '{script}']], command = ['sleep', '99'] }}"
        ));
        let verdicts = format!("{:?}", report.verdicts);
        assert!(verdicts.contains("`sh` in `prepare`") && verdicts.contains(why), "{verdicts}");
    }
}

#[test]
fn an_interrupted_setup_is_repeated_on_an_empty_disk() {
    for unsynced in ["nothing", "everything"] {
        let report = run(&format!(
            "[program.db]\nnodes = 1\nsetup = [['sh', '-c', 'echo has $(ls); touch half; sync; sleep 2']]\n\
             command = ['sh', '-c', 'echo runs; sleep 99']\n{}",
            crash("1500ms", unsynced)
        ));
        assert_eq!(log(&report), ["n1 has", "n1 has", "n1 runs"]);
    }
}

#[test]
fn a_setup_waits_for_a_full_disk() {
    let report = run(r#"
        fault = [
          { at = "1100ms", lasts = "1s", inject.full-disk.target = "all" },
          { at = "1200ms", lasts = "100ms", inject.crash = { target = "all", unsynced = "everything" } },
        ]
        [program.db]
        nodes = 1
        files.conf = "given"
        setup = [["sleep", "1.5"]]
        command = ["sh", "-c", "cat conf; echo; sleep 99"]
    "#);
    assert_eq!((log(&report), violated(&report)), (vec!["n1 given".to_owned()], vec![]));
}

#[test]
fn an_unexplained_exit_is_a_violation_with_the_end_of_the_log() {
    let report = run(
        "[program.db]\nnodes = 1\nready = 'up'\ncommand = ['sh', '-c', 'echo up; sleep 1; printf \"bad option\" >&2; exit 3']",
    );
    let violation = report.verdict.violation().unwrap();
    assert_eq!(violation.summary, "on n1, `sh` exits with status 3, and no fault explains it");
    assert_eq!(violation.evidence, ["the end of its log:", "  up", "  bad option"]);
    assert_eq!(log(&report).len(), 6, "the node stops after three exits");
}

#[test]
fn a_program_that_cannot_start_ends_the_run_with_the_cure() {
    let listens = "import os, socket; port = socket.create_server(('', 80)); open('/etc/a.conf')";
    for (command, said) in [
        ("['cat', '/etc/a.conf']", "it has not found `/etc/a.conf`"),
        ("['getent', 'ahostsv4', 'etcd1']", "no host has the name `etcd1`"),
        (&format!("['/usr/bin/python3', '-BSc', {listens:?}]"), "it has not found `/etc/a.conf`"),
    ] {
        let report = run(&format!("[program.db]\nnodes = 1\ncommand = {command}"));
        let text = report.verdict.to_string();
        assert!(
            violated(&report).is_empty() && text.contains("cannot start") && text.contains(said),
            "{text}"
        );
    }
}

#[test]
fn all_hosts_find_the_same_addresses_for_names() {
    let report = run(r#"
        [program.db]
        nodes = 2
        hostnames = ["a", "b"]
        aliases = ["both.example"]
        addresses = ["172.20.0.2", "172.20.0.3"]
        command = ["sh", "-c", """
            for name in a both.example n2; do echo $(getent ahostsv4 $name | cut -d' ' -f1 | sort -u); done | paste -sd,; sleep 99"""]
    "#);
    let lines = log(&report);
    assert_eq!(
        Vec::from_iter(lines.iter().map(|line| &line[3..])),
        ["172.20.0.2,172.20.0.2 172.20.0.3,10.0.0.2"; 2]
    );
}

#[test]
fn the_log_has_the_lines_of_files() {
    let report = run(r#"
        [program.db]
        nodes = 1
        logs = ["/data/{name}", "!*/access.log"]
        command = ["sh", "-c", """
            mkdir n1 other; ln -s /data/other /var/log/link; echo 1 >n1/a; echo 2 >/var/log/link/a; echo no >/var/log/access.log
            printf 3 >/var/log/b; printf '4\\n\\0\\n' >/var/log/b; cp /var/log/b /var/log/b.1; echo no >file; sleep 99"""]
    "#);
    assert_eq!(log(&report), ["n1 1", "n1 2", "n1 3", "n1 4"]);
}

#[test]
fn only_the_sync_of_a_folder_that_has_changed_keeps_a_name() {
    for (keys, sync, is_kept) in [
        ("", "sync .", true),
        ("", "sync /etc", false),
        ("", "sync f", false),
        ("file-system = 'ext4'", "sync f", true),
    ] {
        let scenario = format!(
            "[program.db]\nnodes = 1\n{keys}\n\
                command = ['sh', '-c', 'ls; touch f; {sync}; sleep 99']\n\
                [[fault]]\nat = '1s'\nlasts = '1s'\ninject.crash = {{ target = 'n1', unsynced = 'everything' }}"
        );
        assert_eq!(log(&run(&scenario)).contains(&"n1 f".to_owned()), is_kept, "{keys} {sync}");
    }
}

/// The expected contents are those of a copy of a mounted ext4 of Linux 7.3, which was taken at these times.
#[test]
fn a_rewritten_file_is_durable_after_the_next_commit_of_ext4() {
    for (then, at, content) in
        [("true", "1s", "old"), ("true", "7s", "new"), ("echo x >g; sync g", "1s", "new")]
    {
        let scenario = format!(
            "phases = {{ warm-up = '1s', chaos = '8s', idle = '0s', settle = '2s', finish = '1s' }}\n\
                [program.db]\nnodes = 1\nfile-system = 'ext4'\n\
                command = ['sh', '-c', 'if [ -e f ]; then cat f; else echo old >f; sync; echo new >f; {then}; fi; sleep 99']\n\
                [[fault]]\nat = '{at}'\nlasts = '1s'\ninject.crash = {{ target = 'n1', unsynced = 'everything' }}"
        );
        assert_eq!(log(&run(&scenario)), [format!("n1 {content}")], "{then} {at}");
    }
}

#[test]
fn a_failed_setup_is_named() {
    let report = run("[program.db]\nnodes = 1\nsetup = [['false']]\ncommand = ['sleep', '99']");
    assert!(report.verdict.to_string().contains("the set-up command `false` exits with status 1"));
}

#[test]
fn an_allowed_exit_is_followed_by_a_restart() {
    for allowed in ["statuses = [3]", "lines = ['^bye']"] {
        let command = "['sh', '-c', 'echo bye; exit 3']";
        let report = run(&format!("[program.db]\nnodes = 1\ncommand = {command}\nmay-exit.{allowed}"));
        assert_eq!((violated(&report), log(&report).len()), (vec![], 8), "{allowed}");
    }
}

#[test]
fn a_disk_error_explains_an_exit_and_a_forbidden_line() {
    let report = run(r#"
        fault = [{ at = "1500ms", lasts = "1s", inject.full-disk.target = "all" }]
        [program.db]
        nodes = 1
        never = ["fatal"]
        command = ["sh", "-c", "echo starts; while echo x >> log; do sleep 0.4; done 2>/dev/null; echo fatal; exit 1"]
    "#);
    assert_eq!(violated(&report), [""; 0]);
    assert_eq!(log(&report)[..2], ["n1 starts", "n1 fatal"]);
    assert_eq!(log(&report).last().unwrap(), "n1 starts");
}

#[test]
fn a_disk_error_explains_no_programming_error() {
    let report = run(r#"
        fault = [{ at = "1500ms", lasts = "1s", inject.full-disk.target = "all" }]
        [program.db]
        nodes = 1
        never = ["panic"]
        command = ["sh", "-c", """
          while echo x >> log; do sleep 0.4; done 2>/dev/null
          echo 'panic: runtime error: invalid memory address or nil pointer dereference'; exit 2"""]
    "#);
    let mut checks = violated(&report);
    checks.sort_unstable();
    assert_eq!(checks, ["keeps-running", "no-forbidden-lines"]);
}

/// Linux writes whole pages of 4,096 bytes, so an append saves the rest of its page, and no earlier one.
#[test]
fn an_append_after_a_failed_sync_saves_its_own_page() {
    let case = case(&format!(
        r#"
        [program.db]
        nodes = 1
        files.log = ""
        command = ["sh", "-c", """
          test -s log && tr -d '\\0' <log | wc -c && sleep 99
          sleep 1.1; yes | head -c 7000 >>log; sync log 2>/dev/null; sleep 1; echo >>log; sync log; sleep 99"""]
        [[fault]]
        at = "1s"
        lasts = "1s"
        inject.fail-sync-once.target = "all"
        {}"#,
        crash("2800ms", "everything")
    ));
    let kept = (0..12).flat_map(|seed| log(&case.run(Seed(seed), Tracing::On).unwrap()));
    assert_eq!(kept.collect::<BTreeSet<_>>(), ["n1 2905".to_owned(), "n1 7001".to_owned()].into());
}

#[test]
fn a_program_that_refuses_a_damaged_disk_stops() {
    let report = run(&format!(
        r#"
        params.survives = 1
        [program.db]
        nodes = 1
        files.state = "intact"
        command = ["sh", "-c", "grep -q intact state && sleep 99"]
        [[fault]]
        at = "1200ms"
        inject.bit-rot = {{ target = "all", bits = 3 }}
        {}"#,
        crash("1500ms", "everything")
    ));
    assert_eq!(violated(&report), [""; 0]);
    assert_eq!(
        records(&report, Kind::Event).last().unwrap(),
        "n1 stopped, because its program keeps exiting"
    );
}

#[test]
fn a_daemon_runs_until_its_last_process_ends() {
    let report = run("[program.db]\nnodes = 1\nready = 'up'\ncommand = ['sh', '-c', 'echo up; sleep 2 &']");
    let violation = report.verdict.violation().unwrap();
    assert!(violation.summary.contains("went into the background"), "{}", violation.summary);
    assert_eq!(violation.at.unwrap().as_nanos() / 1_000_000_000, 2);
}

#[test]
fn a_helper_process_does_not_hide_the_end_of_a_server() {
    let server = |end: &str| {
        format!(
            "/usr/bin/python3 -BSc \\\"import socket, time; port = socket.create_server(('', 80)); time.sleep(2); {end}\\\""
        )
    };
    for (script, expected) in [
        (format!("sleep 99 & {}", server("pass")), Some("nothing listens on the port 80")),
        (format!("sleep 99 & {} &", server("pass")), Some("nothing listens on the port 80")),
        (format!("{} & (sleep 2; exit 1) &", server("time.sleep(99)")), Some("exits with status 1")),
        (format!("sleep 1 & {} &", server("time.sleep(99)")), None),
        // A program that still runs looks after its own processes, but must open its port again.
        (format!("({} &); sleep 99", server("raise SystemExit(1)")), Some("has closed all its ports")),
    ] {
        let report = run(&format!("[program.db]\nnodes = 1\ncommand = ['sh', '-c', \"{script}\"]"));
        let summary = report.verdict.violation().map(|violation| &violation.summary);
        assert_eq!(summary.is_some(), expected.is_some(), "{script}: {summary:?}");
        assert!(summary.zip(expected).is_none_or(|(summary, part)| summary.contains(part)), "{summary:?}");
    }
}

#[test]
fn a_program_must_become_ready_again_after_an_allowed_exit() {
    let report = run("[program.db]\nnodes = 1\nready = '^up'\nmay-exit.statuses = [7]\n\
        command = ['sh', '-c', 'test -e old && exec sleep 99; echo up | tee old; sleep 1; exit 7']");
    assert!(
        report.verdicts.iter().any(|verdict| verdict.check() == "becomes-ready"),
        "{:?}",
        report.verdicts
    );
}

#[test]
fn a_forbidden_line_is_a_violation() {
    let report = run(
        "[program.db]\nnodes = 1\nnever = ['^panic: \\d']\ncommand = ['sh', '-c', 'echo panic: 7; sleep 99']",
    );
    assert_eq!(violated(&report), ["no-forbidden-lines"]);
    assert_eq!(report.verdict.violation().unwrap().evidence, ["  panic: 7"]);
}

#[test]
fn a_forbidden_line_needs_no_newline() {
    for (script, expected) in [("printf fatal", 1), ("printf fatal; sleep 1; echo ism", 0)] {
        let report = run(&format!(
            "program.db = {{ never = ['fatal$'], command = ['sh', '-c', '{script}; sleep 99'] }}"
        ));
        assert_eq!(violated(&report).len(), expected, "{script}");
    }
}

#[test]
fn faults_target_the_roles_in_the_log_and_the_names_of_groups() {
    let report = run(r#"
        fault = [
          { at = "1500ms", lasts = "100ms", inject.crash.target = "leader" },
          { at = "2500ms", lasts = "100ms", inject.crash.target.role = "proxy" },
        ]
        [program.db]
        nodes = 3
        command = ["sh", "-c", "echo I am {name}; sleep 99"]
        roles.leader = "I am n2"
        ready = "I am"
        [program.proxy]
        nodes = 1
        command = ["sleep", "99"]
    "#);
    let crashed: Vec<String> =
        records(&report, Kind::Crash).iter().map(|line| line[..2].to_owned()).collect();
    assert_eq!(crashed, ["n2", "n4"]);
    assert_eq!(records(&report, Kind::Event).iter().filter(|event| event.ends_with("is ready")).count(), 4);
}

#[test]
fn a_paused_program_does_nothing() {
    let report = run(r#"
        fault = [{ at = "1100ms", lasts = "1500ms", inject.pause.target = "all" }]
        program.db = { nodes = 1, command = ["sh", "-c", "sleep 1.5; echo woke; sleep 99"] }
    "#);
    let woke = report.trace.unwrap().records.into_iter().find(|record| record.text == "woke").unwrap();
    assert_eq!(woke.at.as_nanos() / 100_000_000, 26);
}

#[test]
fn a_limit_ends_the_run_and_names_its_setting() {
    let report = run("[program.db]\nnodes = 1\nlimits.threads = 4\n\
                      command = ['sh', '-c', 'sleep 1; for n in 1 2 3 4 5; do sleep 99 & done; wait']");
    let verdict = report.verdict.to_string();
    assert!(verdict.starts_with("unknown: limits: n1 at 1.0"), "{verdict}");
    assert!(verdict.ends_with("raise `limits.threads` in [program.db]"), "{verdict}");
}

#[test]
fn endless_short_lines_reach_the_limit_of_output() {
    let verdict = run("program.db = { nodes = 1, command = ['yes'], limits.output = 1 }").verdict.to_string();
    assert!(verdict.contains("more than 16384 lines; to allow more, raise `limits.output`"), "{verdict}");
}
