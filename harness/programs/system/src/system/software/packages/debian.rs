//! Gets packages of Debian, from the sources that apt has on this computer.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::Path;
use std::process::Command;
use std::{fs, io};

use super::servers::Computer;
use super::{ACCOUNTS, FILES, Package, scripts, tools};

const CURE: &str = "packages of Debian need Debian or Ubuntu; elsewhere, install the programs yourself and write `packages = []`";
const STATUS: &str = "/var/lib/dpkg/status";
/// The file with the names of the packages that the computer had.
const INSTALLED: &str = "installed";
/// The sources and proxies of the computer apply. Its hooks do not, because they change files outside the cache.
const SETTINGS: &str = r#"
Debug::NoLocking "true";
Acquire::Languages "none";
Acquire::Retries "3";
APT::Cmd::Pattern-Only "true";
APT::Sandbox::User "root";
Dir::Cache::pkgcache "pkgcache.bin";
Dir::Cache::srcpkgcache "srcpkgcache.bin";
#clear APT::Update;
#clear Acquire::IndexTargets::deb::DEP-11;
"#;

/// The packages for x86-64 that are installed on this computer, with their versions.
pub(super) fn installed() -> BTreeMap<String, String> {
    installed_in(&fs::read_to_string(STATUS).unwrap_or_default(), is_native)
}

fn installed_in(status: &str, is_wanted: fn(&str) -> bool) -> BTreeMap<String, String> {
    let entry = |paragraph: &str| {
        let field = |name: &str| paragraph.lines().find_map(|line| line.strip_prefix(name));
        field("Status: ").filter(|status| status.ends_with(" installed"))?;
        field("Architecture: ").filter(|architecture| is_wanted(architecture))?;
        Some((field("Package: ")?.to_owned(), field("Version: ")?.to_owned()))
    };
    status.split("\n\n").filter_map(entry).collect()
}

fn is_native(architecture: &str) -> bool {
    ["amd64", "all"].contains(&architecture)
}

/// Whether the computer has lost a package since this folder was unpacked. That may be a dependency which the folder lacks. A folder
/// without accounts is outdated too.
pub(super) fn is_outdated(folder: &Path) -> bool {
    fs::read_to_string(folder.join(INSTALLED)).is_ok_and(|before| {
        let now = installed_in(&fs::read_to_string(STATUS).unwrap_or_default(), |_| true);
        !folder.join(ACCOUNTS).exists() || before.lines().any(|name| !now.contains_key(name))
    })
}

/// Unpacks a package into `folder`, and returns the lines with the versions, and warnings. Calls with the same `work` share the lists of packages.
pub(super) fn unpack(
    package: &Package<'_>,
    computer: &Computer,
    folder: &Path,
    work: &Path,
) -> io::Result<(Vec<String>, Vec<String>)> {
    let (request, release) = (&package.request(), package.release);
    let work = &work.join(format!("apt-{}", release.unwrap_or_default()));
    let (archives, files) = (work.join("archives"), folder.join(FILES));
    // An earlier request that has failed may have left some.
    _ = fs::remove_dir_all(&archives);
    fs::create_dir_all(archives.join("partial"))?;
    if !work.join("updated").exists() {
        fs::create_dir_all(work.join("lists/partial"))?;
        fs::write(work.join("apt.conf"), SETTINGS)?;
        fs::write(work.join("status"), computer.others().map(|(_, text)| text.as_str()).collect::<String>())?;
        release.map_or(Ok(()), |release| add_release(release, work))?;
        tools::run(apt_get(work).args(["update", "--error-on=any"]), CURE)?;
        fs::write(work.join("updated"), "")?;
    }
    let order = download(request, release, work)?;
    let (mut versions, control) = (Vec::new(), tempfile::tempdir_in(work)?);
    let mut has_requested = false;
    for entry in archives.read_dir()? {
        let archive = entry?.path();
        if archive.extension().is_some_and(|extension| extension == "deb") {
            let show = ["--showformat=${Package} ${Version}\n${Provides}", "--show"];
            let shown = tools::run(Command::new("dpkg-deb").args(show).arg(&archive), CURE)?;
            let (version, provided) = shown.split_once('\n').unwrap_or((&shown, ""));
            has_requested |= is_requested(package, version, provided);
            let scripts = control.path().join(version.split(' ').next().unwrap_or_default());
            tools::run(Command::new("dpkg-deb").arg("--control").arg(&archive).arg(scripts), CURE)?;
            versions.push(version.to_owned());
            tools::run(Command::new("dpkg-deb").arg("--extract").arg(&archive).arg(&files), CURE)?;
        }
    }
    fs::remove_dir_all(archives)?;
    if versions.is_empty() {
        return Err(io::Error::other("`apt-get` has downloaded nothing; name a package that is not virtual"));
    }
    if !has_requested {
        return Err(package.not_among(&versions, "apt-get"));
    }
    // These are links into `/usr` on the computer, which a folder of a layer would hide.
    for name in ["bin", "sbin", "lib", "lib64"] {
        if is_folder(&files.join(name)) {
            fs::create_dir_all(files.join("usr"))?;
            merge(&files.join(name), &files.join("usr").join(name))?;
        }
    }
    fs::write(
        folder.join(INSTALLED),
        computer.others().map(|(name, _)| format!("{name}\n")).collect::<String>(),
    )?;
    // A computer that cannot run programs can still fill the cache. Its packages stay outdated.
    let warnings = match stormglass_linux::requirements().into_iter().find_map(|it| it.missing) {
        Some((error, _)) => vec![format!("its scripts have not run, so it brings no accounts: {error}")],
        None => scripts::run(&order, computer, control.path(), folder)?,
    };
    Ok((versions, warnings))
}

