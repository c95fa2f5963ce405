//! The cache of images, and where they come from. A script takes the place of Docker.

use std::fs;
use std::io::Read;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use serde_json::json;
use tar::EntryType;
use tempfile::{TempDir, tempdir};

use super::UNJUDGED;
use super::building::{Layer, layout};
use super::{printed, run, shell, write};
use crate::installed::read;

/// Writes the layout of an image that prints a word from its second layer, and the number of a file in its first one.
fn application(folder: &TempDir, name: &str, word: &str) -> Vec<PathBuf> {
    let config = json!({ "Cmd": ["sh", "-c", "read word < /word; stat -c \"> $word %i %h\" /bin/sh; exec sleep 999"] });
    let own = Layer::new().file("word", &format!("{word}\n")).entry(EntryType::Fifo, "pipe", b"", [0, 0o600]);
    layout(&folder.path().join(name), &format!("{name}:1"), &config, &[shell(), own.bytes()])
}

pub(super) fn stack(folder: &TempDir, service: &str) {
    write(folder, "compose.yaml", &format!("name: shop\nservices: {{ app: {{ {service} }} }}"));
}

/// The paths in a folder of the cache whose names begin like this.
fn entries(folder: &TempDir, inside: &str, prefix: &str) -> Vec<PathBuf> {
    let paths = folder.path().join("cache").join(inside).read_dir().unwrap().map(|it| it.unwrap().path());
    paths.filter(|path| path.file_name().unwrap().to_str().unwrap().starts_with(prefix)).collect()
}

fn shell_command(folder: &TempDir, script: &str) {
    assert!(Command::new("sh").args(["-ec", script]).current_dir(folder).status().unwrap().success());
}

/// The command with a script as Docker.
fn command(folder: &TempDir, docker: &str, line: &str) -> Command {
    command_with_engine(folder, ("docker", docker), line)
}

/// The command with a script as its only engine, and without the right of root to ignore permissions. Each call of the engine is added to `asked`.
pub(super) fn command_with_engine(folder: &TempDir, (engine, cases): (&str, &str), line: &str) -> Command {
    fs::create_dir_all(folder.path().join("bin")).unwrap();
    let working = format!("echo \"$@\" >> asked\ncase $1 in\n{cases}\nesac");
    for name in ["docker", "podman", "buildah", "skopeo"] {
        let script = if name == engine { working.as_str() } else { "exit 1" };
        let (path, script) = (folder.path().join("bin").join(name), format!("#!/bin/sh\n{script}"));
        if fs::read_to_string(&path).ok().as_ref() != Some(&script) {
            fs::write(&path, script).unwrap();
            fs::set_permissions(path, PermissionsExt::from_mode(0o755)).unwrap();
        }
    }
    let mut command = Command::new("env");
    if folder.path().metadata().unwrap().uid() == 0 {
        command.args(["setpriv", "--bounding-set=-dac_override,-dac_read_search", "--inh-caps=-all"]);
    }
    command.arg(env!("CARGO_BIN_EXE_stormglass")).args(line.split(' ')).current_dir(folder);
    command.env("STORMGLASS_PACKAGES", folder.path().join("cache")).env("CARGO_PKG_NAME", "other");
    command.env("PATH", format!("{}/bin:/usr/bin:/bin", folder.path().display()));
    command
}

#[track_caller]
pub(super) fn run_with(folder: &TempDir, docker: &str, line: &str, code: i32) -> String {
    run_with_engine(folder, ("docker", docker), line, code)
}

#[track_caller]
pub(super) fn run_with_engine(folder: &TempDir, engine: (&str, &str), line: &str, code: i32) -> String {
    let output = command_with_engine(folder, engine, line).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{line}\n{text}");
    text
}

const WITHOUT_IMAGES: &str = "image) exit 1;;";

#[test]
fn images_share_a_base_and_programs_do_not_notice() {
    let folder = tempdir().unwrap();
    application(&folder, "one", "first");
    stack(&folder, "image: 'oci:one'");
    run(&folder, "unpack oci:one", 0);
    let alone = printed(&folder);
    // The base is not read again.
    fs::write(&application(&folder, "two", "second")[0], "damaged").unwrap();
    shell_command(&folder, "tar -cf two.tar -C two .");
    run(&folder, "unpack oci-archive:two.tar", 0);
    let number = |image: &PathBuf| image.join("files/bin/sh").metadata().unwrap().ino();
    let images = entries(&folder, "images/v2", "sha256-");
    assert_eq!((images.len(), number(&images[0])), (2, number(&images[1])));
    assert_eq!(printed(&folder), alone);
    assert!(alone[0].ends_with(" 1"), "{alone:?}");
    run(&folder, "unpack --remove image:one:1", 0);
    stack(&folder, "image: 'two:1'");
    assert_eq!(printed(&folder), [alone[0].replace("first", "second")]);
}

