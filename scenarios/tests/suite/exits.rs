//! What exits mean, and what faults must leave alone. The files are in `snapshots/inputs/exits`.

use std::fs;

use tempfile::{TempDir, tempdir};

use crate::installed::{read, run};

pub(crate) fn inputs() -> TempDir {
    let folder = tempdir().unwrap();
    for file in fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/inputs/exits")).unwrap() {
        let file = file.unwrap();
        fs::copy(file.path(), folder.path().join(file.file_name())).unwrap();
    }
    folder
}

/// Runs an input after replacing some of its texts.
#[track_caller]
fn changed(name: &str, changes: &[(&str, &str)], code: i32) -> String {
    let folder = inputs();
    let mut text = read(&folder, &format!("{name}.toml"));
    for (old, new) in changes {
        assert!(text.contains(old), "{old}");
        text = text.replace(old, new);
    }
    fs::write(folder.path().join("changed.toml"), text).unwrap();
    run(&folder, "run changed.toml --no-shrink --details", code)
}

#[test]
fn an_uncaught_programming_error_is_never_excused() {
    for name in ["index-error-after-disk-error", "index-error-with-restart"] {
        assert!(changed(name, &[], 1).contains("IndexError"));
    }
}

#[test]
fn an_excused_exit_is_reported_with_its_last_line() {
    assert!(
        changed("orderly-stop", &[], 0)
            .contains("an error of its disk; its last line: runtime error: cannot sync")
    );
    assert!(
        changed("harmless-line", &[], 0)
            .contains("`restart` allows it; its last line: recycling the pool with overflow 10")
    );
}

#[test]
fn another_uncaught_exception_needs_a_cause() {
    assert!(changed("index-error-after-disk-error", &[("pass", "raise")], 0).contains("OSError: [Errno 5]"));
    changed("index-error-with-restart", &[("[][3]", "socket.create_connection(('127.0.0.1', 1))")], 1);
    changed("index-error-with-restart", &[("[][3]", "raise RuntimeError('two owners')")], 1);
}

#[test]
fn a_late_exit_is_excused_only_if_it_is_tied_to_the_disk_error() {
    for (reaction, code) in
        [("time.sleep(6)", 1), ("time.sleep(6); raise", 0), ("os.fork() or os.abort(); time.sleep(6)", 0)]
    {
        changed("orderly-stop", &[("pass", reaction)], code);
    }
}

#[test]
fn a_server_may_stop_because_it_sees_that_its_disk_is_full() {
    let full = ("fail-sync-once", "full-disk");
    let asks = "if not os.statvfs('.').f_bavail: sys.exit('no space')";
    let report = changed("orderly-stop", &[full, ("os.write(log, b\"x\")", asks)], 0);
    assert!(report.contains("follows an error of its disk; its last line: no space"), "{report}");
    let aborts = "if not os.statvfs('.').f_bavail: os.abort()";
    changed("orderly-stop", &[full, ("os.write(log, b\"x\")", aborts)], 1);
    let asks_another = "if os.statvfs('/dev/shm') and _ == 6: sys.exit('tired')";
    changed("orderly-stop", &[full, ("os.write(log, b\"x\")", asks_another)], 1);
}

#[test]
fn a_sweep_shows_few_exits_of_one_kind() {
    let random = ("\"recycling the pool with overflow 10\"", "bytes(97 + it % 26 for it in os.urandom(9))");
    let report = changed("harmless-line", &[random, ("seeds = 1", "seeds = 10")], 0);
    assert!(report.contains("more of the kind `excused-exit`"), "{report}");
}

#[test]
fn a_kill_does_not_abort_a_sync() {
    changed("killed-in-sync", &[], 0);
    let stalled = "fault = [{ at = '2s', lasts = '4s', inject.stall-disk.target = 'n1' },";
    changed("killed-in-sync", &[("fault = [", stalled)], 0);
    // If the power fails before the end of the sync, no process has seen the record.
    changed("killed-in-sync", &[("fault = [", stalled), ("15s", "5s"), ("b'' after", "b'record' after")], 0);
}

#[test]
fn a_full_disk_hides_no_line() {
    assert!(changed("role-on-full-disk", &[], 0).contains("has spared a log in /var/log"));
    changed(
        "role-on-full-disk",
        &[("3; echo following", "3; mkdir /var/log/a; echo following >/var/log/a/b")],
        0,
    );
    changed("log-on-full-disk", &[], 0);
}

#[test]
fn the_reset_of_an_idle_connection_is_an_effect() {
    assert!(
        !changed("idle-reset", &[("system =", "checks = ['-keeps-working']\nsystem =")], 0)
            .contains("never had an effect")
    );
}

#[test]
fn a_thread_that_an_exception_has_ended_is_reported() {
    let thread = ("[][3]", "import threading; threading.Thread(target=lambda: [][3]).start()");
    assert!(changed("index-error-with-restart", &[thread], 1).contains("an uncaught error ends a thread"));
    let handled = ("[][3]", "try: [][3]\n    except IndexError: import traceback; traceback.print_exc()");
    assert!(!changed("index-error-with-restart", &[handled], 0).contains("IndexError"));
}

#[test]
fn a_node_that_only_listens_after_its_restart_is_reported() {
    let note = "nothing shows that `app` works after a restart";
    assert!(changed("deaf-after-restart", &[], 0).contains(note));
    assert!(changed("deaf-after-restart", &[("everything", "nothing")], 0).contains(note));
    assert!(!changed("deaf-after-restart", &[("time.sleep(999)", "pass")], 0).contains(note));
}
