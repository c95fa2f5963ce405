//! Runs the scripts with which packages of Debian install themselves. They run as root of a simulated machine, so they change nothing
//! real, and what they have written becomes a further layer.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::path::Path;
use std::{fs, io};

use stormglass_core::clock::EPOCH;
use stormglass_core::time::{Duration, Time};
use stormglass_linux::{Command, Config, Exit, Notice};

use super::facts::{self, Tables};
use super::servers::Computer;
use super::{ACCOUNTS, CONFIGURED, FILES};
use crate::system::output::text::printable;
use crate::system::sandbox::{Sandbox, Stuck};
use crate::system::software::accounts::{Accounts, HIDDEN};
use crate::system::software::cache::check_interruption;

/// The scripts begin this long before a run with the usual date, and must have ended by then.
const HEAD_START: Duration = Duration::from_secs(12 * 3_600);
/// These start services, or only fill caches. Here they do nothing.
const SKIPPED: &str = "apparmor_parser chfn deb-systemd-helper deb-systemd-invoke dpkg-maintscript-helper dpkg-trigger fc-cache invoke-rc.d \
    ldconfig py3clean py3compile pypy3compile service start-stop-daemon systemctl systemd-tmpfiles ucfr update-rc.d";
/// `ucf` merges a new configuration, its last argument but one, with the changes of the operator. There are none.
const UCF: &str = "#!/bin/sh\nwhile [ $# -gt 2 ]; do shift; done\n[ ! -f \"$1\" ] || [ -e \"$2\" ] || cp -p \"$1\" \"$2\"\n";
/// What begins like this belongs to the tools of Debian, or is written for each host.
#[rustfmt::skip]
const NOT_KEPT: [&str; 15] = [
    "/etc/passwd", "/etc/group", "/etc/shadow", "/etc/gshadow", "/etc/subuid", "/etc/subgid", "/etc/.pwd.lock", "/etc/ld.so.cache", "/data",
    "/var/lib/dpkg", "/var/lib/ucf", "/var/cache/debconf", "/var/log/alternatives.log", "/run/adduser", "/run/lock",
];
/// Runs the scripts of the package `$1`.
const INSTALL: &str = "export DPKG_MAINTSCRIPT_PACKAGE=$1 DPKG_MAINTSCRIPT_ARCH=amd64; cd /; scripts=/var/lib/dpkg/info/$1
    mkdir -p /var/lib/dpkg/info /var/lib/dpkg/alternatives /var/lib/dpkg/updates /var/cache/debconf /var/lib/ucf/cache
    { cat /tmp/control/$1/control; printf 'Status: install ok installed\\n\\n'; } >> /var/lib/dpkg/status; touch $scripts.list
    for file in /tmp/control/$1/*; do cp $file $scripts.${file##*/}; done
    [ ! -x $scripts.preinst ] || DPKG_MAINTSCRIPT_NAME=preinst $scripts.preinst install
    [ ! -x $scripts.postinst ] || DPKG_MAINTSCRIPT_NAME=postinst $scripts.postinst configure ''";

