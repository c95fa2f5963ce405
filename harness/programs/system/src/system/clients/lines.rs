//! The lines of JSON that a client program reads and writes.
//!
//! ```text
//! {"id":3,"type":"invoke","f":"cas","key":0,"value":[7,9]}      to the program
//! {"id":3,"type":"ok","swapped":false}                          from the program
//! ```

use serde_json::{Map, Value, json};
use stormglass_core::history::Outcome;
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::op::kv::KvRet;
use stormglass_core::op::lock::LockRet;
use stormglass_core::op::txn::{ListOp, Reads, RegisterOp};
use stormglass_plan::workload::Operations;

use super::consumer::Consumer;
use crate::system::output::text::excerpt;
use crate::system::workloads::kind::BALANCE;
use crate::system::workloads::operation::{Operation, Returned};

pub(super) type Fields = Map<String, Value>;

/// What is wrong with a line.
#[derive(Debug, PartialEq)]
pub(crate) enum BadLine {
    /// The client does not follow the format.
    Malformed(String),
    /// The client reports that a read has returned something that no client has written.
    Garbage,
}

fn malformed<T>(why: &str) -> Result<T, BadLine> {
    Err(BadLine::Malformed(why.to_owned()))
}

/// The line for an operation. `accounts` is that number of a bank.
pub(super) fn request(id: u64, op: &Operation, consumer: &Consumer, accounts: u64) -> String {
    let (f, key, value) = described(op);
    let bank =
        if accounts > 0 { format!(",\"accounts\":{accounts},\"balance\":{BALANCE}") } else { String::new() };
    format!(
        "{{\"id\":{id},\"type\":\"invoke\",\"f\":\"{f}\",\"key\":{key},\"value\":{}{bank}}}\n",
        consumer.value(op).unwrap_or(value)
    )
}

/// The fields `f`, `key` and `value` of an operation.
pub(crate) fn described(op: &Operation) -> (&'static str, Value, Value) {
    let step = |step: &RegisterOp| match step {
        RegisterOp::Read { key } => json!(["r", key, null]),
        RegisterOp::Write { key, value } => json!(["w", key, value]),
    };
    let value = match op {
        Operation::Write { value, .. } | Operation::Add { element: value } | Operation::Enqueue { value } => {
            json!(value)
        }
        Operation::Cas { expect, value, .. } => json!([expect, value]),
        Operation::Txn(steps) => return ("txn", Value::Null, steps_as_json(steps)),
        Operation::Registers(steps) => return ("txn", Value::Null, steps.iter().map(step).collect()),
        Operation::Send { key, message } => return ("send", json!(key), json!(message)),
        Operation::Increase { amount } => json!(amount),
        Operation::Echo { text } => json!(text),
        Operation::Bank(BankOp::Transfer { from, to, amount }) => json!([from, to, amount]),
        Operation::Resume { keys } => (0..*keys).collect(),
        _ => Value::Null,
    };
    (op.kind(), json!(op.key()), value)
}

/// `[["r",1,null],["append",1,5]]`.
fn steps_as_json(steps: &[ListOp]) -> Value {
    let step = |step: &ListOp| match step {
        ListOp::Read { key } => json!(["r", key, null]),
        ListOp::Append { key, value } => json!(["append", key, value]),
    };
    steps.iter().map(step).collect()
}

/// The fields of the line that answers the operation with this id.
pub(super) fn fields(id: u64, line: &str) -> Result<Fields, BadLine> {
    match serde_json::from_str(line) {
        Ok(Value::Object(fields)) if fields.get("id") == Some(&json!(id)) => Ok(fields),
        Ok(Value::Object(_)) => malformed(&format!("`id` must be {id}, as in the open operation")),
        _ => malformed("each line must be a JSON object; logs belong on standard error"),
    }
}

/// The outcome in an answer. Other fields are ignored, so a client can change the request and write it back.
pub(super) fn outcome(op: &Operation, fields: &Fields) -> Result<Outcome<Returned>, BadLine> {
    let reason = match fields.get("error") {
        None | Some(Value::Null) => "the client gave no reason".to_owned(),
        Some(Value::String(text)) => excerpt(text),
        Some(other) => excerpt(other.to_string()),
    };
    match fields.get("type").and_then(Value::as_str) {
        Some("ok") => returned(op, fields).map(Outcome::Ok),
        Some("fail") => Ok(Outcome::Fail(reason.into())),
        Some("info") => Ok(Outcome::Info(reason.into())),
        _ => malformed("`type` must be \"ok\", \"fail\" or \"info\""),
    }
}

