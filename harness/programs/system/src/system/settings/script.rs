//! The table `[script]`.

use stormglass_files::programs::{MayExit, Script};
use stormglass_plan::problem::Problem;

use super::given_files::HostFile;
use super::launch::Launch;
use super::template::Scope;
use super::written::Written;
use crate::system::software::lookup::PROJECT;

pub(super) fn launch(settings: &Script, scope: &Scope<'_>) -> Result<Launch, Problem> {
    let Script { command, packages, image, env, files, cores, limits, .. } = settings;
    let (may_exit, image) = (&MayExit::default(), image.as_deref());
    let written = Written {
        command,
        packages,
        env,
        files,
        may_exit,
        cores: *cores,
        limits,
        image,
        has_assertions: true,
        group: None,
    };
    let mut launch = Launch::new(&written, scope, "params.script")?;
    launch.has_assertions = !launch.is_test();
    if image.is_none() {
        PROJECT.clone_into(&mut launch.container.folder);
    }
    Ok(launch)
}

/// The command that takes the steps.
pub(crate) fn command() -> HostFile {
    HostFile {
        path: "/usr/bin/stormglass-script".to_owned(),
        bytes: stormglass_linux::asker(),
        permissions: 0o755,
    }
}
