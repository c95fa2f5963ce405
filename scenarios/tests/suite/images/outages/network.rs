//! The outages that the network causes.

use std::{env, fs};

use serde_json::json;
use tempfile::{TempDir, tempdir};

use crate::images::building::{Layer, layout};
use crate::images::networks::python_library;
use crate::images::{run, write};

const NGINX: &str = "events {}\nhttp { server { return 200 ok; } }";

/// A copy of an example.
fn example(name: &str) -> TempDir {
    let (folder, outages) =
        (tempdir().unwrap(), concat!(env!("CARGO_MANIFEST_DIR"), "/../systems-under-test/outages"));
    for file in fs::read_dir(format!("{outages}/{name}")).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), folder.path().join(file.file_name())).unwrap();
    }
    folder
}

fn add_image(folder: &TempDir, name: &str, config: &serde_json::Value, layer: Layer) {
    let accounts =
        layer.file("etc/passwd", "nobody:x:65534:65534::/:/bin/sh").file("etc/group", "nogroup:x:65534:");
    layout(&folder.path().join("image"), name, config, &[accounts.bytes()]);
    run(folder, "unpack oci:image", 0);
}

fn server(path: &str) -> String {
    format!("{}/outages/usr/{path}", env::var("STORMGLASS_TOOLS").unwrap())
}

/// The default storm must fail in a seed with one of these faults, and pass with the remedy.
#[track_caller]
fn assert_found_and_fixed(folder: &TempDir, causes: &[&str]) {
    let report = run(folder, "run compose.yaml --no-shrink", 1);
    let seed = report.split_once("service-recovers at seed ").unwrap().1.split_whitespace().next().unwrap();
    let plan = run(folder, &format!("explain compose.yaml --seed {seed}"), 0);
    assert!(causes.iter().any(|cause| plan.contains(cause)), "{plan}");
    write(folder, ".env", "FIX=1");
    run(folder, "run compose.yaml --no-shrink", 0);
}

#[test]
#[ignore = "needs nginx and curl: just outages-test"]
fn nginx_keeps_the_old_address_of_its_upstream() {
    let folder = example("old-address");
    let nginx = Layer::new()
        .programs(&["/bin/sh", &server("bin/curl"), &server("sbin/nginx")])
        .file("etc/nginx/nginx.conf", NGINX)
        .file("var/lib/nginx/empty", "")
        .link("var/log/nginx/access.log", "/dev/stdout");
    add_image(
        &folder,
        "nginx:1",
        &json!({ "Cmd": ["nginx", "-g", "daemon off;"], "StopSignal": "SIGQUIT" }),
        nginx,
    );
    assert_found_and_fixed(&folder, &["new-address", "replace"]);
}

#[test]
#[ignore = "needs Memcached and Python: just outages-test"]
fn a_pool_waits_for_a_forgotten_connection() {
    let (folder, library) = (example("forgotten-connection"), python_library());
    let memcached = Layer::new().programs(&[&server("bin/memcached")]);
    add_image(&folder, "memcached:1", &json!({ "Cmd": ["memcached"], "User": "nobody" }), memcached);
    let python = Layer::new().programs(&["/bin/bash", "/usr/bin/python3"]).folder(&library[1..], &library);
    add_image(&folder, "python:3-slim", &json!({ "Env": ["PYTHONHOME=/usr"] }), python);
    assert_found_and_fixed(&folder, &["forget"]);
}