fn returned(op: &Operation, fields: &Fields) -> Result<Returned, BadLine> {
    let value =
        |what: &str| fields.get("value").map_or_else(|| malformed(&format!("it needs `value`: {what}")), Ok);
    Ok(match op {
        Operation::Read { .. } => Returned::Kv(KvRet::Value(match value("a number, or null for none")? {
            Value::Null => None,
            value => Some(number(value)?),
        })),
        Operation::Write { .. } => Returned::Kv(KvRet::Written),
        Operation::Cas { .. } => match fields.get("swapped") {
            Some(&Value::Bool(swapped)) => Returned::Kv(KvRet::Swapped(swapped)),
            _ => return malformed("a cas needs `swapped`: true or false"),
        },
        Operation::Acquire { .. } | Operation::Use { .. } | Operation::Release { .. } => {
            Returned::Lock(lock(op, fields)?)
        }
        Operation::Txn(steps) => lists(steps, value("the steps, with the lists that were read")?)?,
        Operation::Add { .. } | Operation::Increase { .. } => Returned::Done,
        Operation::ReadSet => Returned::Elements(numbers(value("the list of all elements")?)?),
        Operation::ReadCounter => Returned::Sum(number(value("the sum")?)?),
        Operation::Echo { .. } => {
            let echo = value("the text")?;
            Returned::Text(echo.as_str().map_or_else(|| echo.to_string(), str::to_owned))
        }
        Operation::Generate => Returned::Text(value("the id")?.to_string()),
        Operation::Registers(_) => registers(op, value("the steps, with the values that were read")?)?,
        Operation::Bank(BankOp::Read) => {
            let balance = |(account, it): (u64, &Value)| {
                Ok((account, (!it.is_null()).then(|| number(it)).transpose()?))
            };
            let balances = value("the list of all balances")?.as_array().ok_or(BadLine::Garbage)?;
            Returned::Bank(BankRet::Balances((0..).zip(balances).map(balance).collect::<Result<_, _>>()?))
        }
        Operation::Bank(_) => match fields.get("refused") {
            Some(Value::Bool(true)) => Returned::Bank(BankRet::Declined),
            Some(Value::Bool(false)) | None => Returned::Bank(BankRet::Transferred),
            Some(_) => return malformed("`refused` must be true or false"),
        },
        Operation::Receive => Returned::Elements(numbers(value("the list of the messages")?)?),
        Operation::Send { .. } => Returned::Offset(number(
            fields.get("offset").map_or_else(|| malformed("a send needs `offset`"), Ok)?,
        )?),
        Operation::Poll { .. } | Operation::Rewind { .. } => Returned::Messages(
            Vec::new(),
            rows(value("a list of [KEY,OFFSET,NUMBER]")?)?.into_iter().map(<[u64; 3]>::into).collect(),
        ),
        Operation::Resume { .. } => Returned::Offsets(
            rows(value("a list of [KEY,OFFSET]")?)?.into_iter().map(<[u64; 2]>::into).collect(),
        ),
        Operation::Test { .. } => return malformed("only a test in Rust can execute this operation"),
        Operation::Enqueue { .. }
        | Operation::Ack
        | Operation::Commit
        | Operation::Command { .. }
        | Operation::Stack(_) => Returned::Done,
    })
}

fn lock(op: &Operation, fields: &Fields) -> Result<LockRet, BadLine> {
    let token = fields.get("token").and_then(|token| number(token).ok());
    match (op, fields.get("refused"), token) {
        (_, Some(Value::Bool(true)), _) => Ok(LockRet::Refused),
        (_, Some(refused), _) if !refused.is_boolean() => malformed("`refused` must be true or false"),
        (Operation::Release { .. }, ..) => Ok(LockRet::Released),
        (Operation::Acquire { .. }, _, Some(token)) => Ok(LockRet::Acquired(Some(token))),
        (_, _, Some(token)) => Ok(LockRet::UsedWith(token)),
        _ => malformed("it needs the number `token`, or `\"refused\":true`"),
    }
}

/// The lists that a transaction has read. `answered` has its steps, with a list in place of each null.
pub(crate) fn lists(steps: &[ListOp], answered: &Value) -> Result<Returned, BadLine> {
    let (asked, mut lists) = (steps_as_json(steps), Vec::new());
    let is_same = |index: usize| (0..2).all(|part| answered[index][part] == asked[index][part]);
    if answered.as_array().map(Vec::len) != Some(steps.len()) || !(0..steps.len()).all(is_same) {
        return malformed("the answer must have the steps of the transaction, in their order");
    }
    for (index, step) in steps.iter().enumerate() {
        if let ListOp::Read { .. } = step {
            lists.push(numbers(&answered[index][2])?);
        }
    }
    Ok(Returned::Lists(Reads(lists)))
}

