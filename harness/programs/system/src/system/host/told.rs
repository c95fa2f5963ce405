//! What the closures of a test in Rust tell the simulation, on any of its hosts.

use stormglass_core::finding::Sign;
use stormglass_plan::script::CHECK as SCRIPT;
use stormglass_plan::script::TASKS_LEFT;

use super::cluster_state::ClusterState;
use super::context::Cx;
use super::event::{Event, Failure};
use super::journal::Entry;
use super::member::Member;
use crate::system::output::text::printable;

/// A story shows this many characters of an event.
const SHOWN: usize = 400;

/// Returns whether these words are such a report. It gets no answer.
pub(super) fn take(words: &[String], member: &Member, cx: &mut Cx<'_>) -> bool {
    match words {
        [verb, kind, json, text] if verb == "emit" => {
            let (kind, json) = (kind.clone(), json.clone());
            let text = printable(
                text.char_indices()
                    .nth(SHOWN)
                    .map_or_else(|| text.clone(), |(end, _)| format!("{}…", &text[..end]))
                    .as_bytes(),
            );
            if member.settings.script.is_some() {
                let entry = Entry::Event { kind: kind.clone(), json: json.clone(), text: text.clone() };
                ClusterState::of(cx).journal.add(member.address, entry);
            }
            let host = if member.runs_script() { SCRIPT.to_owned() } else { member.hostname(member.address) };
            cx.emit(Event::Emitted { host, kind, json, text });
        }
        [verb, place, message] if verb == "panic" => {
            cx.emit(Event::Panicked(Failure::new(message, Some(place))));
        }
        [verb, text] if verb == "advise" => {
            cx.emit(Event::Note(Sign::TestCode.note("closure", printable(text.as_bytes()))));
        }
        [verb] if verb == "tasks-left" => cx.emit(Event::Note(Sign::OpenTask.note(SCRIPT, TASKS_LEFT))),
        _ => return false,
    }
    true
}
