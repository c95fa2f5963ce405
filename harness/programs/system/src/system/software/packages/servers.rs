//! The servers that are installed on this computer.
//!
//! Programs and libraries are the same wherever they are installed. A server also has accounts, a configuration and data, which its operator
//! has changed, or may not let others read. So servers are unpacked as if the computer lacked them, and programs do not see the installed ones' settings.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use crate::system::software::cache::sorted;

const DPKG: &str = "/var/lib/dpkg";
/// A script with one of these creates an account.
const CREATES_ACCOUNT: [&str; 5] = ["adduser", "useradd", "addgroup", "groupadd", "sysusers"];
const SETS_UP_SERVICE: &str = "deb-systemd-";

/// The packages of this computer.
pub(super) struct Computer {
    /// The paragraphs of each one in the status of dpkg.
    packages: BTreeMap<String, String>,
    /// The ones that create an account or a service, those from the same source that have settings, and all that need these. No part
    /// of the base system is among them.
    servers: BTreeSet<String>,
}

impl Computer {
    pub(super) fn read() -> Computer {
        let mut computer = Computer { packages: BTreeMap::new(), servers: BTreeSet::new() };
        for paragraph in fs::read_to_string(format!("{DPKG}/status")).unwrap_or_default().split("\n\n") {
            if field(paragraph, "Status").ends_with(" installed") {
                let text = computer.packages.entry(field(paragraph, "Package").to_owned()).or_default();
                *text += &format!("{}\n\n", paragraph.trim_end());
            }
        }
        computer.servers =
            servers(&computer.packages, &|name| info(name, "postinst") + &info(name, "preinst"));
        computer
    }

    pub(super) fn is_server(&self, package: &str) -> bool {
        self.servers.contains(package)
    }

    /// The names and the paragraphs of the other packages.
    pub(super) fn others(&self) -> impl Iterator<Item = (&String, &String)> {
        self.packages.iter().filter(|(name, _)| !self.is_server(name))
    }

    /// The words in the scripts with which these servers create their accounts.
    pub(super) fn words_for_accounts(&self, packages: &[String]) -> BTreeSet<String> {
        let scripts = self.among(packages).map(|name| info(name, "postinst") + &info(name, "preinst"));
        let text: String =
            scripts.filter(|it| CREATES_ACCOUNT.iter().any(|word| it.contains(word))).collect();
        text.split(|it: char| !it.is_alphanumeric() && !"_-".contains(it)).map(str::to_owned).collect()
    }

    /// The paths in `/etc` that only these servers have, and those that no package has and that are named after one of them.
    pub(super) fn settings_of(&self, packages: &[String]) -> BTreeSet<String> {
        let in_etc = |name: &String| {
            Vec::from_iter(
                info(name, "list").lines().filter(|path| path.starts_with("/etc/")).map(str::to_owned),
            )
        };
        let mut paths = BTreeSet::new();
        for name in self.among(packages) {
            let own = in_etc(name);
            let beside = own.iter().flat_map(|folder| sorted(Path::new(folder)));
            let is_named = |path: &std::path::PathBuf| {
                path.file_name().is_some_and(|it| it.display().to_string().starts_with(name))
            };
            paths.extend(beside.filter(is_named).map(|path| path.display().to_string()));
            paths.extend(own);
        }
        if !paths.is_empty() {
            self.others().flat_map(|(name, _)| in_etc(name)).for_each(|path| _ = paths.remove(&path));
        }
        let is_inside = |path: &str| {
            Path::new(path).ancestors().skip(1).any(|it| it.to_str().is_some_and(|it| paths.contains(it)))
        };
        paths.iter().filter(|path| !is_inside(path)).cloned().collect()
    }

    fn among<'p>(&self, packages: &'p [String]) -> impl Iterator<Item = &'p String> {
        packages.iter().filter(|name| self.is_server(name))
    }
}

fn info(package: &str, ending: &str) -> String {
    let read = |suffix: &&str| fs::read_to_string(format!("{DPKG}/info/{package}{suffix}.{ending}")).ok();
    ["", ":amd64"].iter().find_map(read).unwrap_or_default()
}

