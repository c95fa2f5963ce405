//! Gets packages of conda-forge.

use std::path::Path;
use std::process::Command;
use std::{fs, io};

use super::{FILES, tools};

const CURE: &str =
    "install it (https://mamba.readthedocs.io), or install the programs yourself and write `packages = []`";

/// Unpacks a package into `folder`, and returns the lines with the versions. Calls with the same `work` share their downloads.
pub(super) fn unpack(request: &str, folder: &Path, work: &Path) -> io::Result<Vec<String>> {
    let prefix = folder.join(FILES).join("usr/local");
    let mut command = Command::new("micromamba");
    command.args(["create", "--quiet", "--yes", "--override-channels", "-c", "conda-forge"]);
    command.args(["--skip-run-link-scripts", "--no-pyc", "--always-copy", "--relocate-prefix", "/usr/local"]);
    command.arg("--prefix").arg(&prefix).arg(request).current_dir(work);
    // The user's mirrors and proxies apply, but micromamba also writes into the home folder.
    if let Some(home) = std::env::home_dir() {
        for name in [".condarc", ".mambarc"].into_iter().filter(|name| home.join(name).is_file()) {
            fs::copy(home.join(name), work.join(name))?;
        }
    }
    for variable in ["HOME", "XDG_CACHE_HOME", "MAMBA_ROOT_PREFIX"] {
        command.env(variable, work);
    }
    tools::run(command.env("CONDA_PKGS_DIRS", work.join("pkgs")), CURE)?;
    let (records, mut versions) = (prefix.join("conda-meta"), Vec::new());
    for entry in records.read_dir()? {
        let file = entry?.file_name().display().to_string();
        let parts: Vec<&str> = file.strip_suffix(".json").unwrap_or_default().rsplitn(3, '-').collect();
        if let [_build, version, name] = parts[..] {
            versions.push(format!("{name} {version}"));
        }
    }
    // The records have real paths and times.
    fs::remove_dir_all(records)?;
    Ok(versions)
}
