//! Finds the requests that were executed twice, because their first answer was lost.
//!
//! A callee may recognise the second request by its content, and a repeated update may be harmless. So only a second row or a second resource
//! is a violation, and other repeated writes are undecided.

use std::ops::RangeInclusive;

use stormglass_core::finding::Sign;
use stormglass_core::time::Time;

use super::findings::{Findings, check};
use crate::system::host::calls::{Call, Ending, REQUEST_NUMBER, body_of, find, header};
use crate::system::host::member::Member;
use crate::system::host::stack_state::StackState;

/// What a callee has done while it executed a request.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Effects {
    inserts: usize,
    other_writes: usize,
    /// Whether it has synced a file or added to a value. Other writes may be conditional, and change nothing.
    has_changed_data: bool,
}

pub(super) fn judge(state: &StackState, member: &Member, findings: &mut Findings) {
    let calls = state.wiretap.calls_since(Time::ZERO);
    let is_own = |call: &Call| call.caller == member.address || member.is_suite(call.caller);
    let lost = calls.iter().filter(|it| {
        !is_own(it) && is_unsafe_to_repeat(it) && has_succeeded(it) && it.ending != Ending::Answered
    });
    for first in lost.filter(|it| it.ending != Ending::Open) {
        findings.judged(check::ONCE, 1);
        let Some(second) = repetition(first, &calls, member) else { continue };
        let (caller, callee, name) =
            (member.service_of(first.caller), member.service_of(first.callee), first.class());
        let effects = effects(first, &calls, state).zip(effects(second, &calls, state));
        let proof = match effects {
            _ if is_second_resource(first, second) => "created something both times".to_owned(),
            Some((one, other)) if one.inserts > 0 && one.inserts == other.inserts => {
                "inserted rows both times".to_owned()
            }
            Some((one, other))
                if one != other && other.inserts + other.other_writes < one.inserts + one.other_writes =>
            {
                continue;
            }
            _ if id(first).is_some() && id(first) == id(second) => continue,
            _ if header(&first.request, "idempotency").is_some() => {
                if effects.is_some_and(|(one, other)| one == other && other.has_changed_data) {
                    findings.undecided(check::ONCE, format!("when the answer is lost, `{caller}` sends `{name}` again, and `{callee}` writes both times, so it may ignore the idempotency key"));
                }
                continue;
            }
            Some((_, other)) if other.inserts + other.other_writes > 0 => {
                findings.undecided(check::ONCE, format!("when the answer is lost, `{caller}` sends `{name}` again, and `{callee}` writes both times; send an `Idempotency-Key`, and let `{callee}` remember it"));
                continue;
            }
            _ => {
                findings.note(Sign::RepeatedRequest.note(callee, format!("when the answer is lost, `{caller}` sends `{name}` again, and `{callee}` executes it twice; that is harmless only if it is idempotent")));
                continue;
            }
        };
        let summary = format!(
            "`{caller}` has sent `{}` again after a lost answer, and `{callee}` has {proof}",
            first.name
        );
        let help =
            "send an idempotency key that the callee remembers, or do not repeat this request".to_owned();
        findings.violated(check::ONCE, format!("`{callee}` executes `{name}` twice"), summary, vec![help]);
    }
}

fn is_unsafe_to_repeat(call: &Call) -> bool {
    ["POST /", "PATCH /"].iter().any(|it| call.name.starts_with(it)) || call.is_accumulating()
}

fn has_succeeded(call: &Call) -> bool {
    let as_sent = Call { ending: Ending::Answered, ..call.clone() };
    call.executed.is_some() && as_sent.error().is_none() && call.status().is_none_or(|it| it < 300)
}

/// The later call with the same content. Both serve the same request to their caller, or else no other calls share a content.
fn repetition<'c>(first: &Call, calls: &[&'c Call], member: &Member) -> Option<&'c Call> {
    let number = REQUEST_NUMBER.to_ascii_lowercase();
    let content = |call: &'_ Call| {
        let body = if call.is_http() { body_of(&call.request) } else { &call.request };
        (
            call.request.split(|&it| it == b'\r').next().map(<[u8]>::to_vec),
            header(&call.request, &number).map(<[u8]>::to_vec),
            body.to_vec(),
        )
    };
    let is_alike = |it: &&&Call| {
        (member.service_of(it.caller), it.port, it.class())
            == (member.service_of(first.caller), first.port, first.class())
    };
    let (same, others): (Vec<&Call>, Vec<&Call>) =
        calls.iter().filter(is_alike).partition(|it| content(it) == content(first));
    let mut contents = Vec::from_iter(others.iter().map(|it| content(it)));
    contents.sort_unstable();
    let parents = |call: &Call| {
        Vec::from_iter(
            calls
                .iter()
                .filter(|it| it.callee == call.caller && it.is_open_at(call.began))
                .map(|it| it.began),
        )
    };
    let is_unique = same[0].began == first.began
        && same.iter().filter(|it| it.ending == Ending::Answered).count() <= 1
        && contents.len() > 1
        && contents.windows(2).all(|it| it[0] != it[1]);
    let is_for_same = |it: &Call| match &parents(first)[..] {
        [] => is_unique && parents(it).is_empty(),
        own => {
            it.caller == first.caller
                && parents(it).iter().any(|it| own.contains(it))
                && (is_unique || own.len() == 1 && parents(it) == own)
        }
    };
    let mut later =
        same.into_iter().filter(|it| first.ended.is_some_and(|ended| it.began >= ended) && has_succeeded(it));
    later.find(|it| is_for_same(it))
}

/// What an answer calls the thing that its request has created.
fn id(call: &Call) -> Option<String> {
    let json: Option<serde_json::Value> = serde_json::from_slice(body_of(&call.answer)).ok();
    let id = json.and_then(|it| Some(it.get("id").or(it.get("_id"))?.to_string()));
    id.or_else(|| Some(String::from_utf8_lossy(header(&call.answer, "location")?).into_owned()))
}

fn is_second_resource(first: &Call, second: &Call) -> bool {
    [first.status(), second.status()] == [Some(201); 2]
        && id(first).zip(id(second)).is_some_and(|(one, other)| one != other)
}

/// `None` if the callee has had other requests at that time.
fn effects(call: &Call, calls: &[&Call], state: &StackState) -> Option<Effects> {
    let span: RangeInclusive<Time> = call.began..=call.executed?;
    let overlaps = |it: &Call| {
        it.began <= *span.end() && it.executed.or(it.ended).is_none_or(|end| end >= *span.start())
    };
    if calls.iter().filter(|it| it.callee == call.callee && overlaps(it)).count() > 1 {
        return None;
    }
    let own = Vec::from_iter(
        calls.iter().filter(|it| it.caller == call.callee && span.contains(&it.began) && it.is_write()),
    );
    let is_insert = |it: &Call| {
        let text = it.request.to_ascii_uppercase();
        it.name == "INSERT"
            && it.error().is_none()
            && find(&it.answer, b"INSERT 0 0").is_none()
            && ["CONFLICT", "DUPLICATE", "IGNORE", "NOT EXISTS"]
                .iter()
                .all(|word| find(&text, word.as_bytes()).is_none())
    };
    let inserts = own.iter().filter(|it| is_insert(it)).count();
    let syncs = state.syncs.iter().filter(|(at, host)| *host == call.callee && span.contains(at)).count();
    let has_changed_data = syncs > 0 || own.iter().any(|it| it.is_accumulating());
    Some(Effects { inserts, other_writes: own.len() - inserts + syncs.min(1), has_changed_data })
}