/// Whether a name with its version is the requested package. Without a version, a package that provides the name is too.
fn is_requested(package: &Package<'_>, name_and_version: &str, provided: &str) -> bool {
    let is_named =
        |entry: &str| entry.split_whitespace().next().is_some_and(|it| it.eq_ignore_ascii_case(package.name));
    match package.version {
        Some(version) => name_and_version.eq_ignore_ascii_case(&format!("{} {version}", package.name)),
        None => is_named(name_and_version) || provided.split(',').any(is_named),
    }
}

/// Downloads a package and the dependencies that the computer lacks, or that are servers. Returns their names in the order of their scripts.
fn download(request: &str, release: Option<&str>, work: &Path) -> io::Result<Vec<String>> {
    let install = |action: &str, options: &[&str]| {
        let install = ["install", "--reinstall", "--allow-downgrades", "--no-install-recommends"];
        tools::run(apt_get(work).args(install).arg(action).args(options).arg(request), CURE)
    };
    let (planned, options) = match (install("--simulate", &[]), release) {
        // The libraries of another release can conflict with installed packages. Then all dependencies come from that release.
        (Err(_), Some(release)) => {
            let options = vec!["--target-release", release, "-o", "Dir::State::status=/dev/null"];
            (install("--simulate", &options)?, options)
        }
        (planned, _) => (planned?, Vec::new()),
    };
    install("--download-only", &options)?;
    let name = |line: &str| Some(line.strip_prefix("Conf ")?.split([' ', ':']).next()?.to_owned());
    Ok(planned.lines().filter_map(name).collect())
}

/// Adds a release to the sources, from the computer's mirror of Debian. Dependencies come from it only if the computer's own do not suffice.
fn add_release(release: &str, work: &Path) -> io::Result<()> {
    let list = ["indextargets", "--no-release-info", "--format", "$(RELEASE) $(REPO_URI)"];
    let sources = tools::run(apt_get(work).args(list), CURE)?;
    let sources: Vec<(&str, &str)> = sources.lines().filter_map(|line| line.split_once(' ')).collect();
    if sources.iter().any(|&(known, _)| known == release) {
        return Ok(());
    }
    let Some((_, mirror)) =
        sources.iter().find(|(_, mirror)| mirror.trim_end_matches('/').ends_with("/debian"))
    else {
        return Err(io::Error::other(format!(
            "apt has no mirror of Debian from which to get `{release}`; without `/{release}`, the package comes from this computer's own release"
        )));
    };
    let own = fs::read_to_string("/etc/apt/sources.list").unwrap_or_default();
    let (list, preferences) = (work.join("sources.list"), work.join("preferences"));
    fs::write(&list, format!("{own}\ndeb {mirror} {release} main\n"))?;
    fs::write(&preferences, format!("Package: *\nPin: release n={release}\nPin-Priority: 50\n"))?;
    let places = format!(
        "Dir::Etc::SourceList \"{}\";\nDir::Etc::Preferences \"{}\";\n",
        list.display(),
        preferences.display()
    );
    fs::write(work.join("apt.conf"), SETTINGS.to_owned() + &places)
}

/// An apt-get that writes only inside `work`.
fn apt_get(work: &Path) -> Command {
    let mut command = Command::new("apt-get");
    command.current_dir(work).arg("-qq").arg("--config-file").arg(work.join("apt.conf"));
    let places = [
        ("Dir::State::Lists=", "lists"),
        ("Dir::State::status=", "status"),
        ("Dir::State::extended_states=", "extended_states"),
        ("Dir::Cache=", ""),
        ("Dir::Cache::Archives=", "archives"),
        ("Dir::Log=", ""),
    ];
    for (option, place) in places {
        command
            .arg("-o")
            .arg([OsString::from(option), work.join(place).into()].into_iter().collect::<OsString>());
    }
    command
}

/// Moves a file or folder. Where both paths have a file, a link gives way, because it leads to the other one.
fn merge(from: &Path, to: &Path) -> io::Result<()> {
    if is_folder(from) && is_folder(to) {
        for entry in from.read_dir()? {
            let name = entry?.file_name();
            merge(&from.join(&name), &to.join(&name))?;
        }
        fs::remove_dir(from)
    } else if from.is_symlink() && to.symlink_metadata().is_ok() {
        fs::remove_file(from)
    } else {
        if to.is_symlink() {
            fs::remove_file(to)?;
        }
        fs::rename(from, to)
    }
}

fn is_folder(path: &Path) -> bool {
    path.symlink_metadata().is_ok_and(|about| about.is_dir())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_package_for_another_architecture_is_not_installed() {
        let status = [("a", "amd64", 1), ("a", "i386", 2), ("b", "i386", 3), ("c", "all", 4)].map(|(name, kind, version)| {
            format!("Package: {name}\nStatus: install ok installed\nArchitecture: {kind}\nVersion: {version}\n\n")
        });
        let expected = [("a", "1"), ("c", "4")].map(|(name, version)| (name.to_owned(), version.to_owned()));
        assert_eq!(installed_in(&status.concat(), is_native), expected.into());
    }
}
