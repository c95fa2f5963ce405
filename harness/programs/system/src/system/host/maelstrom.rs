//! What the nodes and clients of Maelstrom share: their ids, and messages such as `{"src":"c1","dest":"n0","body":{"type":"read","msg_id":3}}`.

use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::random::Draws;

use super::member::Member;
use crate::system::output::text::excerpt;
use crate::system::settings::maelstrom::Maelstrom;

pub(crate) const SERVICES: [&str; 4] = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];
/// The services run on a client, where no fault of a node reaches them.
pub(crate) const SERVICES_HOST: ClientId = ClientId(0);

/// A message with the text that its sender wrote, so that the receiver gets every number and the order of keys unchanged.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Envelope {
    /// A random number, by which a copy is recognized. The answer of a service has that of its request.
    pub(crate) id: u64,
    pub(crate) src: String,
    pub(crate) dest: String,
    line: String,
    has_id: bool,
}

/// A new id. Every JSON library reads a number of this size exactly.
pub(crate) fn new_id(draws: &mut Draws) -> u64 {
    draws.below(1 << 53)
}

impl Envelope {
    pub(crate) fn new(id: u64, src: &str, dest: &str, body: &Value) -> Envelope {
        let line = format!("{{\"src\":{},\"dest\":{},\"body\":{body}}}", json!(src), json!(dest));
        Envelope { id, src: src.to_owned(), dest: dest.to_owned(), line, has_id: false }
    }

    /// Reads a line of a node. The error says what is wrong with it.
    pub(crate) fn parse(id: u64, line: &str) -> Result<Envelope, String> {
        let message: Value = serde_json::from_str(line).map_err(|error| {
            format!(
                "that is not JSON ({error}); each line must be one message, and logs belong on standard error"
            )
        })?;
        let text = |key: &str| {
            message[key]
                .as_str()
                .map(str::to_owned)
                .ok_or_else(|| format!("a message needs the text `{key}`"))
        };
        let (src, dest) = (text("src")?, text("dest")?);
        if !message["body"].is_object() {
            return Err("a message needs the object `body`".to_owned());
        }
        Ok(Envelope { id, src, dest, line: line.trim().to_owned(), has_id: message.get("id").is_some() })
    }

    pub(crate) fn body(&self) -> Value {
        serde_json::from_str(&self.line).map_or(Value::Null, |mut message: Value| message["body"].take())
    }

    /// The line that a node reads. As in Maelstrom, it has an `id`.
    pub(crate) fn input(&self) -> String {
        match self.has_id {
            true => format!("{}\n", self.line),
            false => format!("{{\"id\":{},{}\n", self.id, &self.line[1..]),
        }
    }
}

impl fmt::Debug for Envelope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut body = self.body();
        let kind = body.as_object_mut().and_then(|fields| fields.remove("type")).unwrap_or_default();
        let kind = kind.as_str().unwrap_or("message");
        f.write_str(&excerpt(format!("{kind} [{} to {}] {body}", self.src, self.dest)))
    }
}

impl Maelstrom {
    /// Whether this host is a node that speaks the protocol.
    pub(super) fn is_spoken_by(member: &Member) -> bool {
        let both = member.settings.maelstrom.zip(member.address.node());
        both.is_some_and(|(settings, node)| settings.nodes(member).contains(&node))
    }

    pub(crate) fn nodes(self, member: &Member) -> &[NodeId] {
        self.group.map_or(member.layout.cluster.nodes(), |group| member.layout.nodes_of(group))
    }

    /// The id of the node at this position.
    pub(crate) fn node_id(self, index: usize) -> String {
        format!("n{}", index as u64 + u64::from(self.first_id))
    }

    /// The ids of all nodes.
    pub(crate) fn node_ids(self, member: &Member) -> Vec<String> {
        (0..self.nodes(member).len()).map(|index| self.node_id(index)).collect()
    }

    /// The node or client with this id.
    pub(crate) fn host(self, id: &str, member: &Member) -> Option<Address> {
        let number: u64 = id.get(1..)?.parse().ok()?;
        if id == format!("c{number}") {
            let client = Address::from(ClientId(number.try_into().ok()?));
            return member.layout.cluster.index_of(client).map(|_| client);
        }
        let index = number.checked_sub(self.first_id.into())? as usize;
        self.nodes(member).get(index).filter(|_| id == self.node_id(index)).map(|&node| node.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_reads_what_another_one_wrote_with_an_id() {
        let input = |line| Envelope::parse(7, line).map(|envelope| envelope.input());
        let fields = r#""src":"n0","dest":"n1","body":{"b":123456789012345678901234567890,"a":1.0}}"#;
        let (plain, forwarded) = (format!(" {{{fields}"), format!("{{\"id\":2,{fields}"));
        assert_eq!(input(&plain).unwrap(), format!("{{\"id\":7,{fields}\n"));
        assert_eq!(input(&forwarded).unwrap(), format!("{forwarded}\n"));
        for (line, why) in [("hello", "not JSON"), ("[]", "`src`"), (r#"{"src":"a","dest":"b"}"#, "`body`")] {
            assert!(input(line).unwrap_err().contains(why), "{line}");
        }
    }
}
