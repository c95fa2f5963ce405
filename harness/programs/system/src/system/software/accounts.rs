//! The users and groups of a host, and the files that belong to them.
//!
//! Packages describe theirs in lines of words. Each package was configured alone, so the lines have names, and the numbers follow here.
//!
//! | line | means |
//! |---|---|
//! | `user NAME GROUP HOME SHELL` | an account |
//! | `group NAME MEMBER…` | a group |
//! | `file USER GROUP MODE PATH` | the owners and the permissions of an installed file |
//! | `folder USER GROUP MODE PATH` | the same for a folder that may not exist yet |
//! | `later hidden PATH` | a file or folder of the computer that programs do not see |

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use stormglass_linux::{HostConfig, User};

/// The start of the line for a hidden path, as caches have it.
pub(super) const HIDDEN: &str = "later hidden ";
/// The user of a group that names none.
const USUAL: u32 = 1_000;
/// The accounts that Debian always has, with their numbers, groups and homes.
const USERS: [(&str, u32, &str, &str); 9] = [
    ("root", 0, "root", "/root"),
    ("daemon", 1, "daemon", "/usr/sbin"),
    ("bin", 2, "bin", "/bin"),
    ("mail", 8, "mail", "/var/mail"),
    ("proxy", 13, "proxy", "/bin"),
    ("www-data", 33, "www-data", "/var/www"),
    ("backup", 34, "backup", "/var/backups"),
    ("user", USUAL, "user", "/data"),
    ("nobody", 65_534, "nogroup", "/nonexistent"),
];
#[rustfmt::skip]
const GROUPS: [(&str, u32); 17] = [
    ("root", 0), ("daemon", 1), ("bin", 2), ("adm", 4), ("tty", 5), ("disk", 6), ("mail", 8), ("proxy", 13), ("dip", 30), ("www-data", 33),
    ("backup", 34), ("shadow", 42), ("utmp", 43), ("staff", 50), ("users", 100), ("user", USUAL), ("nogroup", 65_534),
];

#[derive(Clone, Debug)]
pub(crate) struct Accounts {
    users: BTreeMap<String, Account>,
    /// The number and the further members of each group.
    groups: BTreeMap<String, (u32, BTreeSet<String>)>,
    /// The user, the group and the mode of each path, and whether it is a folder that may not exist.
    files: BTreeMap<String, (String, String, u32, bool)>,
    hidden: Vec<String>,
}

#[derive(Clone, Debug)]
struct Account {
    id: u32,
    group: String,
    home: String,
    shell: String,
}

impl Accounts {
    /// The usual accounts, and those of these lines.
    pub(crate) fn new(lines: &str) -> Accounts {
        let account = |id, group: &str, home: &str, shell: &str| Account {
            id,
            group: group.into(),
            home: home.into(),
            shell: shell.into(),
        };
        let mut accounts = Accounts {
            users: USERS
                .map(|(name, id, group, home)| (name.to_owned(), account(id, group, home, "/bin/sh")))
                .into(),
            groups: GROUPS.map(|(name, id)| (name.to_owned(), (id, BTreeSet::new()))).into(),
            files: BTreeMap::new(),
            hidden: Vec::new(),
        };
        for line in lines.lines() {
            match line.splitn(5, ' ').collect::<Vec<_>>()[..] {
                ["user", name, group, home, shell] => {
                    let id = free_number(name, &|id| accounts.users.values().any(|other| other.id == id));
                    accounts.users.entry(name.to_owned()).or_insert(account(id, group, home, shell));
                    accounts.group(group);
                }
                ["group", name, ..] => {
                    accounts.group(name).extend(line.split(' ').skip(2).map(str::to_owned));
                }
                [kind @ ("file" | "folder"), user, group, mode, path] => {
                    let mode = u32::from_str_radix(mode, 8).unwrap_or(0o755);
                    let known = accounts.files.entry(path.to_owned()).or_insert((
                        user.into(),
                        group.into(),
                        mode,
                        false,
                    ));
                    known.3 |= kind == "folder";
                }
                ["later", "hidden", ..] => {
                    accounts.hidden.extend(line.strip_prefix(HIDDEN).map(str::to_owned));
                }
                _ => {}
            }
        }
        accounts
    }

