//! The keys of a group that place it in the network: its networks with their aliases, and its settings of TCP and of lookups.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use toml::{Table, Value};

use crate::keys::{self, Notes};
use crate::node::{Node, Result};
use crate::project::Project;
use crate::service::set;

/// The settings of the kernel that the model follows.
const SYSCTLS: [&str; 10] = [
    "net.core.somaxconn",
    "net.ipv4.ip_local_port_range",
    "net.ipv4.ip_nonlocal_bind",
    "net.ipv4.tcp_fin_timeout",
    "net.ipv4.tcp_keepalive_intvl",
    "net.ipv4.tcp_keepalive_probes",
    "net.ipv4.tcp_keepalive_time",
    "net.ipv4.tcp_retries2",
    "net.ipv4.tcp_syn_retries",
    "net.ipv6.ip_nonlocal_bind",
];

/// Checks the networks at the top level, also those that no service uses. `services` are those that run, each with its replicas.
pub(crate) fn check(project: &Project, services: &[(&Node, u32)], notes: &mut Notes) -> Result<()> {
    for (key, network) in project.root.entries_of("networks")? {
        keys::check(network, &keys::NETWORK, "networks.", notes)?;
        if let Some(address) = contested_address(key.name(), network, services) {
            notes.add(format!(
                "Docker may give the fixed address {address} to a container that starts earlier, which is not tested; give the network `{}` an `ip_range` without it",
                key.name()
            ));
        }
    }
    Ok(())
}

/// A fixed address among those that Docker gives to the other containers of a network. It counts them from the start of the subnet.
fn contested_address(key: &str, network: &Node, services: &[(&Node, u32)]) -> Option<Ipv4Addr> {
    let pool = network.get("ipam")?.get("config")?.items().ok()?.first()?;
    let first: Ipv4Addr =
        pool.get("ip_range").or(pool.get("subnet"))?.name().split('/').next()?.parse().ok()?;
    let (mut fixed, mut others) = (Vec::<Ipv4Addr>::new(), 0);
    for (service, replicas) in services {
        let own = service.entries_of("networks").ok()?;
        let attachment = own.iter().find(|(name, _)| name.name() == key).map(|(_, it)| it);
        match attachment.and_then(|it| it.get("ipv4_address")) {
            Some(address) => fixed.extend(address.name().parse::<Ipv4Addr>()),
            None if attachment.is_some() || own.is_empty() && key == "default" => others += replicas,
            None => {}
        }
    }
    // The subnet itself and the gateway have the first two.
    fixed.into_iter().find(|it| others > 0 && it.to_bits().wrapping_sub(first.to_bits()) < 2 + others)
}

pub(crate) fn add(
    service: &Node,
    replicas: u32,
    project: &Project,
    group: &mut Table,
    notes: &mut Notes,
) -> Result<()> {
    set(group, "networks", Some(networks(service, project, notes)?));
    let attachments = service.entries_of("networks")?.iter();
    match Vec::from_iter(attachments.filter_map(|(_, it)| it.get("ipv4_address")))[..] {
        [] => {}
        [address] if replicas == 1 => set(group, "addresses", Some(vec![address.text()?])),
        [.., last] => {
            return Err(keys::refusal(
                last,
                "several fixed addresses for one service, or one for several replicas",
            ));
        }
    }
    set(group, "sysctls", service.get("sysctls").map(|it| sysctls(it, notes)).transpose()?);
    let mut options = service.items_of("dns_opt")?.iter().map(Node::text).collect::<Result<Vec<_>>>()?;
    // The resolver answers only over UDP.
    options.extract_if(.., |it| *it == "use-vc").for_each(|it| notes.add_idle(format!("dns_opt.{it}")));
    set(group, "dns-options", Some(options).filter(|it| !it.is_empty()));
    Ok(())
}

/// They are in the order in which Docker asks them for a name.
fn networks(service: &Node, project: &Project, notes: &mut Notes) -> Result<Vec<Value>> {
    let (written, mut all) = (service.entries_of("networks")?, Vec::new());
    let usual = written.is_empty().then(|| (service.with_text("default"), service.with_entries([])));
    for (key, attachment) in written.iter().chain(&usual) {
        keys::check(attachment, &keys::ATTACHMENT, "networks.", notes)?;
        let undeclared = key.with_entries([]);
        let network = match project.declared("networks", key) {
            Err(_) if key.name() == "default" => &undeclared,
            declared => declared?,
        };
        let name = name_of(key.name(), network, project)?;
        let priority = attachment.get("gw_priority").map_or(Ok(0), |it| {
            it.name().parse::<i64>().map_err(|_| it.error("this must be a whole number"))
        })?;
        let mut aliases =
            attachment.items_of("aliases")?.iter().map(Node::text).collect::<Result<Vec<_>>>()?;
        // Several files can add the same alias.
        let mut seen = BTreeSet::new();
        aliases.retain(|&alias| seen.insert(alias));
        all.push((Reverse(priority), network.flag_of("internal")?, name, aliases));
    }
    all.sort();
    let table = |(_, _, name, aliases): (_, _, String, Vec<&str>)| {
        let mut table = Table::from_iter([("name".to_owned(), name.into())]);
        set(&mut table, "aliases", Some(aliases).filter(|it| !it.is_empty()));
        table.into()
    };
    Ok(all.into_iter().map(table).collect())
}

/// Unless a network has a name of its own or exists outside of the project, its name begins with that of the project.
fn name_of(key: &str, network: &Node, project: &Project) -> Result<String> {
    let own = network.text_of("name")?.filter(|it| !it.is_empty());
    Ok(match (own, network.get("external")) {
        (Some(name), _) => name.to_owned(),
        (None, Some(external)) if external.as_text().is_none() => {
            external.text_of("name")?.unwrap_or(key).to_owned()
        }
        (None, Some(external)) if external.flag()? => key.to_owned(),
        _ => format!("{}_{key}", project.name),
    })
}

fn sysctls(node: &Node, notes: &mut Notes) -> Result<Table> {
    let mut table = Table::new();
    for (name, place) in node.entries()? {
        let (name, value) = (name.name().trim().replace('/', "."), place.name());
        if !SYSCTLS.contains(&&name[..]) {
            notes.add_idle(format!("sysctls.{name}"));
        } else if value.trim().is_empty() || value.split_whitespace().any(|it| it.parse::<u32>().is_err()) {
            return Err(place
                .error(format!("the value of {name} must consist of whole numbers that are not negative")));
        } else {
            table.insert(name, value.into());
        }
    }
    Ok(table)
}
