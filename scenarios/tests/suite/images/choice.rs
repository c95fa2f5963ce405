//! Engines and archives can have several images, and only the one that was asked for is unpacked. Scripts take the place of the engines.

use std::fs;

use serde_json::{Value, json};
use tempfile::{TempDir, tempdir};

use super::building::{Layer, blob};
use super::cache::{run_with, run_with_engine, stack};
use super::{run, write};
use crate::installed::read;

/// An image in the folder `saved`.
struct Saved {
    /// The digests of its configuration and of its layer.
    id: String,
    layer: String,
    /// The descriptor of its manifest, without a platform.
    descriptor: Value,
}

impl Saved {
    fn new(folder: &TempDir, word: &str, architecture: &str) -> Saved {
        let layer = add(folder, "layer.v1.tar", &Layer::new().file("word", word).bytes());
        let config = json!({ "architecture": architecture, "os": "linux", "rootfs": { "diff_ids": [layer["digest"]] } });
        let config = add(folder, "config.v1+json", config.to_string().as_bytes());
        let manifest = json!({ "config": config, "layers": [layer] });
        let descriptor = add(folder, "manifest.v1+json", manifest.to_string().as_bytes());
        Saved { id: digest(&config), layer: digest(&layer), descriptor }
    }

    /// Its descriptor in an index.
    fn on(&self, architecture: &str, variant: &str) -> Value {
        let mut descriptor = self.descriptor.clone();
        descriptor["platform"] = json!({ "os": "linux", "architecture": architecture, "variant": variant });
        descriptor
    }

    /// Its entry in `manifest.json`.
    fn tagged(&self, name: &str) -> Value {
        let path = |digest: &str| format!("blobs/{}", digest.replace(':', "/"));
        json!({ "Config": path(&self.id), "RepoTags": [name], "Layers": [path(&self.layer)] })
    }

    #[track_caller]
    fn assert_in(&self, output: &str) {
        assert!(output.contains(&format!(": {}", &self.id[7..19])), "{}\n{output}", self.id);
    }
}

fn add(folder: &TempDir, kind: &str, bytes: &[u8]) -> Value {
    blob(&folder.path().join("saved"), &format!("application/vnd.oci.image.{kind}"), bytes)
}

fn digest(descriptor: &Value) -> String {
    descriptor["digest"].as_str().unwrap().to_owned()
}

fn index(folder: &TempDir, manifests: &[Value]) -> Value {
    add(folder, "index.v1+json", json!({ "manifests": manifests }).to_string().as_bytes())
}

fn named(mut descriptor: Value, name: &str) -> Value {
    descriptor["annotations"] = json!({ "io.containerd.image.name": name });
    descriptor
}

fn write_index(folder: &TempDir, manifests: &[Value]) {
    write(folder, "saved/index.json", &json!({ "manifests": manifests }).to_string());
}

fn write_list(folder: &TempDir, entries: &[Value]) {
    write(folder, "saved/manifest.json", &json!(entries).to_string());
}

/// An engine that knows every name by this id, and saves the whole folder `saved` for any request.
fn engine(id: &str) -> String {
    format!("image) echo {id};;\nsave) tar -cf \"${{2#*=}}\" -C saved .;;")
}

#[test]
fn a_name_without_a_tag_gets_the_image_that_docker_would_run() {
    for (service, line) in [
        ("image: shop", "unpack compose.yaml"),
        ("image: shop, build: .", "unpack compose.yaml"),
        ("image: shop", "unpack image:shop"),
    ] {
        let folder = tempdir().unwrap();
        let [old, new] = ["old", "new"].map(|word| Saved::new(&folder, word, "amd64"));
        write_list(&folder, &[old.tagged("shop:v1"), new.tagged("shop:latest")]);
        stack(&folder, service);
        new.assert_in(&run_with(&folder, &engine(&new.id), line, 0));
        assert!(read(&folder, "asked").ends_with(&format!("image.tar {}\n", new.id)));
    }
}

#[test]
fn another_image_than_the_requested_one_is_refused_and_not_cached() {
    let folder = tempdir().unwrap();
    let [old, new] = ["old", "new"].map(|word| Saved::new(&folder, word, "amd64"));
    write_list(&folder, &[old.tagged("shop:latest")]);
    stack(&folder, "image: shop");
    let error = run_with(&folder, &engine(&new.id), "unpack compose.yaml", 2);
    assert!(error.contains(&new.id) && error.contains(&old.id), "{error}");
    assert!(!run(&folder, "unpack --list", 0).contains("shop"));
}

#[test]
fn an_answer_that_is_no_id_is_refused() {
    let folder = tempdir().unwrap();
    write_list(&folder, &[Saved::new(&folder, "old", "amd64").tagged("shop:v1")]);
    stack(&folder, "image: shop, build: .");
    assert!(run_with(&folder, &engine("shop"), "unpack compose.yaml", 2).contains("\"shop\" as its id"));
}

/// In that store, `manifest.json` has only the image for the platform of the daemon.
#[test]
fn an_id_of_the_containerd_store_is_that_of_a_manifest_or_an_index() {
    let folder = tempdir().unwrap();
    let [single, usual] = ["single", "usual"].map(|word| Saved::new(&folder, word, "amd64"));
    let arm = Saved::new(&folder, "arm", "arm64");
    let both = index(&folder, &[arm.on("arm64", ""), usual.on("amd64", "")]);
    write_index(&folder, &[single.descriptor.clone(), both.clone()]);
    write_list(&folder, &[single.tagged("shop:v1"), arm.tagged("shop:latest")]);
    stack(&folder, "image: shop");
    for (target, image) in [(&both, &usual), (&single.descriptor, &single)] {
        let docker = engine(&digest(target));
        image.assert_in(&run_with(&folder, &docker, "unpack compose.yaml", 0));
        assert!(run_with(&folder, &docker, "unpack compose.yaml", 0).starts_with("cached"));
    }
}