#[test]
fn cleaning_removes_what_no_name_leads_to() {
    let folder = tempdir().unwrap();
    for word in ["old", "newer"] {
        application(&folder, "app", word);
        run(&folder, "unpack oci:app", 0);
    }
    let listed = run(&folder, "unpack --list", 0);
    assert!(
        listed.contains("an image without a name") && listed.contains("image:docker.io/library/app:1"),
        "{listed}"
    );
    let counts = || ["images/v2", "images/v2/layers"].map(|inside| entries(&folder, inside, "sha256-").len());
    assert_eq!(counts(), [2, 3]);
    run(&folder, "unpack --clean", 0);
    assert_eq!(counts(), [1, 2]);
    stack(&folder, "image: 'app:1'");
    assert!(printed(&folder)[0].starts_with("newer"));
    // This is how a running command marks its images.
    let used = fs::File::open(&entries(&folder, "images/v2", "sha256-")[0]).unwrap();
    used.lock_shared().unwrap();
    assert!(run(&folder, "unpack --clean --all", 0).contains("a running command uses it"));
    used.unlock().unwrap();
    run(&folder, "unpack --clean --all", 0);
    assert_eq!((counts(), entries(&folder, "images/v2/names", "").len()), ([0, 0], 0));
}

#[test]
fn a_complete_cache_may_be_read_only() {
    let folder = tempdir().unwrap();
    application(&folder, "app", "word");
    application(&folder, "other", "another");
    run(&folder, "unpack oci:app", 0);
    shell_command(&folder, "chmod -R a-w cache; touch -d 2001-01-01 app/index.json");
    for image in ["oci:app", "app:1"] {
        stack(&folder, &format!("image: '{image}'"));
        run_with(&folder, WITHOUT_IMAGES, &format!("run compose.yaml --seeds 1 {UNJUDGED}"), 0);
    }
    run_with(&folder, WITHOUT_IMAGES, "unpack --list", 0);
    for line in ["unpack oci:other", "unpack --clean --all"] {
        assert!(run_with(&folder, WITHOUT_IMAGES, line, 2).contains("is read-only"));
    }
    shell_command(&folder, "chmod -R u+w cache");
}

/// Moves the images to where the first version of the cache had them.
fn make_outdated(folder: &TempDir) {
    shell_command(folder, "cd cache/images; mv v2/* .; rmdir v2");
}

#[test]
fn the_images_of_an_earlier_release_must_be_unpacked_again_and_plans_then_find_them() {
    let folder = tempdir().unwrap();
    application(&folder, "app", "word");
    run(&folder, "unpack oci:app", 0);
    let command = "command: [sh, -c, 'sleep 1; stormglass-assert always fine test 1 = 0; exec sleep 999']";
    stack(&folder, &format!("image: 'app:1', pull_policy: never, {command}"));
    run(&folder, "replay compose.yaml --seed 0 --shrink --save plan.toml", 1);
    let before = run(&folder, "replay plan.toml", 1);
    make_outdated(&folder);
    for line in ["replay plan.toml", "unpack plan.toml"] {
        let error = run_with(&folder, WITHOUT_IMAGES, line, 2);
        assert!(
            error.contains("images of an earlier release") && error.contains("`stormglass unpack"),
            "{error}"
        );
    }
    run(&folder, "unpack oci:app", 0);
    assert_eq!(run(&folder, "replay plan.toml", 1), before);
}

#[test]
fn a_wrong_image_that_an_earlier_release_has_cached_is_not_used() {
    let folder = tempdir().unwrap();
    application(&folder, "app", "wrong");
    run(&folder, "unpack oci:app", 0);
    make_outdated(&folder);
    application(&folder, "app", "right");
    let id = "grep -o 'sha256:[0-9a-f]*' app/index.json";
    // The name leads to the wrong image, and has the id of the right one.
    shell_command(&folder, &format!("printf %s $({id}) >> $(ls cache/images/names/docker.io* | head -n 1)"));
    stack(&folder, "image: 'app:1'");
    run_with(
        &folder,
        &format!("image) {id};;\nsave) tar -cf \"${{2#*=}}\" -C app .;;"),
        "unpack compose.yaml",
        0,
    );
    assert!(printed(&folder)[0].starts_with("right"));
}

#[test]
fn cleaning_removes_the_images_of_an_earlier_release() {
    let folder = tempdir().unwrap();
    application(&folder, "app", "word");
    run(&folder, "unpack oci:app", 0);
    make_outdated(&folder);
    assert!(
        run(&folder, "unpack --remove image:app:1", 2).contains("`stormglass unpack --clean` removes it")
    );
    write(&folder, "cache/images/notes.txt", "not of Stormglass");
    run(&folder, "unpack oci:app", 0);
    run(&folder, "unpack --remove image:app:1", 0);
    assert!(run(&folder, "unpack --list", 0).contains("MB  the image cache of an earlier release"));
    run(&folder, "unpack oci:app", 0);
    let used = fs::File::open(&entries(&folder, "images", "sha256-")[0]).unwrap();
    used.lock_shared().unwrap();
    assert!(run(&folder, "unpack --clean", 0).contains("a running command uses it"));
    used.unlock().unwrap();
    assert!(run(&folder, "unpack --clean", 0).contains("removed   the image cache of an earlier release"));
    let mut left = entries(&folder, "images", "");
    left.sort();
    assert_eq!(left, ["notes.txt", "v2"].map(|name| folder.path().join("cache/images").join(name)));
    let listed = run(&folder, "unpack --list", 0);
    assert!(listed.contains("app:1") && !listed.contains("earlier release"), "{listed}");
}

