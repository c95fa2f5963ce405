//! The assertions of programs, in the protocol of Antithesis's SDKs.
//!
//! | a program | finds |
//! |---|---|
//! | with an SDK | `/usr/lib/libvoidstar.so`, whose random numbers follow the seed, or else the file in `$ANTITHESIS_SDK_LOCAL_OUTPUT` |
//! | that writes JSON itself | `$ANTITHESIS_OUTPUT_DIR/sdk.jsonl`; any other file with that name counts too |
//! | in a shell | `stormglass-assert always MESSAGE COMMAND…`, the same with `sometimes`, `stormglass-assert reachable MESSAGE`, the same with `unreachable`, and `stormglass-assert set-up` |
//! | that needs a time without faults | `$ANTITHESIS_STOP_FAULTS SECONDS` |
//!
//! An `always` that is false and an `unreachable` that is reached violate the check `assertions`. No fault excuses that. `sometimes` and `reachable` are
//! conditions, and so is the evaluation of an `always` that must be reached. The message identifies an assertion. Other events become lines of the log, and guidance is not used.
//! The library counts the edges of instrumented code.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use stormglass_core::coverage::Coverage;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::{Verdict, Violation};

use super::clients::excerpt;
use super::computer::{noticing, printable};
use super::event::Event;
use super::given_files::HostFile;
use super::group::interned;
use super::layout::Member;
use super::programs::{Cx, Programs};
use super::supervisor::Supervisor;

