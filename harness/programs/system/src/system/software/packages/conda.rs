//! Gets packages of conda-forge.

use std::path::Path;
use std::process::Command;
use std::{fs, io};

use super::{FILES, Package, tools};

const CURE: &str =
    "install it (https://mamba.readthedocs.io), or install the programs yourself and write `packages = []`";

/// Unpacks a package into `folder`, and returns the lines with the versions. Calls with the same `work` share their downloads.
pub(super) fn unpack(package: &Package<'_>, folder: &Path, work: &Path) -> io::Result<Vec<String>> {
    let prefix = folder.join(FILES).join("usr/local");
    let mut command = Command::new("micromamba");
    command.args(["create", "--quiet", "--yes", "--override-channels", "-c", "conda-forge"]);
    command.args(["--skip-run-link-scripts", "--no-pyc", "--always-copy", "--relocate-prefix", "/usr/local"]);
    command.arg("--prefix").arg(&prefix).arg(package.request()).current_dir(work);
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
    let (records, mut versions, mut has_requested) = (prefix.join("conda-meta"), Vec::new(), false);
    for entry in records.read_dir()? {
        let file = entry?.file_name().display().to_string();
        let parts: Vec<&str> = file.strip_suffix(".json").unwrap_or_default().rsplitn(3, '-').collect();
        if let [build, version, name] = parts[..] {
            check_platform(name, &records.join(&file))?;
            if name.eq_ignore_ascii_case(package.name) {
                has_requested = package.version.is_none_or(|wanted| fits(wanted, version, build));
                if !has_requested {
                    return Err(package.not_among(&[format!("{name} {version} {build}")], "micromamba"));
                }
            }
            versions.push(format!("{name} {version}"));
        }
    }
    if !has_requested {
        return Err(package.not_among(&versions, "micromamba"));
    }
    // The records have real paths and times.
    fs::remove_dir_all(records)?;
    Ok(versions)
}

/// The user's settings can choose another platform.
fn check_platform(name: &str, record: &Path) -> io::Result<()> {
    let record: serde_json::Value = serde_json::from_slice(&fs::read(record)?)?;
    match record["subdir"].as_str() {
        None | Some("linux-64" | "noarch") => Ok(()),
        Some(other) => Err(io::Error::other(format!(
            "`micromamba` has brought {name} for {other}, and not for linux-64; \
             remove that platform from CONDA_SUBDIR, MAMBA_PLATFORM, ~/.condarc or ~/.mambarc"
        ))),
    }
}

/// Whether a package is what `VERSION` or `VERSION=BUILD` means to conda: `3.1` fits 3.1, 3.1.4 and 3.1rc1, but not 3.10.
fn fits(wanted: &str, version: &str, build: &str) -> bool {
    let (wanted, wanted_build) = wanted.split_once('=').unwrap_or((wanted, build));
    // Leading zeros do not count, so a missing part equals 0.
    let parts = |text: &str| {
        Vec::from_iter(
            text.split(['.', '_', '-', '+']).map(|it| it.trim_start_matches('0').to_ascii_lowercase()),
        )
    };
    let found = parts(version);
    let is_same = |(index, part): (usize, &String)| {
        let rest = found.get(index).map_or("", String::as_str).strip_prefix(part.as_str());
        rest.is_some_and(|rest| !rest.starts_with(|it: char| it.is_ascii_digit()))
    };
    wanted_build == build && parts(wanted).iter().enumerate().all(is_same)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_version_fits_those_that_begin_with_its_parts() {
        for (wanted, found) in
            [("3.1", "3.1.4"), ("3.1.0", "3.1"), ("3.1", "3.1rc1"), ("2025.1", "2025.01.20"), ("3=b", "3")]
        {
            assert!(fits(wanted, found, "b"), "{wanted} {found}");
        }
        for (wanted, found) in [("3.1", "3.10"), ("3.0", "3.1"), ("3.1.4", "3.1"), ("3=a", "3")] {
            assert!(!fits(wanted, found, "b"), "{wanted} {found}");
        }
    }
}
