//! A stack does not pass where Compose gives up.

use serde_json::json;
use tempfile::TempDir;

use super::building::{Layer, layout};
use super::{run, shell, write};

/// The inputs with their image. Without `-f`, its `httpd` goes into the background.
fn stacks() -> TempDir {
    let folder = crate::exits::inputs();
    let tools = Layer::new()
        .programs(&["/usr/bin/wc"])
        .file("bin/httpd", "#!/bin/sh\n: >/tmp/up; [ \"$1\" = -f ] && exec sleep 9999; sleep 9999 &")
        .file("bin/wget", "#!/bin/sh\n[ -e /tmp/up ]");
    layout(&folder.path().join("box"), "box:1", &json!({ "Cmd": ["sh"] }), &[shell(), tools.bytes()]);
    run(&folder, "unpack oci:box", 0);
    folder
}

#[test]
fn a_dead_service_is_named() {
    let folder = stacks();
    write(
        &folder,
        "plain.yaml",
        "services:\n  db: {image: 'box:1', command: httpd}\n  app: {image: 'box:1', command: httpd -f, depends_on: [db]}",
    );
    for (file, code, said) in [
        ("dead.yaml", 2, "`db` cannot start"),
        ("plain.yaml", 2, "must stay in the foreground"),
        ("unhealthy.yaml", 2, "`db` is unhealthy"),
        ("nocheck.yaml", 2, "`db` has no health check"),
        ("maxrestart.toml", 1, "no fault explains it"),
        (
            r#"maxrestart.toml --set fault=[{at="8s",lasts="10ms",inject.pause.target="all"}]"#,
            1,
            "no restarts left",
        ),
    ] {
        let report = run(&folder, &format!("run {file} --seeds 1 --no-shrink"), code);
        assert!(report.contains(said), "{report}");
    }
}
