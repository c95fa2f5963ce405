//! `unpack`: gets the packages and images whose programs scenarios run.

use std::io::{self, ErrorKind, Write};

use clap::Args;
use stormglass_files::Override;
use stormglass_files::internal::{packages_in, variables};
use stormglass_programs::internal::cache;
use toml::{Table, Value};

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::output::{not_printed, print};
use crate::signals::while_unpacking;
use crate::{containers, plan_file};

/// Download the packages and images that scenarios name, and unpack them into a cache without installing anything
///
/// The cache is $STORMGLASS_PACKAGES, or stormglass/packages in $XDG_CACHE_HOME or ~/.cache. Packages of Debian need apt-get, and those of
/// conda-forge need micromamba. No root is needed: the scripts of a package run in the simulation, and change nothing real. Images come from Docker, Podman or Buildah if one
/// has them, and else from their registry, which needs one of these or Skopeo. `image:NAME` pulls an image again.
/// A cache that has all that a scenario needs may be read-only.
#[derive(Debug, Args)]
pub(crate) struct Unpack {
    /// Scenarios, folders, patterns ('etcd/bug-*'), saved plans, Compose files, packages (debian:etcd-server, conda:consul=1.7.3), or images (image:redis:7, oci:FOLDER, docker-archive:FILE)
    #[arg(required_unless_present_any = ["list", "clean"], value_name = "NAME")]
    names: Vec<String>,
    /// Change a value of the named scenarios: program.etcd.packages=["conda:etcd"]
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<Override>,
    /// List the packages and images in the cache, with their sizes
    #[arg(long, conflicts_with_all = ["names", "set", "clean", "remove"])]
    list: bool,
    /// Remove from the cache what no name leads to any more, such as the earlier builds of an image
    #[arg(long, conflicts_with_all = ["names", "set", "remove"])]
    clean: bool,
    /// With --clean: remove all packages and images that no running command uses
    #[arg(long, requires = "clean", conflicts_with_all = ["names", "list"])]
    all: bool,
    /// Remove the named packages and images from the cache, instead of unpacking them
    #[arg(long, conflicts_with = "set")]
    remove: bool,
}

impl Unpack {
    pub(crate) fn execute(&self, app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let tidied = while_unpacking(|| match self {
            Unpack { list: true, .. } => Some(cache::list(out)),
            Unpack { clean: true, .. } => Some(cache::clean(self.all, out)),
            Unpack { remove: true, .. } => Some(cache::remove(&self.names, out)),
            _ => None,
        });
        if let Some(result) = tidied {
            return result.map(|()| ExitStatus::Ok).map_err(|error| failed(&error));
        }
        let (mut packages, mut words, mut images) = (Vec::new(), Vec::new(), 0);
        for name in &self.names {
            if let Some(source) = plan_file::open(name)? {
                source.plan_head(&app.registry.names())?;
                let mut plan: Table =
                    source.text.parse().map_err(|error| UsageError::new(format!("{name}: {error}")))?;
                if let Some(params) = plan.get_mut("params").and_then(Value::as_table_mut) {
                    variables::resolve(params)
                        .map_err(|problem| UsageError::new(format!("{name}: {problem}")))?;
                    packages.extend(packages_in(params));
                    images += containers::unpack_images(params, out)?;
                }
            } else if ["image:", "oci:", "oci-archive:", "docker-archive:"]
                .iter()
                .any(|prefix| name.starts_with(prefix))
            {
                let name = name.strip_prefix("image:").unwrap_or(name);
                while_unpacking(|| stormglass_programs::unpack_image(name, None, true, out))
                    .map_err(|error| failed(&error))?;
                images += 1;
            } else if name.split('/').next().is_some_and(|start| start.contains(':')) {
                packages.push(name.clone());
            } else {
                words.push(name.clone());
            }
        }
        if words.is_empty() && !self.set.is_empty() {
            return Err(UsageError::new("--set changes only scenarios, and none is named; remove it"));
        }
        for name in if words.is_empty() { words } else { app.scenarios(&words)? } {
            let loaded = app.library.load(&name, &app.registry)?.overridden(&self.set, &app.registry)?;
            packages.extend(packages_in(&loaded.scenario.params));
            images += containers::unpack_images(&loaded.scenario.params, out)?;
        }
        packages.sort();
        packages.dedup();
        if packages.is_empty() {
            if images == 0 {
                print(out, "There is nothing to unpack: no `packages` are named.")?;
            }
            return Ok(ExitStatus::Ok);
        }
        while_unpacking(|| stormglass_programs::unpack(&packages, out)).map_err(|error| failed(&error))?;
        Ok(ExitStatus::Ok)
    }
}

fn failed(error: &io::Error) -> UsageError {
    match error.kind() {
        ErrorKind::BrokenPipe => not_printed(error),
        _ => UsageError::new(error.to_string()),
    }
}
