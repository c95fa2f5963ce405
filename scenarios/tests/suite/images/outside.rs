//! Images from a registry and from a builder, and the guide with its real servers. `just servers-test` gets these programs.

use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;
use std::{env, fs, thread};

use serde_json::json;
use tempfile::tempdir;

use super::building::{Layer, layout};
use super::{printed, run, shell, write};

struct Server(Child);

impl Drop for Server {
    fn drop(&mut self) {
        _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

fn skopeo(folder: &Path, from: &str, to: &str) {
    let mut command = Command::new("skopeo");
    command.args(["--insecure-policy", "copy", "--quiet", "--dest-tls-verify=false", from, to]);
    assert!(command.current_dir(folder).status().unwrap().success());
}

fn saying(folder: &Path, word: &str) {
    layout(
        &folder.join("layout"),
        "a",
        &json!({ "Cmd": ["sh", "-c", format!("echo '> {word}'; exec sleep 999")] }),
        &[shell()],
    );
}

#[test]
#[ignore = "needs Skopeo and a registry: just servers-test"]
#[expect(clippy::disallowed_methods, reason = "the registry is a real server")]
fn an_image_is_pulled_from_its_registry_once() {
    let folder = tempdir().unwrap();
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    write(
        &folder,
        "registry.yml",
        &format!(
            "version: 0.1\nstorage: {{ filesystem: {{ rootdirectory: store }} }}\nhttp: {{ addr: '{address}' }}"
        ),
    );
    let mut command = Command::new("docker-registry");
    let server = Server(
        command
            .args(["serve", "registry.yml"])
            .current_dir(&folder)
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .unwrap(),
    );
    assert!((0..600).any(|_| {
        TcpStream::connect(address).inspect_err(|_| thread::sleep(Duration::from_millis(100))).is_ok()
    }));
    let publish = |word| {
        saying(folder.path(), word);
        skopeo(folder.path(), "oci:layout", &format!("docker://{address}/app:1"));
    };
    write(&folder, "compose.yaml", &format!("services: {{ app: {{ image: '{address}/app:1' }} }}"));
    publish("one");
    assert!(run(&folder, "run compose.yaml --seeds 1", 3).contains("pulling"));
    publish("two");
    assert!(run(&folder, &format!("unpack image:{address}/missing"), 2).contains("manifest unknown"));
    assert_eq!(printed(&folder), ["one"]);
    run(&folder, &format!("unpack image:{address}/app:1"), 0);
    drop(server);
    assert!(run(&folder, "unpack compose.yaml", 0).contains("cached"));
    assert_eq!(printed(&folder), ["two"]);
}

/// The engine is a script with the commands of Docker, whose archives are those of Skopeo.
#[test]
#[ignore = "needs Skopeo: just servers-test"]
fn a_build_goes_to_the_engine_before_each_run() {
    let folder = tempdir().unwrap();
    let engine = "#!/bin/sh\ncase $1 in\n build) echo \"$@\" > asked;;\n image) tar -xOf saved.tar manifest.json | grep -o '[0-9a-f]*[.]json' | cut -c-64;;\n save) gzip < saved.tar > \"${2#*=}\";;\nesac";
    write(&folder, "docker", engine);
    fs::set_permissions(folder.path().join("docker"), PermissionsExt::from_mode(0o755)).unwrap();
    write(
        &folder,
        "compose.yaml",
        "name: shop\nservices: { app: { build: { context: app, dockerfile: Own, target: last, args: [A=1] } } }",
    );
    for word in ["one", "two"] {
        saying(folder.path(), word);
        _ = fs::remove_file(folder.path().join("saved.tar"));
        skopeo(folder.path(), "oci:layout", "docker-archive:saved.tar");
        let mut command = Command::new(env!("CARGO_BIN_EXE_stormglass"));
        command
            .args(["run", "compose.yaml", "--seeds=1", super::UNJUDGED])
            .current_dir(&folder)
            .env("STORMGLASS_PACKAGES", folder.path().join("cache"));
        assert!(
            command
                .env("PATH", format!("{}:/usr/bin:/bin", folder.path().display()))
                .output()
                .unwrap()
                .status
                .success()
        );
        assert_eq!(printed(&folder), [word]);
    }
    let asked =
        "build --platform=linux/amd64 --tag=shop-app --file=app/Own --target=last --build-arg=A=1 -- app\n";
    assert_eq!(crate::installed::read(&folder, "asked"), asked);
}

/// Its two images are built here, from the programs of Debian.
#[test]
#[ignore = "needs Redis and Python: just servers-test"]
fn the_guide_to_compose_works() {
    let (folder, tools) = (tempdir().unwrap(), env::var("STORMGLASS_TOOLS").unwrap());
    let [server, client] = ["server", "cli"].map(|name| format!("{tools}/servers/usr/bin/redis-{name}"));
    let redis = Layer::new().programs(&["/bin/sh", &server, &client]);
    layout(&folder.path().join("redis"), "redis:7", &json!({ "WorkingDir": "/data" }), &[redis.bytes()]);
    let library = fs::canonicalize("/usr/bin/python3").unwrap().to_str().unwrap().replace("/bin/", "/lib/");
    let python = Layer::new()
        .programs(&["/usr/bin/python3"])
        .folder(&library[1..], &library)
        .link("usr/local/bin/python3", "/bin/python3");
    layout(
        &folder.path().join("python"),
        "python:3-slim",
        &json!({ "Env": ["PYTHONHOME=/usr"] }),
        &[python.bytes()],
    );
    crate::installed::run(&folder, "unpack oci:redis oci:python", 0);
    crate::docs::follow("guides/compose.md");
    crate::docs::follow("guides/resilience.md");
}
