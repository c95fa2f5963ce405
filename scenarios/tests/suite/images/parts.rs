//! The parts of an image besides plain files: programs see them as in Docker, or a note names them.

use std::fs;

use serde_json::{Value, json};
use tar::EntryType;
use tempfile::{TempDir, tempdir};

use super::building::{Layer, layout};
use super::{printed, run, write};

/// `cap_dac_override,cap_fowner=ep`. One of its bytes is a line feed.
const CAPABILITIES: &[u8] = b"\x01\0\0\x02\x0a\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0";
/// `user::rw-,user:70:r--,group::---,mask::r--,other::---`.
const LIST: &[u8] = b"\x02\0\0\0\x01\0\x06\0\xff\xff\xff\xff\x02\0\x04\0\x46\0\0\0\x04\0\0\0\xff\xff\xff\xff\
    \x10\0\x04\0\xff\xff\xff\xff\x20\0\0\0\xff\xff\xff\xff";

/// A stack whose only container runs a script as the user 70. Returns its folder, and what `unpack` has printed.
fn stack(layers: Vec<Layer>, script: &str) -> (TempDir, String) {
    let folder = tempdir().unwrap();
    let tools = Layer::new().programs(&["/bin/sh", "/bin/sleep", "/bin/cat", "/usr/bin/stat"]);
    let layers = Vec::from_iter([tools].into_iter().chain(layers).map(Layer::bytes));
    let config = json!({ "User": "70", "Cmd": ["sh", "-c", format!("{script}\nexec sleep 999")] });
    layout(&folder.path().join("layout"), "a", &config, &layers);
    write(&folder, "compose.yaml", "services: { app: { image: 'oci:layout' } }");
    let report = run(&folder, "unpack compose.yaml", 0);
    (folder, report)
}

fn special_files() -> Layer {
    Layer::new()
        .entry(EntryType::Directory, "srv", b"", [0, 0o755])
        .entry(EntryType::Fifo, "srv/pipe", b"", [70, 0o620])
        .entry(EntryType::Fifo, "srv/removed", b"", [70, 0o620])
        .device(EntryType::Char, "srv/null", [1, 3])
        .entry(EntryType::Regular, "srv/one", b"old\n", [70, 0o644])
        .entry(EntryType::Link, "srv/two", b"srv/one", [70, 0o644])
}

#[test]
fn fifos_devices_and_hard_links_work() {
    let script = "cd /srv; echo '>' *; stat -c '> %n %F %u %a %h %t:%T' *; stat -c '> %Y' .
        echo '> through' > pipe & cat pipe; echo lost > null; echo \"> $(cat null).\"
        [ one -ef two ] && echo '> same'; echo new > one; [ one -ef two ] || echo '>' $(cat one two)";
    let (folder, report) = stack(vec![special_files(), Layer::new().file("srv/.wh.removed", "")], script);
    let expected = [
        "null one pipe two",
        "null character special file 0 666 1 1:3",
        "one regular file 70 644 2 0:0",
        "pipe fifo 70 620 1 0:0",
        "two regular file 70 644 2 0:0",
        "1234567890",
        "through",
        ".",
        "same",
        "new old",
    ];
    assert_eq!(printed(&folder), expected);
    assert!(!report.contains("  note"), "{report}");
}

#[test]
fn capabilities_setuid_bits_and_lists_give_access() {
    let cat = fs::read("/bin/cat").unwrap();
    let layer = Layer::new()
        .entry(EntryType::Regular, "key", b"secret", [0, 0o600])
        .entry(EntryType::Regular, "bin/setuid", &cat, [0, 0o4755])
        .extended(&[("security.capability", CAPABILITIES)])
        .entry(EntryType::Regular, "bin/capable", &cat, [0, 0o755])
        .extended(&[("system.posix_acl_access", LIST)])
        .entry(EntryType::Regular, "listed", b"granted", [0, 0o640]);
    let script =
        "for cat in cat setuid capable; do echo '>' $cat $($cat /key); done; echo '>' $(cat /listed)";
    let (folder, _) = stack(vec![layer], script);
    assert_eq!(printed(&folder), ["cat", "setuid secret", "capable secret", "granted"]);
}

#[test]
fn an_image_keeps_what_it_has_where_other_hosts_have_built_in_files() {
    let layer = Layer::new()
        .file("var/run/app/pid", "own")
        .file("etc/machine-id", "id")
        .file("srv/seed", "linked")
        .link("data", "srv")
        .link("var/log", "/srv");
    let (folder, _) = stack(
        vec![layer],
        "for file in /var/run/app/pid /etc/machine-id /data/seed /var/log/seed; do echo '>' $(cat $file); done",
    );
    assert_eq!(printed(&folder), ["own", "id", "linked", "linked"]);
}

#[test]
fn what_is_dropped_is_named_at_each_run() {
    let folder = tempdir().unwrap();
    let layer = Layer::new()
        .device(EntryType::Block, "srv/disk", [8, 0])
        .device(EntryType::Char, "dev/console", [5, 1])
        .extended(&[("com.apple.provenance", b"1"), ("user.fine", b"1")])
        .file("a", "");
    let config = json!({ "Cmd": ["sleep", "999"], "StopTimeout": 5, "Tty": false, "Labels": { "a": "b" } });
    layout(&folder.path().join("layout"), "a", &config, &[super::shell(), layer.bytes()]);
    write(&folder, "compose.yaml", "services: { app: { image: 'oci:layout' } }");
    for line in ["unpack oci:layout", &format!("run compose.yaml --seeds 1 {}", super::UNJUDGED)] {
        let report = run(&folder, line, 0);
        let notes =
            report.lines().filter_map(|line| Some(line.strip_prefix("  note: ")?.rsplit_once(": ")?.1));
        assert_eq!(
            Vec::from_iter(notes),
            ["/srv/disk", "com.apple.provenance of /a", "StopTimeout"],
            "{report}"
        );
    }
}

#[test]
fn whiteouts_may_be_hard_links() {
    let lower = Layer::new().file("srv/a", "").file("srv/b", "").file("srv/c", "");
    let upper = Layer::new().file("srv/.wh.a", "").entry(EntryType::Link, "srv/.wh.b", b"srv/.wh.a", [0, 0]);
    assert_eq!(printed(&stack(vec![lower, upper], "echo '>' /srv/*").0), ["/srv/c"]);
}

#[test]
fn entries_of_a_layout_that_are_no_images_are_skipped() {
    let folder = tempdir().unwrap();
    let root = folder.path().join("layout");
    layout(&root, "a", &json!({}), &[Layer::new().file("a", "").bytes()]);
    let mut index: Value = serde_json::from_slice(&fs::read(root.join("index.json")).unwrap()).unwrap();
    let blob = |kind: &str, text: &str| super::building::blob(&root, kind, text.as_bytes());
    let (empty, parts) = ("application/vnd.oci.empty.v1+json", blob("application/spdx+json", "parts"));
    let manifests = [empty, "application/vnd.oci.image.config.v1+json"].map(|kind| {
        let manifest = json!({ "schemaVersion": 2, "config": blob(kind, "{}"), "layers": [parts] });
        blob("application/vnd.oci.image.manifest.v1+json", &manifest.to_string())
    });
    index["manifests"].as_array_mut().unwrap().splice(..0, manifests.into_iter().chain([parts.clone()]));
    fs::write(root.join("index.json"), index.to_string()).unwrap();
    assert!(run(&folder, "unpack oci:layout", 0).starts_with("unpacked"));
}
