//! The services that nodes can use: three key-value stores, and a source of timestamps.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use stormglass_core::random::Draws;

use super::stores::{LastWriteWins, Sequential, execute, unsupported};
use crate::system::host::maelstrom::Envelope;

#[derive(Clone, Default)]
pub(super) struct Services {
    linearizable: BTreeMap<String, Value>,
    sequential: Sequential,
    last_write_wins: LastWriteWins,
    timestamps: u64,
    /// The answer to each request by its id, so that a request that is sent again is executed only once.
    answers: BTreeMap<u64, Envelope>,
}

impl Services {
    pub(super) fn answer(&mut self, request: &Envelope, draws: &mut Draws) -> Envelope {
        if let Some(answer) = self.answers.get(&request.id) {
            return answer.clone();
        }
        let body = request.body();
        let key = body["key"].to_string();
        let mut reply = match &request.dest[..] {
            "lin-kv" => {
                let (reply, written) = execute(&body, self.linearizable.get(&key));
                self.linearizable.extend(written.map(|value| (key, value)));
                reply
            }
            "seq-kv" => self.sequential.execute(&request.src, key, &body, draws),
            "lww-kv" => self.last_write_wins.execute(key, &body, draws),
            _ if body["type"] == "ts" => {
                self.timestamps += 1;
                json!({ "type": "ts_ok", "ts": self.timestamps - 1 })
            }
            _ => unsupported(&body),
        };
        reply["in_reply_to"] = body["msg_id"].clone();
        let answer = Envelope::new(request.id, &request.dest, &request.src, &reply);
        self.answers.insert(request.id, answer.clone());
        answer
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::random::{CausalId, Purpose, Seed};

    use super::*;

    /// Returns a function that sends a request with an id from a node, and returns the reply.
    fn service(name: &'static str) -> impl FnMut(u64, &str, Value) -> Value {
        let mut services = Services::default();
        let mut draws = Draws::new(CausalId::root(Seed(0), Purpose::Workload), Purpose::Workload);
        move |id, node, body| services.answer(&Envelope::new(id, node, name, &body), &mut draws).body()
    }

    fn write(value: u64) -> Value {
        json!({ "type": "write", "key": "x", "value": value })
    }

    fn read() -> Value {
        json!({ "type": "read", "key": "x" })
    }

    #[test]
    fn a_cas_compares_and_creates_only_on_request() {
        let mut call = service("lin-kv");
        let cas = |from: u64, creates: bool| json!({ "type": "cas", "key": "x", "from": from, "to": 5, "create_if_not_exists": creates });
        assert_eq!(call(1, "n0", cas(1, false))["code"], 20);
        assert_eq!(call(2, "n0", cas(1, true))["type"], "cas_ok");
        assert_eq!(call(3, "n0", cas(1, true))["code"], 22);
        assert_eq!(call(4, "n1", read())["value"], 5);
        assert_eq!(call(5, "n1", json!({ "type": "ts" }))["code"], 10);
    }

    #[test]
    fn a_repeated_request_is_executed_once() {
        let mut call = service("lin-tso");
        assert_eq!([7, 7, 8].map(|id| call(id, "n0", json!({ "type": "ts" }))["ts"].clone()), [0, 0, 1]);
    }

    #[test]
    fn sequential_reads_are_stale_but_never_go_back() {
        let (mut call, mut seen) = (service("seq-kv"), Vec::new());
        for value in 1..100 {
            call(3 * value, "n0", write(value));
            assert_eq!(call(3 * value + 1, "n0", read())["value"], value);
            seen.push(call(3 * value + 2, "n1", read())["value"].as_u64().unwrap_or(0));
        }
        assert!(seen.is_sorted() && seen.iter().zip(1..).any(|(&seen, written)| seen < written));
        call(1000, "n1", json!({ "type": "write", "key": "y", "value": 1 }));
        assert_eq!(call(1001, "n1", read())["value"], 99);
    }

    #[test]
    fn the_replicas_of_last_write_wins_differ_and_then_agree() {
        let mut call = service("lww-kv");
        let stale = (1..50).filter(|&value| {
            call(2 * value, "n0", write(value));
            call(2 * value + 1, "n0", read())["value"] != value
        });
        assert!(stale.count() > 0);
        let late: Vec<Value> = (100..200).map(|id| call(id, "n0", read())["value"].clone()).collect();
        assert!(late[50..].iter().all(|value| *value == late[99]));
    }
}