#[test]
fn an_image_of_podman_is_known_by_its_id_or_else_by_its_layers() {
    let folder = tempdir().unwrap();
    let [old, new] = ["old", "new"].map(|word| Saved::new(&folder, word, "amd64"));
    write_list(&folder, &[new.tagged("localhost/shop:latest")]);
    stack(&folder, "image: shop");
    let unpack = |id: &str, layer: &str, code| {
        let podman = engine(&format!("$(case $3 in *Layers*) echo '[{layer}]';; *) echo {id};; esac)"));
        run_with_engine(&folder, ("podman", &podman), "unpack compose.yaml", code)
    };
    assert!(unpack(&"1".repeat(64), &old.layer, 2).contains("has saved"));
    new.assert_in(&unpack(&new.id[7..], "", 0));
    write_list(&folder, &[old.tagged("localhost/shop:latest")]);
    old.assert_in(&unpack(&"1".repeat(64), &old.layer, 0));
}

#[test]
fn the_image_for_every_processor_of_x86_64_is_chosen() {
    let folder = tempdir().unwrap();
    let [usual, newer] = ["usual", "newer"].map(|word| Saved::new(&folder, word, "amd64"));
    let arm = Saved::new(&folder, "arm", "arm64");
    for (number, platforms) in [
        [newer.on("amd64", "v3"), usual.on("amd64", "")],
        [usual.on("amd64", "v1"), newer.on("amd64", "v2")],
        [arm.descriptor.clone(), usual.descriptor.clone()],
    ]
    .into_iter()
    .enumerate()
    {
        write_index(&folder, &[named(index(&folder, &platforms), &format!("nested:{number}"))]);
        usual.assert_in(&run(&folder, &format!("unpack oci:saved:nested:{number}"), 0));
        write_index(&folder, &platforms.map(|it| named(it, &format!("flat:{number}"))));
        usual.assert_in(&run(&folder, &format!("unpack oci:saved:flat:{number}"), 0));
        stack(&folder, &format!("image: 'flat:{number}'"));
        usual.assert_in(&run_with(&folder, "image) exit 1;;", "unpack compose.yaml", 0));
    }
    write_index(&folder, &[arm.descriptor]);
    assert!(run(&folder, "unpack oci:saved", 2).contains("\"arm64\""));
}

#[test]
fn an_archive_from_another_platform_gives_its_image_for_x86_64() {
    let folder = tempdir().unwrap();
    let (usual, arm) = (Saved::new(&folder, "usual", "amd64"), Saved::new(&folder, "arm", "arm64"));
    write_index(&folder, &[named(index(&folder, &[arm.on("arm64", ""), usual.on("amd64", "")]), "shop:1")]);
    write_list(&folder, &[arm.tagged("shop:1")]);
    usual.assert_in(&run(&folder, "unpack docker-archive:saved", 0));
}

#[test]
fn the_short_name_of_an_image_of_podman_does_not_replace_another_image() {
    let folder = tempdir().unwrap();
    let [public, local] = ["public", "local"].map(|word| Saved::new(&folder, word, "amd64"));
    write_list(&folder, &[public.tagged("shop:1"), local.tagged("localhost/shop:1")]);
    stack(&folder, "image: 'shop:1'");
    for line in ["unpack docker-archive:saved", "unpack docker-archive:saved:shop:1"] {
        run(&folder, line, 0);
        public.assert_in(&run_with(&folder, "image) exit 1;;", "unpack compose.yaml", 0));
    }
}

#[test]
fn a_scenario_must_choose_among_the_images_of_an_archive() {
    let folder = tempdir().unwrap();
    let [old, new] = ["old", "new"].map(|word| Saved::new(&folder, word, "amd64"));
    write_list(&folder, &[old.tagged("shop:v1"), new.tagged("shop:latest")]);
    stack(&folder, "image: 'docker-archive:saved'");
    let error = run(&folder, "run compose.yaml --seeds 1", 2);
    assert!(error.contains("add `:` and one of shop:v1, shop:latest"), "{error}");
}

#[test]
fn a_digest_in_a_name_that_the_archive_does_not_confirm_gets_a_remark() {
    let folder = tempdir().unwrap();
    let [old, new] = ["old", "new"].map(|word| Saved::new(&folder, word, "amd64"));
    for (pinned, is_confirmed) in [(&new, true), (&old, false)] {
        let name = format!("shop@{}", digest(&pinned.descriptor));
        write_index(&folder, &[named(new.descriptor.clone(), &name)]);
        let output = run(&folder, &format!("unpack oci:saved:{name}"), 0);
        assert_eq!(!output.contains("does not confirm"), is_confirmed, "{output}");
    }
}

#[test]
fn a_changed_folder_without_an_index_is_read_again() {
    let folder = tempdir().unwrap();
    for name in ["old", "newer"] {
        let image = Saved::new(&folder, name, "amd64");
        write_list(&folder, &[image.tagged(name)]);
        image.assert_in(&run(&folder, "unpack docker-archive:saved", 0));
    }
    fs::remove_dir_all(folder.path().join("saved")).unwrap();
    run(&folder, "unpack docker-archive:saved", 2);
}
