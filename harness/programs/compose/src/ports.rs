//! The ports that services publish. Docker cannot give one port of the machine to two containers.

use std::collections::BTreeMap;

use crate::keys::{self, Notes};
use crate::node::{Node, Result};

/// The service and its port for each protocol and port of the machine, by the address of the machine. An empty one stands for all.
#[derive(Default)]
pub(crate) struct Published(BTreeMap<(String, u16), BTreeMap<String, (String, u16)>>);

struct Port<'n> {
    address: &'n str,
    /// `None` if Docker chooses one, also from a range.
    published: Option<u16>,
    /// The first one of a range.
    target: u16,
    protocol: String,
}

impl Published {
    /// Adds the ports of a service, and returns those of TCP in its containers, each with a port of the machine if it has a fixed one.
    pub(crate) fn add(
        &mut self,
        name: &str,
        service: &Node,
        replicas: u32,
        notes: &mut Notes,
    ) -> Result<BTreeMap<u16, Option<u16>>> {
        let (mut targets, mut conflict) = (BTreeMap::new(), None);
        for item in service.items_of("ports")? {
            let Port { address, published, target, protocol } = port(item, notes)?;
            targets.extend((protocol == "tcp").then_some((target, published)));
            let Some(published) = published else { continue };
            let (users, own) = (self.0.entry((protocol, published)).or_default(), (name.to_owned(), target));
            let is_rival = |other: &&(String, u16)| **other != own;
            let rival = match address {
                "" => users.values().find(is_rival),
                _ => [address, ""].into_iter().filter_map(|it| users.get(it)).find(is_rival),
            };
            let why = match rival {
                Some((other, _)) => Some(format!("`{other}` already publishes the port {published}")),
                None => (replicas > 1)
                    .then(|| format!("its {replicas} replicas cannot all publish the port {published}")),
            };
            conflict = conflict.or(why);
            users.entry(address.to_owned()).or_insert(own);
        }
        if let Some(why) = conflict {
            notes.add_refusal(name, &why);
        }
        Ok(targets)
    }
}

fn port<'n>(item: &'n Node, notes: &mut Notes) -> Result<Port<'n>> {
    let [address, published, target, protocol] = match item.as_text() {
        Some(text) => {
            let (text, protocol) = text.split_once('/').unwrap_or((text, ""));
            let (rest, target) = text.rsplit_once(':').unwrap_or(("", text));
            let (address, published) = rest.rsplit_once(':').unwrap_or(("", rest));
            [address, published, target, protocol]
        }
        None => {
            keys::check(item, &keys::PORT, "ports.", notes)?;
            let text = |key| item.text_of(key).map(Option::unwrap_or_default);
            [text("host_ip")?, text("published")?, text("target")?, text("protocol")?]
        }
    };
    let wrong = || item.error("this must be a port such as `8080:80`");
    let first =
        |range: &str| range.split('-').next().unwrap_or_default().trim().parse::<u16>().map_err(|_| wrong());
    let is_chosen = published.is_empty() || published.contains('-') && !target.contains('-');
    Ok(Port {
        address: Some(address.trim_matches(['[', ']'])).filter(|&it| it != "0.0.0.0").unwrap_or_default(),
        published: (!is_chosen).then(|| first(published)).transpose()?.filter(|&it| it != 0),
        target: first(target)?,
        protocol: if protocol.is_empty() { "tcp".to_owned() } else { protocol.to_ascii_lowercase() },
    })
}
