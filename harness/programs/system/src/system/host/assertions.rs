//! The assertions of programs, in the protocol of Antithesis's SDKs.
//!
//! `docs/reference/assertions.md` has the rules.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use stormglass_core::commons::Noticed;
use stormglass_core::evidence::IS_EVALUATED;
use stormglass_core::time::Duration;

use super::cluster_state::{ClusterState, Seen};
use super::context::Cx;
use super::event::{Event, Held};
use super::member::Member;
use crate::system::output::text::{excerpt, interned, printable};

const MOST_ASSERTIONS: usize = 10_000;
const LONGEST_RECORD: usize = 16 << 20;
/// A report has this many characters of the details.
const LONGEST_DETAILS: usize = 2_000;

/// The unfinished records of each process of a host.
#[derive(Clone, Default)]
pub(crate) struct Reader(BTreeMap<i32, Vec<u8>>);

impl Reader {
    /// A record can have several lines. Returns the events that are no assertions.
    pub(crate) fn read(
        &mut self,
        process: i32,
        bytes: &[u8],
        member: &Member,
        cx: &mut Cx<'_>,
    ) -> Vec<String> {
        let mut text = self.0.remove(&process).unwrap_or_default();
        text.extend_from_slice(bytes);
        let (mut rest, mut events) = (&text[..], Vec::new());
        // Some SDKs write each token by itself.
        while text.trim_ascii_end().ends_with(b"}") || text.ends_with(b"\n") || text.len() > LONGEST_RECORD {
            let mut records = serde_json::Deserializer::from_slice(rest).into_iter::<Value>();
            let record = match records.next() {
                None => return events,
                Some(Ok(record)) => {
                    rest = &rest[records.byte_offset()..];
                    record
                }
                Some(Err(error)) if error.is_eof() && rest.len() <= LONGEST_RECORD => break,
                Some(Err(_)) => {
                    let line = rest
                        .trim_ascii_start()
                        .split_inclusive(|&byte| byte == b'\n')
                        .next()
                        .unwrap_or_default();
                    rest = &rest.trim_ascii_start()[line.len()..];
                    salvaged(line)
                }
            };
            events.extend(take(&record, member, cx));
        }
        self.0.insert(process, rest.to_vec());
        events
    }

    /// Whether a process has left a record unfinished.
    pub(crate) fn is_unfinished(&self) -> bool {
        self.0.values().any(|text| text.ends_with(b"\n") && !text.trim_ascii().is_empty())
    }
}

/// What can be read of a line that is no strict JSON. Details can have any data, such as half of a surrogate pair, or a number of 400 digits.
fn salvaged(line: &[u8]) -> Value {
    #[derive(Deserialize)]
    struct Record {
        antithesis_assert: Fields,
    }
    #[derive(Deserialize, Serialize)]
    struct Fields {
        hit: bool,
        must_hit: bool,
        assert_type: String,
        condition: Option<bool>,
        message: Option<String>,
        id: Option<String>,
        location: Option<Value>,
    }
    // Python writes these words for numbers that JSON lacks.
    let text = String::from_utf8_lossy(line)
        .replace("-Infinity", "null")
        .replace("Infinity", "null")
        .replace("NaN", "null");
    serde_json::from_str(&text).unwrap_or_else(|_| match serde_json::from_str(&text) {
        Ok(Record { antithesis_assert }) => {
            let mut fields = json!(antithesis_assert);
            fields["details"] = text
                .split_once("\"details\":")
                .map(|(_, rest)| rest.trim().strip_suffix("}}").unwrap_or(rest))
                .into();
            json!({ "antithesis_assert": fields })
        }
        Err(_) if text.contains("antithesis_assert") => json!({ "antithesis_assert": text }),
        Err(_) => text.into(),
    })
}

/// The messenger has run with these arguments.
pub(super) fn told(words: &[String], member: &Member, cx: &mut Cx<'_>) -> Result<(), String> {
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let record = match words[..] {
        ["/dev/antithesis/assert", "set-up", ..] => json!({ "antithesis_setup": { "status": "complete" } }),
        [_, kind @ ("always" | "sometimes"), message, status, command] if !status.is_empty() => {
            // A command that the shell cannot find has not tested anything.
            if ["126", "127"].contains(&status) {
                return Err(format!("`stormglass-assert` cannot run `{}`", excerpt(command)));
            }
            json!({ "antithesis_assert": { "assert_type": kind, "message": message, "hit": true, "must_hit": kind == "sometimes", "condition": status == "0", "details": command } })
        }
        [_, kind @ ("reachable" | "unreachable"), message, "", _] if !message.is_empty() => {
            json!({ "antithesis_assert": { "assert_type": "reachability", "message": message, "hit": true, "must_hit": kind == "reachable" } })
        }
        ["/dev/antithesis/assert", ..] => {
            return Err("`stormglass-assert` needs `always` or `sometimes` with a message and a command, `reachable` or `unreachable` with a message, or `set-up`".to_owned());
        }
        _ => {
            let seconds =
                words.get(1).and_then(|it| it.parse::<f64>().ok()).filter(|it| (0.0..1e9).contains(it));
            let span = seconds
                .map(|it| Duration::from_nanos((it * 1e9) as u64))
                .ok_or("`$ANTITHESIS_STOP_FAULTS` needs a number of seconds")?;
            cx.commons().quiet = cx.commons().quiet.max(Some(span));
            return Ok(());
        }
    };
    take(&record, member, cx);
    Ok(())
}

