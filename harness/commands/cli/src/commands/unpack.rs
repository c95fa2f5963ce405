//! `unpack`: gets the packages and images whose programs scenarios run.

use std::io::{self, ErrorKind, Write};

use clap::Args;
use stormglass_files::program_tables::packages_in;
use stormglass_files::{Override, variables};
use stormglass_programs::cache;
use toml::{Table, Value};

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::output::{not_printed, print};
use crate::signals::while_unpacking;
use crate::{containers, plan_file};

/// Download packages and images into a cache, or list and clean that cache
///
/// This command installs nothing, and needs no root: the scripts of a package run in the simulation. The cache is $STORMGLASS_PACKAGES, or
/// stormglass/packages in $XDG_CACHE_HOME or ~/.cache. It may be read-only if it contains everything that a scenario needs.
///
/// An image comes from Docker, Podman or Buildah if one of them has it, and otherwise from its registry. `image:NAME` pulls an image again. `doctor`
/// lists the tools that packages and images need.
#[derive(Debug, Args)]
#[command(after_help = "
    # Download what a scenario needs.
    unpack etcd/storm
    # List the contents of the cache.
    unpack --list
    # Remove the earlier builds of images.
    unpack --clean
")]
pub(crate) struct Unpack {
    /// Name scenarios, folders, patterns ('etcd/bug-*'), saved plans, Compose files, packages (debian:etcd-server, conda:consul=1.7.3), or images
    /// (image:redis:7, oci:FOLDER, docker-archive:FILE)
    #[arg(required_unless_present_any = ["list", "clean"], value_name = "NAME")]
    names: Vec<String>,
    /// Change a value of the named scenarios, such as program.etcd.packages=["conda:etcd"]
    #[arg(long, value_name = "KEY=VALUE", help_heading = "Scenario options")]
    set: Vec<Override>,
    /// List the packages and images in the cache, with their sizes
    #[arg(long, conflicts_with_all = ["names", "set", "clean", "remove"], help_heading = "Cache options")]
    list: bool,
    /// Remove the images that no longer have a name, such as earlier builds, and the layers that no image uses
    #[arg(long, conflicts_with_all = ["names", "set", "remove"], help_heading = "Cache options")]
    clean: bool,
    /// With --clean, remove all packages and images that no running command uses
    #[arg(long, requires = "clean", conflicts_with_all = ["names", "list"], help_heading = "Cache options")]
    all: bool,
    /// Remove the named packages and images from the cache, instead of unpacking them
    #[arg(long, conflicts_with = "set", help_heading = "Cache options")]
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