/// Runs the scripts of these packages in order. Each has a folder in `control`. Returns a line for each one that has failed.
pub(super) fn run(
    packages: &[String],
    computer: &Computer,
    control: &Path,
    folder: &Path,
) -> io::Result<Vec<String>> {
    // The scripts of a server that is also installed must find neither its accounts nor its settings.
    let (mut tables, hidden) = (Tables::in_folder(Path::new("/")), computer.settings_of(packages));
    let removed = tables.remove(&computer.words_for_accounts(packages));
    let before = Accounts::new(&tables.lines(&|_| true, &|_| true).join("\n"));
    let (mut sandbox, mut failures) = (boot(&before, &hidden, control, folder)?, Vec::new());
    let has_script = |package: &&String| {
        ["preinst", "postinst"].iter().any(|name| control.join(package).join(name).exists())
    };
    for package in packages.iter().filter(has_script) {
        failures
            .extend(install(&mut sandbox, package).err().map(|why| format!("the script of {package} {why}")));
        check_interruption()?;
    }
    let snapshot = sandbox.with(stormglass_linux::Machine::snapshot_with_run)?;
    snapshot.export(control, &|path| ["/etc", "/etc/passwd", "/etc/group"].contains(&path))?;
    let files = snapshot
        .export(&folder.join(CONFIGURED), &|path| !NOT_KEPT.iter().any(|start| path.starts_with(start)))?;
    for (path, text) in before.files().into_iter().filter(|(path, _)| !control.join(&path[1..]).exists()) {
        fs::create_dir_all(control.join("etc"))?;
        fs::write(control.join(&path[1..]), text)?;
    }
    let after = Tables::in_folder(control);
    let mut lines = after.lines(&|name| !before.has_user(name), &|name| !before.has_group(name));
    let unusual = files
        .into_iter()
        .filter(|(_, attributes)| ![0o644, 0o755, 0o777].map(|mode| [0, 0, mode]).contains(attributes));
    lines.extend(unusual.map(|(path, [user, group, mode])| {
        format!("file {} {} {mode:o} {path}", after.user(user), after.group(group))
    }));
    lines.extend(facts::of_services(&folder.join(FILES)));
    // A dependency that this computer has may have created the account.
    let usual = Accounts::new("");
    let is_used = |name: &str| {
        !removed.contains(name)
            && !usual.has_user(name)
            && !usual.has_group(name)
            && lines.iter().any(|it| it.split(' ').skip(1).take(2).any(|it| it == name))
    };
    lines.extend(facts::of_computer(&is_used));
    lines.extend(hidden.iter().map(|path| format!("{HIDDEN}{path}")));
    fs::write(folder.join(ACCOUNTS), lines.join("\n") + "\n")?;
    Ok(failures)
}

fn boot(
    accounts: &Accounts,
    hidden: &BTreeSet<String>,
    control: &Path,
    folder: &Path,
) -> io::Result<Sandbox> {
    let mut config = Config::new("localhost", Ipv4Addr::new(10, 0, 0, 1));
    (config.layers, config.mounts) =
        (vec![folder.join(FILES)], vec![("/tmp/control".to_owned(), control.to_owned())]);
    config.host.user = accounts.user(Some("root")).map_err(io::Error::other)?;
    config.host.hidden = hidden.iter().map(Into::into).collect();
    config.limits.computing = Duration::from_secs(120);
    let date = Time::from_nanos(EPOCH.as_nanos() - HEAD_START.as_nanos());
    let mut sandbox = Sandbox::boot(config, date, 0).map_err(io::Error::other)?;
    let skipped =
        SKIPPED.split_whitespace().map(|name| (format!("/tmp/skipped/{name}"), "#!/bin/sh\n".to_owned()));
    let ucf = [("/tmp/skipped/ucf".to_owned(), UCF.to_owned())];
    for (path, text) in skipped.chain(ucf).chain(accounts.files().map(|(path, text)| (path.to_owned(), text)))
    {
        sandbox
            .with(|machine, host| machine.write_file(&path, text.as_bytes(), text.starts_with("#!"), host))?;
    }
    Ok(sandbox)
}

fn install(sandbox: &mut Sandbox, package: &str) -> Result<(), String> {
    let (mut command, mut output) = (Command::default(), Vec::new());
    (command.path, command.folder) = ("/bin/sh".to_owned(), "/".to_owned());
    command.arguments = ["sh", "-c", INSTALL, "sh", package].map(str::to_owned).into();
    let path = "/tmp/skipped:/usr/sbin:/usr/bin:/sbin:/bin";
    let environment = [
        ("PATH", path),
        ("DEBIAN_FRONTEND", "noninteractive"),
        ("PYTHONDONTWRITEBYTECODE", "1"),
        ("LANG", "C.UTF-8"),
    ];
    command.environment = environment.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
    let result =
        sandbox.run(&command, HEAD_START, &mut |_, _, notices| {
            output.extend(notices.into_iter().flat_map(|notice| {
                if let Notice::Output(_, _, bytes) = notice { bytes } else { Vec::new() }
            }));
            check_interruption().is_ok()
        });
    let threads = sandbox.with(|machine, _| Vec::from_iter(machine.describe_threads(0)));
    sandbox.with(|machine, host| machine.kill(None, host));
    let last = printable(output.trim_ascii_end().rsplit(|&byte| byte == b'\n').next().unwrap_or_default());
    match result {
        Ok(Exit::Status(0)) => Ok(()),
        Ok(exit) => Err(format!("{exit}: {last}").trim_end_matches([':', ' ']).to_owned()),
        Err(Stuck::Failed(failure)) => Err(format!("fails: {failure}")),
        Err(_) => Err(format!("does not end: {last}\n    {}", threads.join("\n    "))),
    }
}
