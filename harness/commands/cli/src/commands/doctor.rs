//! `doctor`: whether this computer can run unmodified programs as nodes, and get their images and packages.

use std::env;
use std::io::Write;

use clap::Args;
use stormglass_programs::cache;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::output::print;

/// People run `doctor` on their own computer, and then the same scenarios in the container of their CI.
const CONTAINERS: &str = "A container must allow ptrace and personality(ADDR_NO_RANDOMIZE). With Docker and Podman, that requires\n\
                          `--security-opt seccomp=unconfined`. It needs neither root nor `--privileged`.";

/// Check what this computer needs to run unmodified programs and images
///
/// For each missing requirement, this command prints the remedy. The exit code is 1 if programs cannot run. Tools that only some scenarios need do not
/// change it.
#[derive(Debug, Args)]
#[command(after_help = "
    # Check this computer, or the container of a CI job.
    doctor
")]
pub(crate) struct Doctor {}

impl Doctor {
    pub(crate) fn execute(&self, _: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        let requirements = stormglass_programs::requirements();
        print(out, "All programs need:")?;
        for requirement in &requirements {
            let name = requirement.name;
            match &requirement.missing {
                None => print(out, &format!("ok       {name}"))?,
                Some((error, remedy)) => print(out, &format!("MISSING  {name}: {error}\n         {remedy}"))?,
            }
        }
        #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
        match stormglass_programs::visit::obstacle() {
            None => print(out, "ok       fast system calls, without a switch of processes")?,
            Some(why) => {
                print(out, &format!("slow     every system call uses ptrace, with the same results: {why}"))?;
            }
        }
        if cfg!(all(target_os = "linux", target_arch = "x86_64")) {
            print(out, "\nImages and packages need the following, depending on where they come from:")?;
            for (purpose, state) in tools() {
                match state {
                    Ok(found) => print(out, &format!("ok       {purpose}: {found}"))?,
                    Err(remedy) => print(out, &format!("absent   {purpose}: {remedy}"))?,
                }
            }
        }
        print(out, &format!("\n{CONTAINERS}"))?;
        if requirements.iter().any(|requirement| requirement.missing.is_some()) {
            print(out, "This computer cannot run programs. All other systems work.")?;
            return Ok(ExitStatus::Violated);
        }
        print(out, "This computer can run programs.")?;
        Ok(ExitStatus::Ok)
    }
}

/// Each purpose with what serves it, or with the remedy.
fn tools() -> [(&'static str, Result<String, String>); 8] {
    let folder = cache::writable_folder().map(|it| it.display().to_string()).map_err(|it| it.to_string());
    let engine = cache::image_engine().map(str::to_owned);
    let without_engine = "install Docker, Podman or Buildah; `docker info` or its equivalent must succeed";
    let puller =
        engine.clone().map_or_else(|| in_path(&["skopeo"], "install it, Docker, Podman or Buildah"), Ok);
    [
        ("a writable cache", folder),
        ("building images, and using local ones", engine.ok_or_else(|| without_engine.to_owned())),
        ("pulling images", puller),
        ("archives of images, plain or with gzip or zstd", Ok("built in".to_owned())),
        ("archives with xz", in_path(&["xz"], "install it, or decompress the archive elsewhere")),
        ("archives with bzip2", in_path(&["bzip2"], "install it, or decompress the archive elsewhere")),
        ("packages of Debian", in_path(&["apt-get", "dpkg-deb"], "use Debian or Ubuntu, or an image")),
        ("packages of conda-forge", in_path(&["micromamba"], "install it (https://mamba.readthedocs.io)")),
    ]
}

fn in_path(programs: &[&str], remedy: &str) -> Result<String, String> {
    let path = env::var_os("PATH").unwrap_or_default();
    match programs.iter().find(|name| !env::split_paths(&path).any(|folder| folder.join(name).is_file())) {
        Some(name) => Err(format!("`{name}` is not in PATH; {remedy}")),
        None => Ok(programs.join(", ")),
    }
}