pub(super) const CHECK: &str = "assertions";
const OUTPUT_FILE: &str = "/dev/antithesis/sdk.jsonl";
const STOP_FAULTS: &str = "/dev/antithesis/stop-faults";
const LOCAL_OUTPUT: &str = "ANTITHESIS_SDK_LOCAL_OUTPUT";
pub(super) const ENVIRONMENT: [(&str, &str); 3] = [
    ("ANTITHESIS_OUTPUT_DIR", "/dev/antithesis"),
    (LOCAL_OUTPUT, OUTPUT_FILE),
    ("ANTITHESIS_STOP_FAULTS", STOP_FAULTS),
];
/// The messenger gets the kind, the message, the status of the command, and the command.
const SCRIPT: &str = r#"#!/bin/sh
kind=$1 message=$2 status=
if [ $# -gt 2 ]; then shift 2; "$@"; status=$?; fi
exec /dev/antithesis/assert "$kind" "$message" "$status" "$*"
"#;
const MOST_ASSERTIONS: usize = 10_000;
const LONGEST_RECORD: usize = 16 << 20;
/// A report has this many characters of the details.
const LONGEST_DETAILS: usize = 2_000;

/// The files that a host needs for this.
pub(super) fn files() -> Vec<HostFile> {
    let file = |path: &str, bytes, permissions| HostFile { path: path.to_owned(), bytes, permissions };
    vec![
        file("/usr/lib/libvoidstar.so", stormglass_linux::sdk_library(), 0o755),
        file("/usr/bin/stormglass-assert", SCRIPT.into(), 0o755),
        file("/dev/antithesis/assert", stormglass_linux::messenger(), 0o755),
        file(STOP_FAULTS, stormglass_linux::messenger(), 0o755),
        file(OUTPUT_FILE, Vec::new(), 0o666),
    ]
}

/// The files whose content is read. A scenario may have set the variables to other paths.
pub(super) fn file_patterns(variable: &dyn Fn(&str) -> Option<String>) -> Vec<String> {
    let own = variable(LOCAL_OUTPUT)
        .filter(|path| !path.is_empty())
        .map(|path| format!("*/{}", path.trim_start_matches(['.', '/'])));
    ["*/sdk.jsonl".to_owned()].into_iter().chain(own).collect()
}

/// What the programs of a run have asserted, by the kind and the message.
#[derive(Clone, Default)]
pub(super) struct Assertions {
    known: BTreeMap<String, Seen>,
    /// Whether an SDK has introduced itself.
    pub(super) has_sdk: bool,
}

#[derive(Clone)]
struct Seen {
    /// Its text with the place where it was first seen.
    name: String,
    has_held: bool,
    was_refuted: bool,
}

/// The unfinished records of each process of a host.
#[derive(Clone, Default)]
pub(super) struct Reader(BTreeMap<i32, Vec<u8>>);

impl Reader {
    /// A record can have several lines. Returns the events that are no assertions.
    pub(super) fn read(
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
    pub(super) fn is_unfinished(&self) -> bool {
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
    } else if record["antithesis_setup"]["status"] == "complete" && !Supervisor::of(cx).is_signalled {
        cx.emit(Event::Output("the set-up is complete".to_owned()));
        Supervisor::change(member, cx, |supervisor| supervisor.is_signalled = true);
    } else if record.get("antithesis_sdk").is_some() {
        Supervisor::of(cx).assertions.has_sdk = true;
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
    let what = format!("{kind} \"{}\"", excerpt(assertion["message"].as_str().or(assertion["id"].as_str())?));
    let (file, line) =
        (assertion["location"]["file"].as_str().unwrap_or_default(), &assertion["location"]["begin_line"]);
    let place = (!file.is_empty()).then(|| format!("{}:{line}", printable(file.as_bytes())));
    let known = &mut Supervisor::of(cx).assertions.known;
    if known.len() == MOST_ASSERTIONS && !known.contains_key(&what) {
        cx.emit(Event::Error(format!("programs have more than {MOST_ASSERTIONS} assertions; what varies belongs in their details, and not in their messages")));
        return Some(());
    }
    let name = || {
        place
            .as_ref()
            .map_or(what.clone(), |place| format!("{what} at {}", place.rsplit('/').next().unwrap_or(place)))
    };
    let seen = known.entry(what.clone()).or_insert_with(|| Seen {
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
    match kind {
        "always" if must_hit => cx.sometimes(interned(&format!("{name} is evaluated")), is_hit),
        "sometimes" | "reachable" => noticing::sometimes(cx, interned(&name), is_hit && holds),
        _ => {}
    }
    if is_new && is_refuted {
        let evidence = place
            .map(|place| format!("at {place}"))
            .into_iter()
            .chain(details.map(|it| format!("details: {it}")));
        let what = format!("{what} is {}", if kind == "always" { "false" } else { "reached" });
        cx.emit(Event::Refuted { what, evidence: evidence.collect() });
    } else if is_new && holds {
        cx.emit(Event::Held(format!(
            "{name} holds{}",
            details.map(|it| format!(": {it}")).unwrap_or_default()
        )));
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

/// The check `assertions`, with the number of those that were evaluated.
#[derive(Clone, Default)]
pub(super) struct AssertionsHold(u64);

impl AssertionsHold {
    fn judge(&mut self, at: Time, host: Address, event: &Event) -> Verdict {
        self.0 += u64::from(matches!(event, Event::Held(_) | Event::Refuted { .. }));
        let Event::Refuted { what, evidence } = event else { return Verdict::Ok };
        Violation {
            at: Some(at),
            evidence: evidence.clone(),
            ..Violation::new(CHECK, format!("on {host}, {what}"))
        }
        .into()
    }
}

impl Monitor<Programs> for AssertionsHold {
    fn name(&self) -> &'static str {
        CHECK
    }

    fn about(&self) -> &'static str {
        "no program reports that an `always` is false, or that an `unreachable` is reached"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _: &dyn View<Programs>) -> Verdict {
        self.judge(at, node.into(), event)
    }

    fn on_client_event(
        &mut self,
        at: Time,
        client: ClientId,
        event: &Event,
        _: &dyn View<Programs>,
    ) -> Verdict {
        self.judge(at, client.into(), event)
    }

    fn on_end(&mut self, _: Time, world: &dyn View<Programs>) -> Verdict {
        match world
            .cluster()
            .nodes()
            .iter()
            .find(|&&id| world.node(id).is_some_and(|node| node.computer.asserted.is_unfinished()))
        {
            Some(node) => Verdict::unknown(
                CHECK,
                format!("a program on {node} has written an assertion whose JSON does not end"),
            ),
            None => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("assertions", self.0, 0))
    }
}
