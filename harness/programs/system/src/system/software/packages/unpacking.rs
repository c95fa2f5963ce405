//! Fills the cache. A package appears in it complete, or not at all.

use std::fs;
use std::io::{self, Write};
use std::path::{self, Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

use super::{FILES, FORMS, Origin, Package, cache, conda, debian, tools};
use crate::system::software::layers::Layers;

const VERSIONS: &str = "versions";

/// Unpacks packages such as `debian:etcd-server` and `conda:consul=1.7.3` into the cache of the user, unless they are there or are
/// installed. It writes a line about each one to `out`.
///
/// The cache is `$STORMGLASS_PACKAGES`, or `stormglass/packages` in `$XDG_CACHE_HOME` or `~/.cache`. The scripts of packages run only in the simulation.
///
/// # Errors
/// If a name is invalid, `apt-get` or `micromamba` is missing or fails, or the cache or `out` cannot be written.
pub fn unpack(packages: &[String], out: &mut dyn Write) -> io::Result<()> {
    let invalid = |error| io::Error::other(format!("{error}; write {FORMS}"));
    let packages = packages.iter().map(|text| Package::parse(text).map_err(invalid));
    let packages = packages.collect::<io::Result<Vec<_>>>()?;
    let cache = path::absolute(cache().map_err(io::Error::other)?)?;
    let mut work = None;
    for package in packages {
        let folder = cache.join(package.folder());
        let is_unpacked = folder.join(FILES).is_dir();
        if let Some(version) = (!is_unpacked).then(|| package.installed_version()).flatten() {
            writeln!(out, "installed {package}: {} {version}", package.name)?;
        } else if is_unpacked && !debian::is_outdated(&folder) {
            writeln!(out, "cached    {package}: {}", summary(&package, &folder))?;
        } else {
            let warnings = add(&package, &cache, &mut work).map_err(|error| {
                io::Error::other(format!("`{package}` cannot be unpacked into {}: {error}", cache.display()))
            })?;
            writeln!(out, "unpacked  {package}: {}, in {}", summary(&package, &folder), folder.display())?;
            warnings.iter().try_for_each(|warning| writeln!(out, "  warning: {warning}"))?;
        }
        out.flush()?;
    }
    Ok(())
}

/// The first call creates `work`, the folder for everything temporary. Returns warnings.
fn add(package: &Package<'_>, cache: &Path, work: &mut Option<TempDir>) -> io::Result<Vec<String>> {
    fs::create_dir_all(cache.join(package.origin.name()))?;
    let work = match work {
        Some(work) => work.path(),
        None => work.insert(TempDir::with_prefix_in(".unpacking-", cache)?).path(),
    };
    let (own, folder) = (TempDir::new_in(work)?, cache.join(package.folder()));
    let new = own.path().join("new");
    fs::create_dir(&new)?;
    let (mut versions, warnings) = match package.origin {
        Origin::Debian => debian::unpack(&package.request(), package.release, &new, work)?,
        Origin::Conda => (conda::unpack(&package.request(), &new, work)?, Vec::new()),
    };
    versions.sort();
    fs::write(new.join(VERSIONS), versions.join("\n") + "\n")?;
    compile_python(&new.join(FILES), package.origin);
    if debian::is_outdated(&folder) {
        fs::rename(&folder, own.path().join("old"))?;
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
    let python = Layers(Some(vec![files.to_owned()])).real(&Path::new("/").join(prefix).join("bin/python3"));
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
fn summary(package: &Package<'_>, folder: &Path) -> String {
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
