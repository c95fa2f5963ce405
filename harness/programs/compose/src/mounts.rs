//! The volumes, secrets and configs of services, and which of them several nodes share.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use stormglass_files::variables::dotenv::NULL_DEVICE;
use stormglass_files::variables::{Form, Reference};
use toml::Table;

use crate::forms::in_container;
use crate::keys::{self, Notes};
use crate::node::{Node, Result, portable};
use crate::project::Project;
use crate::service::set;
use crate::tmpfs::{Options, mode};
use crate::variables::verbatim;

/// With these, a run would depend on the computer.
const TIME_ZONES: [&str; 2] = ["/etc/localtime", "/etc/timezone"];

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Origin {
    /// Each container has its own, unless another one has `volumes_from`. It has the service and the path.
    Anonymous(String),
    Named(String),
    Real(PathBuf),
    Memory,
}

#[derive(Clone)]
pub(crate) struct Mount {
    pub(crate) origin: Origin,
    pub(crate) is_read_only: bool,
    is_empty: bool,
    /// Only if it is in memory.
    memory: Option<Options>,
}

impl Mount {
    fn new(origin: Origin, memory: Option<Options>) -> Mount {
        let is_read_only = memory.as_ref().is_some_and(|it| it.is_read_only);
        Mount { origin, is_read_only, is_empty: false, memory }
    }
}

/// By their paths in the container.
pub(crate) type Mounts = BTreeMap<String, Mount>;

/// The `volumes` and `tmpfs` of a service.
pub(crate) fn of_service(name: &str, service: &Node, project: &Project, notes: &mut Notes) -> Result<Mounts> {
    let mut mounts = Mounts::new();
    for (target, volume) in service.entries_of("volumes")? {
        keys::check(volume, &keys::MOUNT, "volumes.", notes)?;
        volume
            .get("volume")
            .map_or(Ok(()), |it| keys::check(it, &keys::OF_VOLUME, "volumes.volume.", notes))?;
        volume.get("bind").map_or(Ok(()), |it| keys::check(it, &keys::OF_BIND, "volumes.bind.", notes))?;
        let mut mount = match (volume.text_of("type")?.unwrap_or_default(), volume.get("source")) {
            ("tmpfs", _) => Mount::new(Origin::Memory, Some(Options::of_mount(volume, notes)?)),
            ("volume", None) => Mount::new(Origin::Anonymous(format!("{name}:{}", target.name())), None),
            ("volume", Some(source)) => named(source, project, notes)?,
            ("bind", Some(_)) if TIME_ZONES.contains(&target.name()) => {
                notes.add_idle(format!("the volume at {}", target.name()));
                continue;
            }
            ("bind", Some(source)) if source.name().ends_with("docker.sock") => {
                return Err(keys::refusal(source, "the socket of a Docker engine"));
            }
            ("bind", Some(source)) => real(source, volume, notes)?,
            _ => return Err(volume.error("this must have the `type` volume, tmpfs, or bind with a `source`")),
        };
        mount.is_empty = volume.get("volume").map_or(Ok(false), |it| it.flag_of("nocopy"))?;
        mount.is_read_only |= volume.flag_of("read_only")?;
        mounts.insert(target.name().to_owned(), mount);
    }
    for item in service.items_of("tmpfs")? {
        let (path, options) = item.text()?.split_once(':').unwrap_or((item.name(), ""));
        let options = Options::of_text(item, options, notes)?;
        mounts.insert(in_container("/", path), Mount::new(Origin::Memory, Some(options)));
    }
    Ok(mounts)
}

fn real(source: &Node, volume: &Node, notes: &mut Notes) -> Result<Mount> {
    let path = source.path()?;
    let is_of_system =
        ["/proc", "/sys", "/dev"].iter().any(|own| path.starts_with(own)) || path.parent().is_none();
    if is_of_system && path != Path::new(NULL_DEVICE) {
        return Err(keys::refusal(source, "mounting the processes, devices or root of the computer"));
    }
    match (
        path.exists(),
        volume.get("bind").and_then(|it| it.get("create_host_path")).map(Node::flag).transpose()?,
    ) {
        (true, _) => {}
        (false, Some(false)) => return Err(source.error(format!("`{}` does not exist", portable(&path)))),
        (false, _) => {
            notes.add(format!(
                "{} does not exist, so it is an empty folder that belongs to root",
                portable(&path)
            ));
        }
    }
    Ok(Mount::new(Origin::Real(path), None))
}

fn named(source: &Node, project: &Project, notes: &mut Notes) -> Result<Mount> {
    let volume = project.declared("volumes", source)?;
    keys::check(volume, &keys::VOLUME, "volumes.", notes)?;
    let name = volume.text_of("name")?.unwrap_or(source.name()).to_owned();
    match volume.get("driver_opts") {
        Some(options) if options.text_of("type")? == Some("tmpfs") => {
            return Ok(Mount::new(Origin::Named(name), Some(Options::of_driver(options, notes)?)));
        }
        Some(options)
            if options.text_of("o")?.is_some_and(|it| it.contains("bind"))
                && let Some(device) = options.get("device") =>
        {
            return real(device, volume, notes);
        }
        Some(_) => notes.add_idle("volumes.driver_opts".to_owned()),
        None => {}
    }
    Ok(Mount::new(Origin::Named(name), None))
}