/// Starts `unpack`, and returns when Docker has written a part of the image.
fn stalled(folder: &TempDir) -> Child {
    let docker = "image) printf %064d 1;;\nsave) echo part > \"${2#*=}\"; echo > started; exec sleep 999;;";
    let child = command(folder, docker, "unpack compose.yaml")
        .process_group(0)
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    fs::File::open(folder.path().join("started")).unwrap().read_to_end(&mut Vec::new()).unwrap();
    child
}

#[test]
fn an_interrupted_unpack_leaves_nothing() {
    let folder = tempdir().unwrap();
    application(&folder, "other", "word");
    stack(&folder, "image: 'app:1'");
    shell_command(&folder, "mkfifo started");
    let unfinished = || entries(&folder, "images/v2", ".").len();
    // Ctrl-C reaches the whole group.
    for (signal, sign, end, left) in [
        ("INT", "-", (Some(130), None), 0),
        ("TERM", "", (None, Some(15)), 0),
        ("KILL", "-", (None, Some(9)), 1),
    ] {
        let mut child = stalled(&folder);
        run(&folder, "unpack oci:other", 0);
        assert_eq!(unfinished(), 1, "another process must leave it alone");
        shell_command(&folder, &format!("kill -{signal} {sign}{}", child.id()));
        let status = child.wait().unwrap();
        assert_eq!(((status.code(), status.signal()), unfinished()), (end, left), "{signal}");
    }
    run(&folder, "unpack oci:other", 0);
    assert_eq!(unfinished(), 0);
}

#[test]
fn concurrent_unpacks_share_their_base() {
    let folder = tempdir().unwrap();
    let names = ["a", "b", "c"];
    names.iter().for_each(|name| drop(application(&folder, name, name)));
    let start =
        |name| command(&folder, "", &format!("unpack oci:{name}")).stdout(Stdio::null()).spawn().unwrap();
    assert!(names.map(start).iter_mut().all(|child| child.wait().unwrap().success()));
    let names_of_shell = |image: &Path| image.join("files/bin/sh").metadata().unwrap().nlink();
    assert_eq!(
        Vec::from_iter(entries(&folder, "images/v2", "sha256-").iter().map(|it| names_of_shell(it))),
        [4; 3]
    );
}

#[test]
fn an_image_that_must_not_be_pulled_is_not() {
    let folder = tempdir().unwrap();
    stack(&folder, "image: 'app:1', pull_policy: never");
    assert!(run_with(&folder, WITHOUT_IMAGES, "run compose.yaml", 2).contains("forbids pulling"));
    assert!(!read(&folder, "asked").contains("pull"));
    application(&folder, "app", "word");
    run(&folder, "unpack oci:app", 0);
    run_with(&folder, WITHOUT_IMAGES, "unpack compose.yaml", 0);
}

#[test]
fn a_build_gets_its_network() {
    let folder = tempdir().unwrap();
    application(&folder, "app", "word");
    stack(&folder, "build: { context: app, network: none }");
    let docker = "image) grep -o 'sha256:[0-9a-f]*' app/index.json;;\nsave) tar -czf \"${2#*=}\" -C app .;;";
    run_with(&folder, docker, "unpack compose.yaml", 0);
    assert!(read(&folder, "asked").contains("--tag=shop-app --network=none "));
}

#[test]
fn a_short_name_finds_what_podman_has_saved() {
    let folder = tempdir().unwrap();
    layout(
        &folder.path().join("saved"),
        "localhost/app:latest",
        &json!({}),
        &[Layer::new().file("a", "").bytes()],
    );
    run(&folder, "unpack oci:saved:app", 0);
    for image in ["app", "localhost/app"] {
        stack(&folder, &format!("image: {image}"));
        assert!(run_with(&folder, WITHOUT_IMAGES, "unpack compose.yaml", 0).contains("cached"));
    }
}

#[test]
fn an_unreadable_mounted_folder_is_an_error() {
    let folder = tempdir().unwrap();
    application(&folder, "app", "word");
    shell_command(&folder, "mkdir -p outer/inner; chmod 0 outer/inner");
    let run = |from: &str, script: &str, code| {
        stack(
            &folder,
            &format!(
                "image: 'oci:app', volumes: ['./{from}:/mnt'], command: [sh, -c, '{script}; exec sleep 999']"
            ),
        );
        run_with(&folder, "", &format!("run compose.yaml --seeds 1 {UNJUDGED}"), code)
    };
    run("outer", "echo /mnt/*", 0);
    for (from, script) in
        [("outer/inner", "true"), ("outer", "echo /mnt/inner/*"), ("outer", "test -e /mnt/inner/a")]
    {
        assert!(run(from, script, 2).contains("your user may not read it"));
    }
    shell_command(&folder, "chmod 700 outer/inner");
}