/// Returns the text of a record that is an event.
fn take(record: &Value, member: &Member, cx: &mut Cx<'_>) -> Option<String> {
    if let Some(assertion) = record.get("antithesis_assert") {
        if evaluate(assertion, cx).is_none() {
            cx.emit(Event::Error(format!(
                "a program has reported an assertion that cannot be read: {}",
                excerpt(assertion.to_string())
            )));
        }
    } else if record["antithesis_setup"]["status"] == "complete" && !ClusterState::of(cx).is_signalled {
        cx.emit(Event::Output("the set-up is complete".to_owned()));
        ClusterState::change(member, cx, |state| state.is_signalled = true);
    } else if record.get("antithesis_sdk").is_some() {
        ClusterState::of(cx).assertions.has_sdk = true;
    } else if record.get("antithesis_guidance").is_none() {
        return Some(shortened(record));
    }
    None
}

/// `None` if the record lacks a field.
fn evaluate(assertion: &Value, cx: &mut Cx<'_>) -> Option<()> {
    let (is_hit, must_hit) = (assertion["hit"].as_bool()?, assertion["must_hit"].as_bool()?);
    let (kind, holds) = match assertion["assert_type"].as_str()? {
        "reachability" => (if must_hit { "reachable" } else { "unreachable" }, must_hit),
        kind @ ("always" | "sometimes") => (kind, is_hit && assertion["condition"].as_bool()?),
        _ => return None,
    };
    let message = assertion["message"].as_str().or(assertion["id"].as_str())?;
    let what = format!("{kind} \"{}\"", excerpt(message));
    let key = format!("{kind} {:?}", message.trim());
    let (file, line) =
        (assertion["location"]["file"].as_str().unwrap_or_default(), &assertion["location"]["begin_line"]);
    let place = (!file.is_empty()).then(|| format!("{}:{line}", printable(file.as_bytes())));
    let known = &mut ClusterState::of(cx).assertions.known;
    if known.len() == MOST_ASSERTIONS && !known.contains_key(&key) {
        cx.emit(Event::Error(format!("programs have more than {MOST_ASSERTIONS} assertions; what varies belongs in their details, and not in their messages")));
        return Some(());
    }
    let name = || {
        place
            .as_ref()
            .map_or(what.clone(), |place| format!("{what} at {}", place.rsplit('/').next().unwrap_or(place)))
    };
    let seen = known.entry(key.clone()).or_insert_with(|| Seen {
        name: name(),
        has_held: false,
        was_refuted: false,
    });
    let is_refuted = is_hit && !holds && kind != "sometimes";
    let is_new =
        is_hit && !std::mem::replace(if holds { &mut seen.has_held } else { &mut seen.was_refuted }, true);
    let (name, details) = (
        seen.name.clone(),
        Some(&assertion["details"]).filter(|it| !it.is_null() && **it != json!({})).map(shortened),
    );
    // A name has only the beginning of a long message, which other conditions may share.
    let checksum = match what.ends_with("…\"") {
        true => format!(" #{:08x}", crc32fast::hash(key.as_bytes())),
        false => String::new(),
    };
    match kind {
        "always" if must_hit => cx.sometimes(interned(&format!("{name}{checksum}{IS_EVALUATED}")), is_hit),
        "sometimes" | "reachable" => {
            cx.sometimes(interned(&format!("{name}{checksum}")), is_hit && holds);
            // Saved plans wait for the name without a checksum.
            cx.commons().noticed.extend((is_hit && holds).then(|| Noticed::Condition(interned(&name))));
        }
        _ => {}
    }
    if is_new && is_refuted {
        let evidence = place
            .map(|place| format!("at {place}"))
            .into_iter()
            .chain(details.map(|it| format!("details: {it}")));
        let what = format!("{what} is {}", if kind == "always" { "false" } else { "reached" });
        cx.emit(Event::Refuted { what, assertion: key, evidence: evidence.collect() });
    } else if is_new && holds {
        let line = format!("{name} holds{}", details.map(|it| format!(": {it}")).unwrap_or_default());
        cx.emit(Event::Held(Held { line, assertion: key }));
    }
    Some(())
}

fn shortened(value: &Value) -> String {
    let text = printable(value.as_str().map_or_else(|| value.to_string(), str::to_owned).as_bytes());
    match text.char_indices().nth(LONGEST_DETAILS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}