/// The values that a transaction on registers has read. `answered` has its steps, with those values.
pub(crate) fn registers(op: &Operation, answered: &Value) -> Result<Returned, BadLine> {
    let (.., Value::Array(asked)) = described(op) else { return Err(BadLine::Garbage) };
    let is_same = |(index, step): (usize, &Value)| (0..2).all(|part| answered[index][part] == step[part]);
    if answered.as_array().map(Vec::len) != Some(asked.len()) || !asked.iter().enumerate().all(is_same) {
        return malformed("the answer must have the steps of the transaction, in their order");
    }
    let reads = (0..asked.len()).filter(|&index| asked[index][0] == "r").map(|index| &answered[index][2]);
    reads
        .map(|it| (!it.is_null()).then(|| number(it)).transpose())
        .collect::<Result<_, _>>()
        .map(|values| Returned::Registers(Reads(values)))
}

/// A list of lists with this many numbers each.
fn rows<const N: usize>(list: &Value) -> Result<Vec<[u64; N]>, BadLine> {
    let wrong = || BadLine::Malformed(format!("`value` must be a list of lists with {N} numbers"));
    list.as_array()
        .ok_or_else(wrong)?
        .iter()
        .map(|row| numbers(row)?.try_into().map_err(|_| wrong()))
        .collect()
}

/// Null is the empty list.
pub(crate) fn numbers(list: &Value) -> Result<Vec<u64>, BadLine> {
    match list {
        Value::Null => Ok(Vec::new()),
        Value::Array(items) => items.iter().map(number).collect(),
        _ => Err(BadLine::Garbage),
    }
}

/// Many drivers return a number as text.
pub(crate) fn number<T: std::str::FromStr>(value: &Value) -> Result<T, BadLine> {
    value.as_str().map_or_else(|| value.to_string().parse(), str::parse).map_err(|_| BadLine::Garbage)
}

#[cfg(test)]
mod tests {
    use super::*;

    const READ: Operation = Operation::Read { key: 1 };
    const CAS: Operation = Operation::Cas { key: 1, expect: 7, value: 9 };
    const USE: Operation = Operation::Use { lock: 1 };

    fn txn() -> Operation {
        Operation::Txn(vec![ListOp::Append { key: 1, value: 5 }, ListOp::Read { key: 2 }])
    }

    fn read(op: &Operation, line: &str) -> Result<Outcome<Returned>, BadLine> {
        outcome(op, &fields(3, line)?)
    }

    #[test]
    fn an_answer_has_the_result_of_its_kind_of_operation() {
        assert_eq!(
            request(3, &CAS, &Consumer::default(), 0),
            "{\"id\":3,\"type\":\"invoke\",\"f\":\"cas\",\"key\":1,\"value\":[7,9]}\n"
        );
        let ok = Outcome::Ok;
        for (op, fields, expected) in [
            (READ, r#""type":"ok","value":null"#, ok(Returned::Kv(KvRet::Value(None)))),
            (READ, r#""type":"ok","value":"12","f":"read""#, ok(Returned::Kv(KvRet::Value(Some(12))))),
            (CAS, r#""type":"ok","swapped":false"#, ok(Returned::Kv(KvRet::Swapped(false)))),
            (CAS, r#""type":"fail","error":"no leader""#, Outcome::Fail("no leader".into())),
            (CAS, r#""type":"info","error":[1]"#, Outcome::Info("[1]".into())),
            (USE, r#""type":"ok","token":4,"refused":false"#, ok(Returned::Lock(LockRet::UsedWith(4)))),
            (USE, r#""type":"ok","token":4,"refused":true"#, ok(Returned::Lock(LockRet::Refused))),
            (
                txn(),
                r#""type":"ok","value":[["append",1,5],["r",2,[3,"4"]]]"#,
                ok(Returned::Lists(Reads(vec![vec![3, 4]]))),
            ),
            (Operation::ReadSet, r#""type":"ok","value":[2,2]"#, ok(Returned::Elements(vec![2, 2]))),
        ] {
            assert_eq!(read(&op, &format!("{{\"id\":3,{fields}}}")), Ok(expected));
        }
    }

    #[test]
    fn a_malformed_line_has_no_outcome() {
        for (op, line, part) in [
            (READ, "connected", "JSON object"),
            (READ, r#"{"id":2,"type":"ok","value":1}"#, "`id` must be 3"),
            (READ, r#"{"id":3,"type":"invoke"}"#, "`type`"),
            (READ, r#"{"id":3,"type":"ok"}"#, "`value`"),
            (CAS, r#"{"id":3,"type":"ok","value":false}"#, "`swapped`"),
            (USE, r#"{"id":3,"type":"ok"}"#, "`token`"),
            (txn(), r#"{"id":3,"type":"ok","value":[["r",2,[]]]}"#, "steps"),
            (txn(), r#"{"id":3,"type":"ok","value":[["append",1,5],["r",1,[]]]}"#, "steps"),
        ] {
            assert!(matches!(read(&op, line), Err(BadLine::Malformed(why)) if why.contains(part)), "{line}");
        }
        assert_eq!(read(&READ, r#"{"id":3,"type":"ok","value":"1\u0000"}"#), Err(BadLine::Garbage));
    }
}
