//! Fills the cache. A package appears in it complete, or not at all.

use std::cell::LazyCell;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::Command;

use super::servers::Computer;
use super::{FILES, FORMS, Origin, Package, conda, debian, entry, tools};
use crate::system::software::cache::{self, Work, check_interruption, is_read_only};
use crate::system::software::layers::Layers;

const VERSIONS: &str = "versions";
const AS_INSTALLED: &str =
    "this server is used as it is installed, with your settings and without its first data";

/// Unpacks packages such as `debian:etcd-server` and `conda:consul=1.7.3` into the cache of the user, unless they are there, or are
/// installed and no servers. It writes a line about each one to `out`.
///
/// The cache is `$STORMGLASS_PACKAGES`, or `stormglass/packages` in `$XDG_CACHE_HOME` or `~/.cache`. The scripts of packages run only in the simulation.
///
/// # Errors
/// If a name is invalid, `apt-get` or `micromamba` is missing or fails, or the cache or `out` cannot be written.
pub fn unpack(packages: &[String], out: &mut dyn Write) -> io::Result<()> {
    let invalid = |error| io::Error::other(format!("{error}; write {FORMS}"));
    let packages = packages.iter().map(|text| Package::parse(text).map_err(invalid));
    let packages = packages.collect::<io::Result<Vec<_>>>()?;
    let cache = cache::folder()?;
    cache::remove_abandoned(&cache);
    let (work, computer) = (Work::inside(&cache), LazyCell::new(Computer::read));
    for package in packages {
        let folder = cache.join(package.folder());
        let is_unpacked = folder.join(FILES).is_dir();
        let installed = (!is_unpacked).then(|| package.installed_version()).flatten();
        let is_needed = match installed {
            Some(_) => computer.is_server(package.name),
            None => !is_unpacked || debian::is_outdated(&folder),
        };
        let (line, warnings) = match (is_needed.then(|| add(&package, &computer, &cache, &work)), installed) {
            (Some(Ok(warnings)), _) => (
                format!("unpacked  {package}: {}, in {}", summary(&package, &folder), folder.display()),
                warnings,
            ),
            (result, Some(version)) => {
                let failure = result.and_then(Result::err);
                let warning =
                    failure.map(|error| format!("{AS_INSTALLED}, because it cannot be unpacked: {error}"));
                (format!("installed {package}: {} {version}", package.name), Vec::from_iter(warning))
            }
            (Some(Err(error)), None) if !(is_unpacked && is_read_only(&error)) => {
                let place = cache.display();
                return Err(io::Error::other(format!(
                    "`{package}` cannot be unpacked into {place}: {error}"
                )));
            }
            (result, None) => {
                let failure = result.and_then(Result::err);
                let warning =
                    failure.map(|error| format!("it may lack accounts or dependencies, and {error}"));
                (format!("cached    {package}: {}", summary(&package, &folder)), Vec::from_iter(warning))
            }
        };
        check_interruption()?;
        writeln!(out, "{line}")?;
        warnings.iter().try_for_each(|warning| writeln!(out, "  warning: {warning}"))?;
        out.flush()?;
    }
    Ok(())
}

/// A note for each of these packages that is a server of this computer, and that the cache lacks.
#[must_use]
pub fn notes_on_installed(packages: &[String]) -> Vec<String> {
    let (cache, computer) = (cache::folder().unwrap_or_default(), LazyCell::new(Computer::read));
    let is_server = |it: Package<'_>| it.installed_version().is_some() && computer.is_server(it.name);
    let servers = packages
        .iter()
        .filter(|name| entry(&cache, name).is_none() && Package::parse(name).is_ok_and(is_server));
    servers
        .map(|name| {
            format!("{name}: {AS_INSTALLED}; `stormglass unpack {name}` gets it as it is on other computers")
        })
        .collect()
}

/// Returns warnings.
fn add(package: &Package<'_>, computer: &Computer, cache: &Path, work: &Work) -> io::Result<Vec<String>> {
    let (own, folder) = (work.folder()?, cache.join(package.folder()));
    fs::create_dir_all(cache.join(package.origin.name()))?;
    let work = work.path()?;
    let new = own.join("new");
    fs::create_dir(&new)?;
    let (mut versions, warnings) = match package.origin {
        Origin::Debian => debian::unpack(package, computer, &new, work)?,
        Origin::Conda => (conda::unpack(package, &new, work)?, Vec::new()),
    };
    versions.sort();
    fs::write(new.join(VERSIONS), versions.join("\n") + "\n")?;
    compile_python(&new.join(FILES), package.origin);

    check_interruption()?;
    if debian::is_outdated(&folder) {
        fs::rename(&folder, own.join("old"))?;
    }
    // Another process may have unpacked the same package meanwhile.
    fs::rename(new, &folder)
        .or_else(|error| if folder.join(FILES).is_dir() { Ok(()) } else { Err(error) })?;
    Ok(warnings)
}

/// Python cannot save compiled modules in a read-only layer, and would compile them at each start. A failure costs only that time.
fn compile_python(files: &Path, origin: Origin) {
    let prefix = Path::new(if origin == Origin::Conda { "usr/local" } else { "usr" });
    let libraries = files.join(prefix).join("lib");
    let is_of_python = |path: &PathBuf| {
        !path.is_symlink()
            && path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"python3"))
    };
    let entries = libraries.read_dir().into_iter().flatten().flatten();
    let folders: Vec<PathBuf> = entries.map(|entry| entry.path()).filter(is_of_python).collect();
    if folders.is_empty() {
        return;
    }
    let python = Layers { folders: Some(vec![files.to_owned()]) }
        .real(&Path::new("/").join(prefix).join("bin/python3"));
    let mut command = Command::new(&python);
    if python.starts_with(files) {
        command.env("LD_LIBRARY_PATH", libraries.join("x86_64-linux-gnu"));
    }
    // The result depends neither on the times of the sources, which programs do not see, nor on the place of the cache.
    command.args([
        "-BIS",
        "-m",
        "compileall",
        "-qqf",
        "--invalidation-mode",
        "unchecked-hash",
        "-p",
        "/",
        "-s",
    ]);
    _ = tools::run(command.arg(files).args(folders), "");
}

/// `zookeeper 3.8.0-11 with 40 dependencies`.
pub(super) fn summary(package: &Package<'_>, folder: &Path) -> String {
    let versions = fs::read_to_string(folder.join(VERSIONS)).unwrap_or_default();
    let (own, others): (Vec<&str>, Vec<&str>) =
        versions.lines().partition(|line| line.split(' ').next() == Some(package.name));
    let own = own.first().unwrap_or(&package.name);
    match others.len() {
        0 => (*own).to_owned(),
        1 => format!("{own} with 1 dependency"),
        count => format!("{own} with {count} dependencies"),
    }
}
