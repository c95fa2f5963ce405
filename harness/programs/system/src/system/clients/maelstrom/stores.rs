//! The key-value stores. Each returns old values as often as its guarantee allows, by draws from the seed.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use stormglass_core::random::Draws;

use super::rpc::{KEY_DOES_NOT_EXIST, NOT_SUPPORTED, PRECONDITION_FAILED};

/// A request to the sequential store misses at most this many changes.
const LAG_MAX: u64 = 31;

/// The reply to a request for a key with this value, and the value that it writes.
pub(super) fn execute(request: &Value, current: Option<&Value>) -> (Value, Option<Value>) {
    let write = |kind: &str, field: &str| (json!({ "type": kind }), Some(request[field].clone()));
    match (request["type"].as_str(), current) {
        (Some("read"), Some(value)) => (json!({ "type": "read_ok", "value": value }), None),
        (Some("write"), _) => write("write_ok", "value"),
        (Some("cas"), Some(value)) if *value == request["from"] => write("cas_ok", "to"),
        (Some("cas"), Some(value)) => {
            (error(PRECONDITION_FAILED, &format!("the value is {value}, not {}", request["from"])), None)
        }
        (Some("cas"), None) if request["create_if_not_exists"] == true => write("cas_ok", "to"),
        (Some("read" | "cas"), None) => (error(KEY_DOES_NOT_EXIST, "key does not exist"), None),
        _ => (unsupported(request), None),
    }
}

pub(super) fn unsupported(request: &Value) -> Value {
    error(NOT_SUPPORTED, &format!("this service has no request of the type {}", request["type"]))
}

fn error(code: u64, text: &str) -> Value {
    json!({ "type": "error", "code": code, "text": text })
}

/// A store whose changes are numbered. A request that changes nothing there is executed in an earlier state, but never before the last
/// request of its sender.
#[derive(Clone, Default)]
pub(super) struct Sequential {
    /// The values of each key, each after the number of its change.
    versions: BTreeMap<String, Vec<(u64, Value)>>,
    latest: u64,
    /// The state that each sender has last seen.
    seen: BTreeMap<String, u64>,
}

impl Sequential {
    pub(super) fn execute(&mut self, sender: &str, key: String, request: &Value, draws: &mut Draws) -> Value {
        let (versions, seen) =
            (self.versions.entry(key).or_default(), self.seen.entry(sender.to_owned()).or_default());
        *seen = draws.between((*seen).max(self.latest.saturating_sub(LAG_MAX)), self.latest);
        let old = versions.iter().rev().find(|(number, _)| number <= seen).map(|(_, value)| value);
        let (reply, written) = execute(request, old);
        if written.is_none() || written.as_ref() == old {
            return reply;
        }
        let (reply, written) = execute(request, versions.last().map(|(_, value)| value));
        if let Some(value) = written {
            self.latest += 1;
            versions.push((self.latest, value));
        }
        *seen = self.latest;
        reply
    }
}

/// Two replicas. Each request goes to one of them, and at times one sends its writes to the other.
#[derive(Clone, Default)]
pub(super) struct LastWriteWins([Replica; 2]);

#[derive(Clone, Default)]
struct Replica {
    /// A Lamport clock.
    clock: u64,
    values: BTreeMap<String, (Timestamp, Value)>,
    /// The keys that it has written since it last sent them.
    unsent: Vec<String>,
}

/// The clock of a replica, and its index, which breaks ties.
type Timestamp = (u64, usize);

impl LastWriteWins {
    pub(super) fn execute(&mut self, key: String, request: &Value, draws: &mut Draws) -> Value {
        let [first, second] = &mut self.0;
        match draws.below(8) {
            0 => first.send_to(second),
            1 => second.send_to(first),
            _ => {}
        }
        let index = draws.below(2) as usize;
        let replica = &mut self.0[index];
        let (reply, written) = execute(request, replica.values.get(&key).map(|(_, value)| value));
        if let Some(value) = written {
            replica.clock += 1;
            replica.values.insert(key.clone(), ((replica.clock, index), value));
            replica.unsent.push(key);
        }
        reply
    }
}

impl Replica {
    fn send_to(&mut self, other: &mut Replica) {
        other.clock = other.clock.max(self.clock);
        for key in self.unsent.drain(..) {
            let own = &self.values[&key];
            if other.values.get(&key).is_none_or(|(timestamp, _)| *timestamp < own.0) {
                other.values.insert(key, own.clone());
            }
        }
    }
}
