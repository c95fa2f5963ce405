//! The names, addresses, logs and file systems of the nodes of a group.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;
use stormglass_core::id::Address;
use stormglass_plan::problem::Problem;

use super::{Nodes, Program};

/// What a file system guarantees at a power loss.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FileSystem {
    /// Data is durable after a sync of its file, and a name after a sync of a folder.
    #[default]
    Posix,
    /// The sync of a file also covers names. A file that replaces another one by a rename has its data first, and one that was truncated
    /// and written again is durable after the next sync of any file, or after 5 seconds.
    Ext4,
}

/// How a host finds the address of a name.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Lookups {
    /// No fault of the network reaches it. It knows all names, but a container knows those of another one only while that runs.
    #[default]
    Local,
    /// It asks the nodes with that name. One that is down or cut off is missing from the answer.
    Remote,
}

/// A network that the containers of a group are on.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub struct Attachment {
    /// The name of the network. Each name of a container is also found as `NAME.NETWORK`.
    pub name: String,
    /// Further names that the group has on this network.
    #[serde(default)]
    pub aliases: Vec<String>,
}

pub(super) fn check(groups: &BTreeMap<String, Program>) -> Result<(), Problem> {
    let (mut hostnames, mut addresses) = (BTreeSet::new(), BTreeSet::new());
    let counted =
        |group: &Program| group.nodes.as_ref().filter(|it| matches!(it, Nodes::Count(_))).map(Nodes::count);
    let nodes = groups.values().try_fold(0_u32, |sum, group| Some(sum.saturating_add(counted(group)?)));
    for (name, group) in groups {
        check_networks(group, groups, &format!("params.program.{name}"))?;
        let at = |key: &str, index: usize| format!("params.program.{name}.{key}[{index}]");
        for (key, len) in [("hostnames", group.hostnames.len()), ("addresses", group.addresses.len())] {
            if len > 0 && group.nodes.as_ref().is_none_or(|nodes| nodes.count() as usize != len) {
                let problem = Problem::new(
                    format!("params.program.{name}.{key}"),
                    format!("`{key}` needs one item for each node"),
                );
                return Err(problem.help(format!("this list is for `nodes = {len}`")));
            }
        }
        for (key, names) in [("hostnames", &group.hostnames), ("aliases", &group.aliases)] {
            for (index, name) in names.iter().enumerate() {
                check_name(name, group.image.is_some()).map_err(|why| Problem::new(at(key, index), why))?;
                if key == "hostnames" && !hostnames.insert(name.to_ascii_lowercase()) {
                    let problem =
                        Problem::new(at(key, index), format!("another node already has the name `{name}`"));
                    return Err(problem.help("nodes can share the names in `aliases`"));
                }
            }
        }
        for (index, address) in group.addresses.iter().enumerate() {
            let is_own = match address.octets() {
                [10, 0, 0, last] => {
                    group.image.is_none() || nodes.is_none_or(|nodes| u32::from(last) <= nodes)
                }
                [10, 128, 0, _] => true,
                _ => false,
            };
            // Compose files use any range.
            let is_usable = address.is_private()
                || group.image.is_some() && (1..224).contains(&address.octets()[0]) && !address.is_loopback();
            if !is_usable || is_own || !addresses.insert(address) {
                let problem =
                    Problem::new(at("addresses", index), format!("a node cannot get the address {address}"));
                return Err(problem.expected(
                    "a private address that no other node has, outside of 10.0.0.0/24 and 10.128.0.0/24",
                ));
            }
        }
        if let Some(index) =
            group.logs.iter().position(|path| !path.trim_start_matches('!').starts_with(['/', '*']))
        {
            return Err(Problem::new(at("logs", index), "the path of a log must be absolute")
                .help("programs start in /data"));
        }
    }
    Ok(())
}

fn check_networks(group: &Program, groups: &BTreeMap<String, Program>, path: &str) -> Result<(), Problem> {
    let problem = |key: &str, why: &str| Problem::new(format!("{path}.{key}"), why);
    let named = [
        ("container-name", group.container_name.is_some()),
        ("networks", !group.networks.is_empty()),
        ("links", !group.links.is_empty()),
    ];
    if let Some((key, _)) = named.into_iter().find(|&(_, is_named)| is_named && group.image.is_none()) {
        return Err(problem(
            key,
            "only the container of an `image` has this; other hosts are on all networks",
        ));
    }
    if group.container_name.is_some() && group.nodes.as_ref().is_none_or(|nodes| nodes.count() != 1) {
        return Err(
            problem("container-name", "this name needs `nodes = 1`").help("several nodes have `hostnames`")
        );
    }
    let mut names =
        Vec::from_iter(group.container_name.iter().map(|name| ("container-name".to_owned(), name)));
    let containers =
        Vec::from_iter(groups.iter().filter(|(_, it)| it.image.is_some()).map(|(name, _)| &name[..]));
    for (alias, name) in &group.links {
        let key = format!("links.\"{alias}\"");
        if !containers.contains(&&name[..]) {
            return Err(Problem::unknown(format!("{path}.{key}"), "group with an image", name, &containers));
        }
        names.push((key, alias));
    }
    for (index, network) in group.networks.iter().enumerate() {
        if network.name.is_empty() {
            return Err(problem(&format!("networks[{index}].name"), "the name of a network cannot be empty"));
        }
        let aliases = network.aliases.iter().enumerate();
        names.extend(aliases.map(|(number, alias)| (format!("networks[{index}].aliases[{number}]"), alias)));
    }
    names
        .into_iter()
        .try_for_each(|(key, name)| check_name(name, true).map_err(|why| problem(&key, &why)))?;
    let is_wrong = |option: &String| option.is_empty() || option.contains(char::is_control);
    group.dns_options.iter().position(is_wrong).map_or(Ok(()), |index| {
        Err(problem(&format!("dns-options[{index}]"), "this is no option").expected("such as `timeout:1`"))
    })
}

/// The name of a container hides that which Stormglass gives to a host.
fn check_name(name: &str, is_container: bool) -> Result<(), String> {
    let is_label = |label: &str| {
        (1..64).contains(&label.len())
            && label.chars().all(|it| it.is_ascii_alphanumeric() || "-_".contains(it))
    };
    match name.parse::<Address>() {
        Ok(_) if is_container => Ok(()),
        Ok(_) => Err(format!("`{name}` is the name that Stormglass gives to a host")),
        Err(_) if name.eq_ignore_ascii_case("localhost") || name.parse::<std::net::IpAddr>().is_ok() => {
            Err(format!("`{name}` already has a meaning on every host"))
        }
        Err(_) if name.len() <= 253 && name.split('.').all(is_label) => Ok(()),
        Err(_) => Err(format!("`{name}` is not a host name: it may have letters, digits, `-`, `_` and dots")),
    }
}
