//! The request for each operation, and what a reply means.

use serde_json::{Value, json};
use stormglass_core::history::Outcome;
use stormglass_core::op::kv::KvRet;
use stormglass_plan::workload::Operations;

use crate::system::clients::consumer::Consumer;
use crate::system::clients::lines::{BadLine, described, lists, number, numbers, registers};
use crate::system::output::text::excerpt;
use crate::system::settings::maelstrom::Maelstrom;
use crate::system::workloads::operation::{Operation, Returned};

pub(super) const NOT_SUPPORTED: u64 = 10;
pub(super) const KEY_DOES_NOT_EXIST: u64 = 20;
pub(super) const PRECONDITION_FAILED: u64 = 22;
/// After an error with one of these codes, the operation has not happened and never will.
const DEFINITE: [u64; 9] = [1, NOT_SUPPORTED, 11, 12, 14, KEY_DOES_NOT_EXIST, 21, PRECONDITION_FAILED, 30];

/// The body of the request, without its `msg_id`.
pub(super) fn request(op: &Operation, settings: Maelstrom, consumer: &Consumer) -> Value {
    let offsets =
        || Value::from_iter(consumer.offsets(op).into_iter().map(|(key, offset)| (key.to_string(), offset)));
    match op {
        Operation::Read { key } => json!({ "type": "read", "key": key }),
        Operation::Write { key, value } => json!({ "type": "write", "key": key, "value": value }),
        Operation::Cas { key, expect, value } => {
            json!({ "type": "cas", "key": key, "from": expect, "to": value })
        }
        Operation::Txn(_) | Operation::Registers(_) => json!({ "type": "txn", "txn": described(op).2 }),
        Operation::Send { key, message } => json!({ "type": "send", "key": key.to_string(), "msg": message }),
        Operation::Poll { .. } | Operation::Rewind { .. } => json!({ "type": "poll", "offsets": offsets() }),
        Operation::Commit => json!({ "type": "commit_offsets", "offsets": offsets() }),
        Operation::Resume { keys } => {
            json!({ "type": "list_committed_offsets", "keys": Value::from_iter((0..*keys).map(|key| key.to_string())) })
        }
        Operation::Add { element } if settings.topology.is_some() => {
            json!({ "type": "broadcast", "message": element })
        }
        Operation::Add { element } => json!({ "type": "add", "element": element }),
        Operation::Increase { amount } => json!({ "type": "add", "delta": amount }),
        Operation::Echo { text } => json!({ "type": "echo", "echo": text }),
        _ => json!({ "type": op.kind() }),
    }
}

/// The outcome of an operation that may have happened. A read has no effect, so it has failed.
pub(super) fn indefinite(op: &Operation, why: String) -> Outcome<Returned> {
    match op {
        Operation::Read { .. }
        | Operation::ReadSet
        | Operation::ReadCounter
        | Operation::Poll { .. }
        | Operation::Rewind { .. }
        | Operation::Resume { .. } => Outcome::Fail(why.into()),
        _ => Outcome::Info(why.into()),
    }
}

/// The outcome in the body of a reply. The error completes `an answer that …`.
pub(super) fn outcome(
    op: &Operation,
    reply: &Value,
    settings: Maelstrom,
) -> Result<Outcome<Returned>, String> {
    let expected =
        format!("{}_ok", request(op, settings, &Consumer::default())["type"].as_str().unwrap_or_default());
    if reply["type"] == expected {
        return returned(op, reply, settings).map(Outcome::Ok);
    }
    if reply["type"] != "error" {
        return Err(format!("has neither the type `{expected}` nor `error`"));
    }
    let why = || {
        let text = reply["text"].as_str().map(|text| format!(": {text}")).unwrap_or_default();
        excerpt(format!("error {}{text}", reply["code"]))
    };
    Ok(match (op, reply["code"].as_u64()) {
        (Operation::Read { .. }, Some(KEY_DOES_NOT_EXIST)) => Outcome::Ok(Returned::Kv(KvRet::Value(None))),
        (Operation::Cas { .. }, Some(KEY_DOES_NOT_EXIST | PRECONDITION_FAILED)) => {
            Outcome::Ok(Returned::Kv(KvRet::Swapped(false)))
        }
        (_, Some(code)) if DEFINITE.contains(&code) => Outcome::Fail(why().into()),
        _ => indefinite(op, why()),
    })
}

fn returned(op: &Operation, reply: &Value, settings: Maelstrom) -> Result<Returned, String> {
    let field = |key: &str| reply.get(key).ok_or_else(|| format!("lacks `{key}`"));
    let no_number = || "has a `value` that is not a whole number".to_owned();
    Ok(match op {
        Operation::Read { .. } => Returned::Kv(KvRet::Value(match field("value")? {
            Value::Null => None,
            value => Some(value.as_u64().ok_or_else(no_number)?),
        })),
        Operation::Write { .. } => Returned::Kv(KvRet::Written),
        Operation::Cas { .. } => Returned::Kv(KvRet::Swapped(true)),
        Operation::Txn(steps) => lists(steps, field("txn")?).map_err(|bad| match bad {
            BadLine::Malformed(_) => "lacks the steps of the transaction in `txn`",
            BadLine::Garbage => "has a read that is not a list of numbers",
        })?,
        Operation::ReadSet => {
            let key = if settings.topology.is_some() { "messages" } else { "value" };
            Returned::Elements(
                numbers(field(key)?).map_err(|_| format!("has no list of numbers in `{key}`"))?,
            )
        }
        Operation::ReadCounter => Returned::Sum(field("value")?.as_i64().ok_or_else(no_number)?),
        Operation::Echo { .. } => {
            let echo = field("echo")?;
            Returned::Text(echo.as_str().map_or_else(|| echo.to_string(), str::to_owned))
        }
        Operation::Generate => Returned::Text(field("id")?.to_string()),
        Operation::Registers(_) => registers(op, field("txn")?).map_err(|bad| match bad {
            BadLine::Malformed(_) => "lacks the steps of the transaction in `txn`",
            BadLine::Garbage => "has a read that is not a number",
        })?,
        Operation::Send { .. } => {
            Returned::Offset(field("offset")?.as_u64().ok_or("has an `offset` that is not a whole number")?)
        }
        Operation::Poll { .. } | Operation::Rewind { .. } => Returned::Messages(
            Vec::new(),
            messages(field("msgs")?).ok_or("has no lists of offsets and messages in `msgs`")?,
        ),
        Operation::Resume { .. } => {
            let offsets = by_key(field("offsets")?)
                .and_then(|all| all.into_iter().map(|(key, it)| Some((key, it.as_u64()?))).collect());
            Returned::Offsets(offsets.ok_or("has no numbers in `offsets`")?)
        }
        _ => Returned::Done,
    })
}

/// The entries of an object whose keys are those of logs. Go writes `null` for an empty map or list.
fn by_key(object: &Value) -> Option<Vec<(u64, &Value)>> {
    let entries = if object.is_null() { None } else { Some(object.as_object()?) };
    entries
        .into_iter()
        .flatten()
        .filter(|(_, value)| !value.is_null())
        .map(|(key, value)| Some((key.parse().ok()?, value)))
        .collect()
}

fn messages(logs: &Value) -> Option<Vec<(u64, u64, u64)>> {
    let mut all = Vec::new();
    for (key, pairs) in by_key(logs)? {
        for pair in pairs.as_array()? {
            all.push((key, pair[0].as_u64()?, number(&pair[1]).ok()?));
        }
    }
    Some(all)
}