fn field<'p>(paragraph: &'p str, name: &str) -> &'p str {
    paragraph.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':')).unwrap_or_default().trim()
}

/// The name in `perl:any (>= 5)`.
fn name_in(relation: &str) -> &str {
    relation.trim().split([' ', ':']).next().unwrap_or_default()
}

fn servers(packages: &BTreeMap<String, String>, scripts: &dyn Fn(&str) -> String) -> BTreeSet<String> {
    let mut providers = BTreeMap::<&str, Vec<&str>>::new();
    for (name, text) in packages {
        for provided in field(text, "Provides").split_terminator(',').map(name_in).chain([name.as_str()]) {
            providers.entry(provided).or_default().push(name);
        }
    }
    // For each dependency of a package, the installed packages that fulfil it.
    let needs = |text: &str| -> Vec<Vec<&str>> {
        let relations =
            ["Pre-Depends", "Depends"].into_iter().flat_map(|key| field(text, key).split_terminator(','));
        relations
            .map(|it| it.split('|').filter_map(|it| providers.get(name_in(it))).flatten().copied().collect())
            .collect()
    };
    let needs = BTreeMap::from_iter(packages.iter().map(|(name, text)| (name.as_str(), needs(text))));
    let is_base = |text: &str| {
        field(text, "Essential") == "yes" || ["required", "important"].contains(&field(text, "Priority"))
    };
    let mut open =
        Vec::from_iter(packages.iter().filter(|(_, text)| is_base(text)).map(|(name, _)| name.as_str()));
    let mut base = BTreeSet::new();
    while let Some(name) = open.pop() {
        if base.insert(name) {
            open.extend(needs[name].iter().filter_map(|choices| choices.first()));
        }
    }
    let others = Vec::from_iter(needs.keys().copied().filter(|name| !base.contains(name)));
    let has_state = |name: &&str| {
        let text = scripts(name);
        text.contains(SETS_UP_SERVICE) || CREATES_ACCOUNT.iter().any(|word| text.contains(word))
    };
    let mut servers = BTreeSet::from_iter(others.iter().copied().filter(has_state));
    let source = |name: &str| {
        Some(name_in(field(&packages[name], "Source"))).filter(|it| !it.is_empty()).unwrap_or(name).to_owned()
    };
    let sources = BTreeSet::from_iter(servers.iter().map(|name| source(name)));
    servers.extend(
        others
            .iter()
            .filter(|name| packages[**name].contains("\nConffiles:") && sources.contains(&source(name))),
    );
    loop {
        let is_lost =
            |choices: &Vec<&str>| !choices.is_empty() && choices.iter().all(|it| servers.contains(it));
        let more = Vec::from_iter(
            others.iter().copied().filter(|it| !servers.contains(it) && needs[it].iter().any(is_lost)),
        );
        if more.is_empty() {
            return servers.into_iter().map(str::to_owned).collect();
        }
        servers.extend(more);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_are_what_has_an_account_or_a_service_and_what_needs_that() {
        let packages = [
            ("shell", "Essential: yes\nPre-Depends: login (>= 1)", ""),
            ("login", "", "groupadd shadow"),
            ("db", "Depends: db-15, shell", ""),
            ("db-15", "Depends: store:any | missing, libdb", ""),
            ("db-common", "Source: tools (1.2)\nProvides: store", "adduser db"),
            ("db-client", "Source: tools\nConffiles:\n /etc/db 0", ""),
            ("libdb", "Source: tools", ""),
            ("proxy", "", "deb-systemd-helper enable proxy.service"),
            ("either", "Depends: proxy | libdb", ""),
        ];
        let status = packages.map(|(name, text, _)| (name.to_owned(), format!("Package: {name}\n{text}\n")));
        let scripts = |name: &str| packages.iter().find(|it| it.0 == name).unwrap().2.to_owned();
        assert_eq!(
            Vec::from_iter(servers(&status.into(), &scripts)),
            ["db", "db-15", "db-client", "db-common", "proxy"]
        );
    }
}
