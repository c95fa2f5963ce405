//! The outages that the network causes.

use serde_json::json;

use super::{add_image, assert_found_and_fixed, example, server};
use crate::images::building::Layer;
use crate::images::networks::python_library;

const NGINX: &str = "events {}\nhttp { server { return 200 ok; } }";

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
    assert_found_and_fixed(&folder, "service-recovers", &["new-address", "replace"]);
}

#[test]
#[ignore = "needs Memcached and Python: just outages-test"]
fn a_pool_waits_for_a_forgotten_connection() {
    let (folder, library) = (example("forgotten-connection"), python_library());
    let memcached = Layer::new().programs(&[&server("bin/memcached")]);
    add_image(&folder, "memcached:1", &json!({ "Cmd": ["memcached"], "User": "nobody" }), memcached);
    let python = Layer::new().programs(&["/bin/bash", "/usr/bin/python3"]).folder(&library[1..], &library);
    add_image(&folder, "python:3-slim", &json!({ "Env": ["PYTHONHOME=/usr"] }), python);
    assert_found_and_fixed(&folder, "service-recovers", &["forget"]);
}