/// Whether other users may not read a real file.
fn is_private(path: &Path) -> bool {
    #[cfg(unix)]
    let mode = std::os::unix::fs::MetadataExt::mode;
    #[cfg(not(unix))]
    let mode = |_: &std::fs::Metadata| 0o644;
    path.metadata().is_ok_and(|about| mode(&about) & 0o044 == 0)
}

/// Adds the secrets and configs that are files to `mounts`, and returns the others as the table `files`.
pub(crate) fn add_granted(
    service: &Node,
    project: &Project,
    mounts: &mut Mounts,
    notes: &mut Notes,
) -> Result<Table> {
    let mut files = Table::new();
    for section in ["secrets", "configs"] {
        for (target, grant) in service.entries_of(section)? {
            keys::check(grant, &keys::GRANT, &format!("{section}."), notes)?;
            let declared = project.declared(section, grant.get("source").unwrap_or(grant))?;
            keys::check(declared, &keys::GRANTED, &format!("{section}."), notes)?;
            let text = match (
                declared.get("file"),
                declared.get("environment"),
                verbatim(declared, "content")?,
            ) {
                (Some(file), ..) => {
                    let path = Some(file.path()?)
                        .filter(|it| it.exists())
                        .ok_or_else(|| file.error("there is no such file"))?;
                    if is_private(&path) {
                        notes.add(format!("only the owner of {} may read it; here the user of each container may, but in Docker only root and the user with that number", portable(&path)));
                    }
                    let mount = Mount { is_read_only: true, ..Mount::new(Origin::Real(path), None) };
                    mounts.insert(target.name().to_owned(), mount);
                    grant
                        .get("mode")
                        .into_iter()
                        .for_each(|_| notes.add_idle(format!("{section}.mode of a file")));
                    continue;
                }
                (_, Some(name), _) => {
                    let variables = name.file.variables.as_ref().unwrap_or(&project.variables);
                    let value =
                        variables.get(name.text()?).ok_or_else(|| name.error("this variable is not set"))?;
                    let sources = &variables.sources;
                    project.size.add(0, value.len(), grant)?;
                    match section {
                        "secrets" => Reference::to_secret(name.name(), value, sources).into(),
                        _ => Reference::to(name.name(), value, sources, Form::Verbatim).into(),
                    }
                }
                (.., Some(content)) => {
                    project.size.add(0, declared.text_of("content")?.map_or(0, str::len), grant)?;
                    content
                }
                _ => return Err(keys::refusal(grant, &format!("external {section}"))),
            };
            files.insert(target.name().to_owned(), file(text, grant.get("mode").map_or(Ok(0o444), mode)?));
        }
    }
    Ok(files)
}

/// An entry of `files`.
fn file(text: toml::Value, mode: u32) -> toml::Value {
    let entries = [("text", text), ("placeholders", false.into()), ("mode", mode.into())];
    Table::from_iter(entries.map(|(key, value)| (key.to_owned(), value))).into()
}

/// The real files of the secrets of a project.
pub(crate) fn secret_files(project: &Project) -> Vec<String> {
    let secrets = project.root.entries_of("secrets").unwrap_or_default();
    secrets.iter().filter_map(|(_, secret)| Some(portable(&secret.get("file")?.path().ok()?))).collect()
}

/// How often each origin is mounted, and whether one of those can change it.
#[derive(Default)]
pub(crate) struct Users(BTreeMap<Origin, (u32, bool)>);

impl Users {
    pub(crate) fn add(&mut self, mounts: &Mounts, replicas: u32) {
        for mount in mounts.values() {
            let (count, is_written) = self.0.entry(mount.origin.clone()).or_default();
            *count += if let Origin::Anonymous(_) = mount.origin { 1 } else { replicas };
            *is_written |= !mount.is_read_only;
        }
    }

    /// The entry of `volumes` for a mount.
    pub(crate) fn table(&self, mount: &Mount, notes: &mut Notes) -> Table {
        let (count, is_written) = self.0.get(&mount.origin).copied().unwrap_or_default();
        let (from, shared) = match &mount.origin {
            Origin::Anonymous(name) | Origin::Named(name) => (None, (count > 1).then(|| name.clone())),
            Origin::Real(path) => {
                let is_around = |other: &&Origin| matches!(other, Origin::Real(outer) if outer != path && path.starts_with(outer));
                if let Some(Origin::Real(outer)) = self.0.keys().find(is_around).filter(|_| !path.exists()) {
                    notes.add(format!(
                        "what is written to {} does not show in the mounts of {}",
                        portable(path),
                        portable(outer)
                    ));
                }
                (
                    path.exists().then(|| portable(path)),
                    (count > 1 && is_written && (path.is_dir() || !path.exists())).then(|| portable(path)),
                )
            }
            Origin::Memory => (None, None),
        };
        let is_empty = from.is_none()
            && mount.memory.is_none()
            && (mount.is_empty || matches!(mount.origin, Origin::Real(_)));
        let mut table = Table::new();
        // Docker creates the folder, unless the image or the machine has it.
        set(&mut table, "owner", from.is_none().then(|| vec![0, 0]));
        set(&mut table, "from", from);
        set(&mut table, "shared", shared);
        set(&mut table, "empty", is_empty.then_some(true));
        set(&mut table, "read-only", mount.is_read_only.then_some(true));
        mount.memory.iter().for_each(|options| options.add_to(&mut table));
        table
    }
}
