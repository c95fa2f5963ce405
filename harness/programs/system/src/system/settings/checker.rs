//! The table `[params.checker]`.

use stormglass_files::programs::{Checker, MayExit};
use stormglass_plan::problem::Problem;

use super::launch::Launch;
use super::template::Scope;
use super::written::Written;

pub(crate) fn launch(settings: &Checker, scope: &Scope<'_>) -> Result<Launch, Problem> {
    let Checker { command, packages, image, env, files, limits, .. } = settings;
    let (may_exit, image) = (&MayExit::default(), image.as_deref());
    let written = Written {
        command,
        packages,
        env,
        files,
        may_exit,
        cores: 2,
        limits,
        image,
        has_assertions: false,
        group: None,
    };
    Launch::new(&written, scope, "params.checker")
}
