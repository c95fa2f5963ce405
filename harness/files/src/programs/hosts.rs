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
    /// and written again is written back when it is closed.
    Ext4,
}

/// How a host finds the address of a name.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Lookups {
    /// It knows all names, whatever happens.
    #[default]
    Local,
    /// It asks the nodes with that name. One that is down or cut off is missing from the answer, as a stopped container is in Docker.
    Remote,
}

pub(super) fn check(groups: &BTreeMap<String, Program>) -> Result<(), Problem> {
    let (mut hostnames, mut addresses) = (BTreeSet::new(), BTreeSet::new());
    let counted =
        |group: &Program| group.nodes.as_ref().filter(|it| matches!(it, Nodes::Count(_))).map(Nodes::count);
    let nodes = groups.values().try_fold(0_u32, |sum, group| Some(sum.saturating_add(counted(group)?)));
    for (name, group) in groups {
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