    fn group(&mut self, name: &str) -> &mut BTreeSet<String> {
        let id = free_number(name, &|id| self.groups.values().any(|other| other.0 == id));
        &mut self.groups.entry(name.to_owned()).or_insert((id, BTreeSet::new())).1
    }

    pub(crate) fn has_user(&self, name: &str) -> bool {
        self.users.contains_key(name)
    }

    pub(super) fn has_group(&self, name: &str) -> bool {
        self.groups.contains_key(name)
    }

    /// The user that a group names as `USER` or `USER:GROUP`, each by its name or its number.
    pub(crate) fn user(&self, written: Option<&str>) -> Result<User, String> {
        let whole = written.unwrap_or("user");
        let (name, group) = whole.split_once(':').map_or((whole, None), |(name, group)| (name, Some(group)));
        let number = |text: &str| text.parse().ok().filter(|&id: &u32| id < u32::MAX);
        let account =
            self.users.iter().find(|(known, account)| *known == name || Some(account.id) == number(name));
        let names = || self.users.keys().map(String::as_str).collect::<Vec<_>>().join(", ");
        let id = account
            .map(|it| it.1.id)
            .or(number(name))
            .ok_or_else(|| format!("there is no user `{name}`, only {}", names()))?;
        let group = match group.or(account.map(|it| &it.1.group[..])) {
            Some(group) => self
                .groups
                .get(group)
                .map(|it| it.0)
                .or(number(group))
                .ok_or_else(|| format!("there is no group `{group}`"))?,
            None => id,
        };
        let others = self
            .groups
            .values()
            .filter(|(_, members)| account.is_some_and(|(name, _)| members.contains(name)));
        Ok(User {
            id,
            group,
            other_groups: others.map(|it| it.0).collect(),
            is_privileged: written.is_none(),
            ..User::default()
        })
    }

    /// The texts of `/etc/passwd` and `/etc/group`.
    pub(crate) fn files(&self) -> [(&'static str, String); 2] {
        let (mut users, mut groups) = (String::new(), String::new());
        for (name, Account { id, group, home, shell }) in &self.users {
            _ = writeln!(users, "{name}:*:{id}:{}::{home}:{shell}", self.groups[group].0);
        }
        for (name, (id, members)) in &self.groups {
            _ = writeln!(
                groups,
                "{name}:*:{id}:{}",
                members.iter().map(String::as_str).collect::<Vec<_>>().join(",")
            );
        }
        [("/etc/passwd", users), ("/etc/group", groups)]
    }

    /// Gives files their owners. For another user than root, every account stands for that user, so that it can run any server.
    pub(crate) fn apply(&self, host: &mut HostConfig) {
        host.hidden = self.hidden.iter().map(Into::into).collect();
        for (path, (user, group, mode, is_folder)) in &self.files {
            // A key that root lends to a group must not become the user's own, or servers refuse its permissions.
            let is_lent =
                user == "root" && group != "root" && mode & 0o007 == 0 && !is_folder && mode & 0o100 == 0;
            let owners = match host.user.id {
                0 => {
                    [self.users.get(user).map_or(0, |it| it.id), self.groups.get(group).map_or(0, |it| it.0)]
                }
                own => [if is_lent { 0 } else { own }, host.user.group],
            };
            host.attributes.insert(path.clone(), [owners[0], owners[1], *mode]);
            host.folders.extend(is_folder.then(|| path.clone()));
        }
    }
}

/// A number for an account of the system, which hardly depends on the other accounts.
fn free_number(name: &str, is_taken: &dyn Fn(u32) -> bool) -> u32 {
    let first = 101 + crc32fast::hash(name.as_bytes()) % 800;
    (first..).find(|&id| !is_taken(id)).unwrap_or(first)
}
