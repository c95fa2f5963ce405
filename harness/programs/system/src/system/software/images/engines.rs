//! The programs that keep, build and pull images. They use the user's own logins, mirrors and proxies.

use std::io;
use std::path::Path;
use std::process::Command;

use stormglass_files::programs::Build;

use super::archive::{Archive, Manifest};
use super::{Config, digits_of};
use crate::system::software::cache::Work;
use crate::system::software::packages::tools;

/// In the order in which they are asked.
const ENGINES: [Engine; 3] = [Engine("docker"), Engine("podman"), Engine("buildah")];
const PLATFORM: &str = "--platform=linux/amd64";

/// A program with a store of images.
#[derive(Clone, Copy)]
pub(super) struct Engine(pub(super) &'static str);

impl Engine {
    /// The first one that works. Docker's client alone does not.
    pub(super) fn first() -> Option<Engine> {
        ENGINES.into_iter().find(|engine| engine.run(&["info"]).is_ok())
    }

    /// The first one that has an image, with its id for it.
    pub(super) fn with(name: &str) -> Option<(Engine, String)> {
        ENGINES.into_iter().find_map(|engine| Some((engine, engine.id_of(name).ok()?)))
    }

    /// The id of the image that a name means now, as `sha256:…`.
    pub(super) fn id_of(self, name: &str) -> io::Result<String> {
        let answer = self.inspect(name, ".Id", ".FromImageID")?;
        let id = format!("sha256:{}", answer.trim().trim_start_matches("sha256:"));
        match digits_of(&id) {
            Some(_) => Ok(id),
            None => Err(io::Error::other(format!(
                "`{}` gives {:?} as its id; expected a digest of SHA-256",
                self.0,
                answer.trim()
            ))),
        }
    }

    /// Saves an image into an archive. A name would not do: without a tag, it means all its tags, and it can change meanwhile.
    pub(super) fn save(self, id: &str, file: &Path) -> io::Result<()> {
        let (file, id) = (file.display(), self.own_form(id));
        match self.0 {
            "buildah" => self.run(&["push", "--quiet", id, &format!("docker-archive:{file}")]),
            _ => self.run(&["save", &format!("--output={file}"), id]),
        }
        .map(drop)
    }

    /// The image with this id in the archive that [`Engine::save`] has written.
    ///
    /// An id is the digest of a configuration, or in Docker's containerd store that of a manifest or an index. Podman and Buildah compute
    /// another id for an image that they have pulled in chunks, so such an image must be the only one, and have the same layers.
    pub(super) fn saved(self, id: &str, archive: &Archive) -> io::Result<Manifest> {
        if let Some(manifest) = archive.with_digest(id)? {
            return Ok(manifest);
        }
        let mut manifests = archive.manifests()?;
        let configs = manifests.iter().map(|it| archive.configuration(it)).collect::<io::Result<Vec<_>>>()?;
        if let [(config, _)] = &configs[..]
            && self.0 != "docker"
            && serde_json::from_slice::<Config>(config)?.layers() == self.layers_of(id)?
        {
            return Ok(manifests.remove(0));
        }
        let found = Vec::from_iter(configs.into_iter().map(|(_, digest)| digest)).join(", ");
        Err(io::Error::other(format!(
            "`{}` was asked for the image {id}, but has saved {}; save the image yourself, and name it as `docker-archive:FILE`",
            self.0,
            if found.is_empty() { "none for Linux on x86-64" } else { &found }
        )))
    }

    pub(super) fn pull(self, reference: &str) -> io::Result<()> {
        let plain = (self.0 != "docker" && is_on_this_computer(reference)).then_some("--tls-verify=false");
        self.run(&[&["pull", "--quiet", PLATFORM], plain.as_slice(), &[reference]].concat()).map(drop)
    }

    /// `work` gets the Dockerfile, if the scenario has its text.
    pub(super) fn build(self, name: &str, build: &Build, work: &Work) -> io::Result<()> {
        let mut command = Command::new(self.0);
        command.args(["build", PLATFORM, &format!("--tag={name}")]);
        // Only Docker's format has health checks, and only with layers is a second build quick.
        command.args(if self.0 == "docker" { &[][..] } else { &["--format=docker", "--layers"] });
        // The cache may be read-only, and still have the result.
        let elsewhere = Work::inside(&std::env::temp_dir());
        if let Some(text) = &build.text {
            let file = work.path().or_else(|_| elsewhere.path())?.join("Dockerfile");
            std::fs::write(&file, text)?;
            command.arg("--file").arg(file);
        }
        command.args(build.network.iter().map(|network| format!("--network={network}")));
        command.args(build.file.iter().map(|file| format!("--file={file}")));
        command.args(build.target.iter().map(|target| format!("--target={target}")));
        command.args(build.args.iter().map(|(name, value)| format!("--build-arg={name}={value}")));
        tools::run(command.arg("--").arg(&build.context), "").map(drop)
    }

    /// The digests of the layers of an image, without compression.
    fn layers_of(self, id: &str) -> io::Result<Vec<String>> {
        let list = self.inspect(self.own_form(id), ".RootFS.Layers", ".OCIv1.RootFS.DiffIDs")?;
        Ok(list.trim().trim_matches(['[', ']']).split_whitespace().map(str::to_owned).collect())
    }

    fn inspect(self, image: &str, field: &str, field_of_buildah: &str) -> io::Result<String> {
        match self.0 {
            "buildah" => {
                self.run(&["inspect", "--type=image", &format!("--format={{{{{field_of_buildah}}}}}"), image])
            }
            _ => self.run(&["image", "inspect", &format!("--format={{{{{field}}}}}"), image]),
        }
    }

    /// An id as this engine prints it.
    fn own_form(self, id: &str) -> &str {
        if self.0 == "docker" { id } else { id.trim_start_matches("sha256:") }
    }

    fn run(self, arguments: &[&str]) -> io::Result<String> {
        tools::run(Command::new(self.0).args(arguments), "")
    }
}

/// Copies an image from its registry into an archive.
pub(super) fn download(reference: &str, file: &Path) -> io::Result<()> {
    let mut command = Command::new("skopeo");
    let own = std::env::home_dir().unwrap_or_default().join(".config/containers/policy.json");
    // Without any policy on signatures, Skopeo would refuse all images, where Docker accepts them.
    command.args(
        (!own.exists() && !Path::new("/etc/containers/policy.json").exists()).then_some("--insecure-policy"),
    );
    command.args(["--override-os=linux", "--override-arch=amd64", "copy", "--quiet"]);
    command.args(is_on_this_computer(reference).then_some("--src-tls-verify=false"));
    // This format keeps the configuration as it is, with its health check.
    command.arg(format!("docker://{reference}")).arg(format!("docker-archive:{}", file.display()));
    tools::run(
        &mut command,
        "install it, Docker or Podman, or name an archive of `docker save` as `docker-archive:FILE`",
    )
    .map(drop)
}

/// As in Docker, such a registry needs no TLS.
fn is_on_this_computer(reference: &str) -> bool {
    let host = reference.split([':', '/']).next().unwrap_or_default();
    host == "localhost" || host.parse().is_ok_and(|ip: std::net::Ipv4Addr| ip.is_loopback())
}
