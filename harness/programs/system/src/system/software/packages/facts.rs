//! Reads the accounts and folders of packages as the lines of [`Accounts`].

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use crate::system::software::accounts::Accounts;
use crate::system::software::cache::sorted;

const INFO: &str = "/var/lib/dpkg/info";
/// Packages give their accounts folders in these.
const HOMES: [&str; 4] = ["/var/cache", "/var/lib", "/var/log", "/var/spool"];
/// The numbers of the accounts that packages add.
const ADDED: std::ops::Range<u32> = 101..1_000;

/// The texts of `/etc/passwd` and `/etc/group`.
pub(super) struct Tables {
    /// The name of each group, and its members with spaces before them.
    groups: BTreeMap<u32, (String, String)>,
    /// The name of each user, and the rest of its line.
    users: BTreeMap<u32, (String, String)>,
}

impl Tables {
    /// The accounts of the system, and not those of people.
    pub(super) fn in_folder(root: &Path) -> Tables {
        let [users, groups] =
            ["etc/passwd", "etc/group"].map(|name| fs::read_to_string(root.join(name)).unwrap_or_default());
        let mut tables = Tables { groups: BTreeMap::new(), users: BTreeMap::new() };
        let number = |text: &str| text.parse().ok().filter(|id| !(1_000..65_534).contains(id));
        for line in groups.lines() {
            if let [name, _, id, members] = line.split(':').collect::<Vec<_>>()[..] {
                let members = members.split_terminator(',').map(|member| format!(" {member}")).collect();
                tables.groups.extend(number(id).map(|id| (id, (name.to_owned(), members))));
            }
        }
        for line in users.lines() {
            if let [name, _, id, group, _, home, shell] = line.split(':').collect::<Vec<_>>()[..] {
                let rest = format!("{} {home} {shell}", tables.group(number(group).unwrap_or(0)));
                tables.users.extend(number(id).map(|id| (id, (name.to_owned(), rest))));
            }
        }
        tables
    }

    pub(super) fn user(&self, id: u32) -> &str {
        self.users.get(&id).map_or("root", |it| &it.0)
    }

    pub(super) fn group(&self, id: u32) -> &str {
        self.groups.get(&id).map_or("root", |it| &it.0)
    }

    /// Removes the accounts with these names that packages have added, and returns their names.
    pub(super) fn remove(&mut self, names: &BTreeSet<String>) -> BTreeSet<String> {
        let mut removed = BTreeSet::new();
        for table in [&mut self.users, &mut self.groups] {
            removed.extend(
                table.extract_if(ADDED, |_, (name, _)| names.contains(name)).map(|(_, (name, _))| name),
            );
        }
        for (_, members) in self.groups.values_mut() {
            *members = members
                .split_whitespace()
                .filter(|it| !removed.contains(*it))
                .flat_map(|it| [" ", it])
                .collect();
        }
        removed
    }

    /// The lines of the wanted users, and of the groups that are wanted or have such a member.
    pub(super) fn lines(
        &self,
        is_user: &dyn Fn(&str) -> bool,
        is_group: &dyn Fn(&str) -> bool,
    ) -> Vec<String> {
        let users =
            self.users.values().filter(|it| is_user(&it.0)).map(|(name, rest)| format!("user {name} {rest}"));
        let groups = self
            .groups
            .values()
            .filter(|(name, members)| is_group(name) || members.split_whitespace().any(is_user));
        users.chain(groups.map(|(name, members)| format!("group {name}{members}"))).collect()
    }
}

/// The wanted accounts of this computer, with their folders.
pub(crate) fn of_computer(is_wanted: &dyn Fn(&str) -> bool) -> Vec<String> {
    let (tables, is_wanted) =
        (Tables::in_folder(Path::new("/")), &|name: &str| name != "root" && is_wanted(name));
    let mut lines = tables.lines(is_wanted, is_wanted);
    for path in HOMES.iter().flat_map(|home| sorted(Path::new(home))) {
        let Some(about) = path.symlink_metadata().ok().filter(std::fs::Metadata::is_dir) else { continue };
        let (user, group) = (tables.user(about.uid()), tables.group(about.gid()));
        if is_wanted(user) || is_wanted(group) {
            lines.push(format!("folder {user} {group} {:o} {}", about.mode() & 0o7777, path.display()));
        }
    }
    lines.extend(
        of_services(Path::new("/")).into_iter().filter(|line| line.split(' ').nth(1).is_some_and(is_wanted)),
    );
    lines
}

/// What a package that is installed on this computer has brought: its folders below `/var`, and the accounts that it is named after or
/// that its script names.
pub(super) fn of_installed(package: &str) -> Vec<String> {
    let read = |ending: &str| {
        let names = [package.to_owned(), format!("{package}:amd64"), format!("{package}-common")];
        names.map(|name| fs::read_to_string(format!("{INFO}/{name}.{ending}")).unwrap_or_default()).concat()
    };
    let (script, paths) = (read("postinst"), read("list"));
    let creates = ["adduser", "useradd", "sysusers", "chown"].iter().any(|command| script.contains(command));
    let is_named = |name: &str| {
        script.split(|it: char| !it.is_alphanumeric() && !"_-".contains(it)).any(|word| word == name)
    };
    let usual = Accounts::new("");
    let mut lines = of_computer(&|name| {
        !usual.has_user(name)
            && !usual.has_group(name)
            && (package.starts_with(name) || creates && is_named(name))
    });
    let folders = paths.lines().filter(|path| {
        path.starts_with("/var/") && path.matches('/').count() > 2 && Path::new(path).is_dir()
    });
    lines.extend(folders.map(|path| format!("folder root root 755 {path}")));
    lines
}

/// The folders that systemd would create for the services below a root.
pub(super) fn of_services(root: &Path) -> Vec<String> {
    let texts = |folder: &str| {
        sorted(&root.join(folder)).into_iter().filter_map(|path| fs::read_to_string(path).ok())
    };
    let mut lines = Vec::new();
    for text in texts("usr/lib/tmpfiles.d") {
        for line in text.lines() {
            let words: Vec<&str> = line.split_whitespace().collect();
            let word =
                |index: usize, usual| words.get(index).copied().filter(|&word| word != "-").unwrap_or(usual);
            if let ["d" | "D", path, ..] = words[..] {
                lines.push(format!(
                    "folder {} {} {} {}",
                    word(3, "root"),
                    word(4, "root"),
                    word(2, "755"),
                    path.replace("/var/run/", "/run/")
                ));
            }
        }
    }
    for text in texts("usr/lib/systemd/system") {
        let value = |key: &str| text.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix('='));
        let user = value("User").unwrap_or("root");
        for (key, above) in
            [("RuntimeDirectory", "/run"), ("StateDirectory", "/var/lib"), ("LogsDirectory", "/var/log")]
        {
            let line =
                |name: &str| format!("folder {user} {} 755 {above}/{name}", value("Group").unwrap_or(user));
            lines.extend(value(key).unwrap_or_default().split_whitespace().map(line));
        }
    }
    // These have placeholders of systemd.
    lines.retain(|line| !line.contains('%'));
    lines
}
