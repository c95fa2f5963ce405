//! Mounts have the sizes, owners and options that Docker gives them.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use serde_json::json;
use tar::EntryType;
use tempfile::TempDir;

use super::building::{Layer, layout};
use super::life::{compile, printed, stacks, texts, timed};
use super::{run, shell, write};

/// The options of three mounts, and what `memory-folder.c` prints for them on Linux.
pub(super) const OF_TMPFS: [(&str, &str); 3] = [
    (
        "size=1m",
        "1777, 1024 KiB, flags 8, create ok, 16 blocks ENOSPC, access EACCES, map EPERM, exec EACCES",
    ),
    (
        "exec,size=4m,mode=750",
        "750, 4096 KiB, flags 0, create ok, 40 blocks ok, access ok, map ok, exec ENOEXEC",
    ),
    ("ro,size=1m", "1777, 1024 KiB, flags 9, create EROFS"),
];

/// Adds the image `app:1`. Its user 70 owns `/own`, and `/key` is a file.
fn add_image_with_user(folder: &TempDir) {
    let layer = Layer::new().programs(&["/usr/bin/touch", "/usr/bin/cat"]).entry(
        EntryType::Directory,
        "own",
        b"",
        [70, 0o750],
    );
    let layers = [shell(), layer.file("key", "").bytes()];
    layout(&folder.path().join("box"), "app:1", &json!({ "User": "70" }), &layers);
    run(folder, "unpack oci:box", 0);
}

#[test]
fn a_tmpfs_has_its_options() {
    let (folder, [a, b, c]) = (stacks(&[]), OF_TMPFS.map(|(options, _)| options));
    compile(&folder, "memory-folder");
    let service = format!(
        "  a: {{ image: 'box:1', tmpfs: ['/a:{a}', '/b:{b}', '/c:{c}'], shm_size: 1m, command: /probe /a /b /c /d /dev/shm, \
        volumes: [./memory-folder:/probe, {{ type: tmpfs, target: /d, tmpfs: {{ size: 1048576, mode: 01777 }} }}] }}"
    );
    assert_eq!(texts(timed(&folder, &service, "", 3)), [0, 1, 2, 0, 0].map(|index| OF_TMPFS[index].1));
}

#[test]
fn programs_see_their_mounts() {
    let script =
        "while read -r _ path kind options _; do echo '>' $$path $$kind $$options; done </proc/mounts";
    let service = format!(
        "  a: {{ image: 'box:1', read_only: true, tmpfs: '/a b:size=1m', volumes: ['data:/data'], command: [sh, -c, \"{script}\"] }}"
    );
    let mut lines = printed(&stacks(&[]), &service, "");
    lines.retain(|line| !["/proc", "/sys", "/dev ", "/dev/pts"].iter().any(|it| line.starts_with(it)));
    let expected = [
        "/ ext4 ro,relatime",
        "/dev/shm tmpfs rw,noexec,relatime,size=65536k",
        "/a b tmpfs rw,noexec,relatime,size=1024k",
        "/data ext4 rw,relatime",
    ];
    assert_eq!(lines, expected);
}

#[test]
fn files_in_memory_count_against_the_limit() {
    let folder = stacks(&[]);
    for (path, code) in [("/mem", 1), ("/dev/shm", 1), ("/tmp", 0)] {
        let script = format!("mkdir /once && printf %07000000d 0 >{path}/file; exec httpd");
        timed(
            &folder,
            &format!("  a: {{ image: 'box:1', mem_limit: 6m, tmpfs: /mem, command: [sh, -c, '{script}'] }}"),
            "",
            code,
        );
    }
}

#[test]
fn a_folder_that_docker_creates_belongs_to_root() {
    let folder = stacks(&[]);
    add_image_with_user(&folder);
    fs::create_dir(folder.path().join("present")).unwrap();
    for (keys, expected) in [
        ("volumes: ['data:/own']", "70 750 0"),
        ("volumes: ['data:/own:nocopy']", "0 755 1"),
        ("volumes: ['./missing:/own']", "0 755 1"),
        ("tmpfs: /own", "0 750 1"),
        ("tmpfs: '/own:uid=70'", "70 750 0"),
        ("volumes: ['data:/own/new'], working_dir: /own/new", "0 755 1"),
        ("tmpfs: /new, working_dir: /new", "0 1777 0"),
        ("volumes: ['./present:/own']", "70 755 0"),
    ] {
        let script = "[ $$PWD != / ] || PWD=/own; touch $$PWD/file 2>/dev/null; set -- $$?; echo '>' $$(stat -c '%u %a' $$PWD) $$1";
        let service = format!("  a: {{ image: 'app:1', command: [sh, -c, \"{script}\"], {keys} }}");
        let code = if expected.ends_with('1') { 3 } else { 0 };
        assert_eq!(texts(timed(&folder, &service, "", code)), [expected], "{keys}");
        let report = run(&folder, "run drill.toml --seeds 1", code);
        assert_eq!(
            report.contains("`a` may not create a file in the volume at"),
            expected.ends_with('1'),
            "{report}"
        );
        assert_eq!(
            report.contains("the user 70 writes to the folder /own"),
            keys.contains("present"),
            "{report}"
        );
    }
}

#[test]
fn a_missing_file_cannot_be_mounted_over_a_file_and_a_private_secret_gets_a_note() {
    let folder = stacks(&[]);
    add_image_with_user(&folder);
    write(
        &folder,
        "compose.yaml",
        "services: { a: { image: 'app:1', command: sleep 999, volumes: ['./missing:/key'] } }",
    );
    assert!(run(&folder, "run compose.yaml", 2).contains("a missing file is mounted as a folder"));
    write(&folder, "secret", "x");
    fs::set_permissions(folder.path().join("secret"), fs::Permissions::from_mode(0o600)).unwrap();
    write(
        &folder,
        "compose.yaml",
        "services: { a: { image: 'app:1', secrets: [key] } }\nsecrets: { key: { file: secret } }",
    );
    assert!(run(&folder, "compose compose.yaml", 0).contains("only the owner of secret may read it"));
}

#[test]
fn a_mounted_null_device_keeps_nothing() {
    let service = "  a: { image: 'box:1', volumes: ['/dev/null:/log'], command: [sh, -c, 'echo x >/log; echo \">\" $$? $$(cat /log) $$(stat -c %F /log)'] }";
    assert_eq!(printed(&stacks(&[]), service, ""), ["0 character special file"]);
}

#[test]
fn a_shared_tmpfs_lasts_while_one_of_its_containers_runs() {
    let service = |name: &str| {
        format!(
            "  {name}: {{ image: 'box:1', init: true, volumes: ['ram:/s'], command: [sh, -c, 'sleep 1; echo \">\" /s/*; touch /s/file; exec httpd'] }}\n"
        )
    };
    let services = service("a")
        + &service("b").replace("sleep 1", "exec httpd")
        + "---\nvolumes: { ram: { driver_opts: { type: tmpfs, device: tmpfs } } }";
    let faults = "{ at = '10s', lasts = '1s', inject.graceful-restart.target.role = 'a' }, { at = '20s', lasts = '1s', inject.graceful-restart.target = 'all' }";
    assert_eq!(printed(&stacks(&[]), &services, faults), ["/s/*", "/s/file", "/s/*"]);
}
