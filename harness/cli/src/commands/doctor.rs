//! `doctor`: whether this computer can run unmodified programs as nodes.

use std::io::Write;

use clap::Args;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::output::print;

/// People run `doctor` on their own computer, and then the same scenarios in the container of their CI.
const CONTAINERS: &str = "A container must allow ptrace and personality(ADDR_NO_RANDOMIZE). With Docker and Podman, that takes\n\
                          `--security-opt seccomp=unconfined`. It needs neither root nor `--privileged`.";

/// Test whether this computer can run unmodified programs as nodes, and say what to change if it cannot
#[derive(Debug, Args)]
pub(crate) struct Doctor {}

impl Doctor {
    pub(crate) fn execute(&self, _: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let requirements = stormglass_programs::requirements();
        for requirement in &requirements {
            let name = requirement.name;
            match &requirement.missing {
                None => print(out, &format!("ok       {name}"))?,
                Some((error, cure)) => print(out, &format!("MISSING  {name}: {error}\n         {cure}"))?,
            }
        }
        if requirements.iter().any(|requirement| requirement.missing.is_some()) {
            print(out, "\nThis computer cannot run programs. All other systems work.")?;
            print(out, CONTAINERS)?;
            return Ok(ExitStatus::Violated);
        }
        print(out, &format!("\n{CONTAINERS}\nThis computer can run programs."))?;
        Ok(ExitStatus::Ok)
    }
}
