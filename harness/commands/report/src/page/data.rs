//! The JSON data that the scripts of the page draw.
//!
//! To keep it small, events and operations are stored in columns, and strings are replaced by indices into a string table. Times are
//! in nanoseconds; the time of an event is stored as the difference to the previous event. Nodes and clients are stored as indices
//! into `members`, with -1 for none.

use std::borrow::Cow;
use std::io;

use serde::Serialize;
use stormglass_core::id::Address;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::Kind;
use stormglass_core::trace::Note;
use stormglass_explore::blame::{FailureRate, ForkMode};
use stormglass_explore::incident::Incident;
use stormglass_explore::recording::{
    ClockReading, Member, RecordedFault, RecordedOperation, Recording, RoleChange, StateSnapshot,
};

use super::Page;
use super::incident::IncidentData;
use super::outages::{Outage, outages};
use super::states::States;
use super::string_table::StringTable;
use crate::kind_name;

/// The incident marks this many losses of one crash. The log has the others.
const LOSSES: usize = 12;

/// The complete data.
#[derive(Serialize)]
pub(super) struct Data<'d> {
    end: u64,
    phases: Vec<(&'static str, u64)>,
    members: Vec<MemberData>,
    texts: Vec<Cow<'d, str>>,
    events: EventColumns,
    faults: Vec<FaultBand<'d>>,
    operations: OperationColumns,
    /// Changes of roles: time, member and new role. The role is `None` while the member is down.
    roles: Vec<(u64, i64, Option<&'static str>)>,
    /// Time, member, and the errors of its wall clock and its monotonic clock.
    clocks: Vec<(u64, i64, i64, i64)>,
    states: States<'d>,
    /// States were recorded once in this many steps.
    every: u64,
    outages: Vec<Outage>,
    /// When the violation was certain.
    violated: Option<u64>,
    decided: Option<Decision>,
    /// Failure probability over time: time, failing runs, all runs.
    curve: Vec<(u64, u64, u64)>,
    incident: IncidentData<'d>,
}

#[derive(Serialize)]
struct MemberData {
    name: String,
    node: bool,
    region: Option<String>,
}

/// The events of the trace, in columns.
#[derive(Default, Serialize)]
struct EventColumns {
    at: Vec<u64>,
    /// The index in `kinds`.
    kind: Vec<usize>,
    kinds: Vec<&'static str>,
    address: Vec<i64>,
    peer: Vec<i64>,
    text: Vec<u32>,
    /// The distance to the event that caused it, as a number of events. 0 if unknown.
    parent: Vec<usize>,
    /// What losses of power have undone, each with the index of its event.
    losses: Vec<(usize, String)>,
}

/// The operations, in columns.
#[derive(Default, Serialize)]
struct OperationColumns {
    client: Vec<i64>,
    op: Vec<u32>,
    at: Vec<u64>,
    /// The duration, or -1 if the operation did not complete.
    took: Vec<i64>,
    /// The first letter of each outcome: `ok`, `fail` or `info`.
    outcome: String,
    result: Vec<u32>,
    server: Vec<i64>,
    /// The indices of conflicting operations.
    conflicting: Vec<usize>,
}

#[derive(Serialize)]
struct FaultBand<'d> {
    name: &'d str,
    plan: String,
    at: u64,
    until: u64,
    on: Vec<i64>,
    effect: &'d str,
}

#[derive(Serialize)]
struct Decision {
    at: u64,
    fails: u64,
    of: u64,
    later: &'static str,
    /// Whether there is an earlier event. If not, the failure was inevitable from the beginning.
    before: bool,
    what: Vec<String>,
}

impl<'d> Data<'d> {
    pub(super) fn of(page: &Page<'d>, incident: &'d Incident) -> Data<'d> {
        let recording = page.recording;
        let places: SortedMap<Address, usize> =
            recording.members.iter().enumerate().map(|(place, member)| (member.address, place)).collect();
        let member = |address: Address| places.get(&address).copied();
        let number = |address: Option<Address>| address.and_then(member).map_or(-1, |place| place as i64);
        let mut texts = StringTable::default();
        let end = recording.report.stats.ended.max(last(recording));
        let names = &recording.report.host_names;
        let phases = recording.phases;
        let named = |Member { address, region }: &Member| MemberData {
            name: names.name(*address),
            node: address.node().is_some(),
            region: region.clone(),
        };
        let band = |fault: &'d RecordedFault| FaultBand {
            name: &fault.name,
            plan: names.text(&fault.plan),
            at: fault.at.as_nanos(),
            until: fault.until.unwrap_or(end).as_nanos(),
            on: fault.on.iter().map(|&address| number(Some(address))).collect(),
            effect: &fault.effect,
        };
        let part = |part: &RoleChange| (part.at.as_nanos(), number(Some(part.address)), part.role);
        let reading = |reading: &ClockReading| {
            (reading.at.as_nanos(), number(Some(reading.address)), reading.wall, reading.monotonic)
        };
        let chance = |chance: &FailureRate| (chance.after.as_nanos(), chance.fails, chance.runs);
        Data {
            end: end.as_nanos(),
            phases: vec![
                ("warm-up", phases.warm_up.as_nanos()),
                ("chaos", phases.chaos.as_nanos()),
                ("idle", phases.heal.as_nanos()),
                ("settle", phases.settle.as_nanos()),
                ("finish", phases.end.as_nanos()),
            ],
            members: recording.members.iter().map(named).collect(),
            events: events(recording, &mut texts, &number),
            faults: recording.faults.iter().map(band).collect(),
            operations: operations(&recording.operations, &mut texts, &number),
            roles: recording.role_changes.iter().map(part).collect(),
            clocks: recording.clocks.iter().map(reading).collect(),
            states: States::of(&recording.states, &member, &|state| is_near_violation(recording, state)),
            every: recording.every,
            outages: outages(&recording.report),
            violated: violated(recording).map(Time::as_nanos),
            decided: decision(page),
            curve: page.blame.map(|blame| blame.curve.iter().map(chance).collect()).unwrap_or_default(),
            incident: IncidentData::of(page, incident, &member),
            texts: texts.into_strings(),
        }
    }

    /// JSON that is safe inside a script element: `<` is escaped.
    pub(super) fn json(&self) -> io::Result<String> {
        Ok(serde_json::to_string(self)?.replace('<', "\\u003c"))
    }
}

fn last(recording: &Recording) -> Time {
    recording.trace.records.last().map_or(Time::ZERO, |record| record.at)
}

/// Whether a state is from the last second before the violation.
fn is_near_violation(recording: &Recording, state: &StateSnapshot) -> bool {
    let event = state.after.checked_sub(1).and_then(|last| recording.trace.records.get(last));
    let violated = violated(recording);
    event.zip(violated).is_some_and(|(event, violated)| {
        event.at <= violated && violated.since(event.at) <= Duration::from_secs(1)
    })
}

/// The time of the violation: from the verdict, or else when the last conflicting operation completed.
fn violated(recording: &Recording) -> Option<Time> {
    let violation = recording.report.verdict.violation()?;
    let conflicting = recording.operations.iter().filter(|operation| operation.conflicting);
    violation.at.or_else(|| conflicting.filter_map(|operation| operation.until).max())
}

fn decision(page: &Page<'_>) -> Option<Decision> {
    let blamed = page.blame.map(|blame| &blame.moment);
    let decided =
        blamed.or(page.failure.minimized.and_then(|minimized| minimized.moment.as_ref()))?.decided()?;
    Some(Decision {
        at: decided.after.after.as_nanos(),
        fails: decided.after.fails,
        of: decided.after.runs,
        later: later(decided.mode),
        before: decided.before.is_some(),
        what: decided.what.iter().take(4).map(|it| page.recording.report.host_names.text(it)).collect(),
    })
}

/// What was different in the repeated runs, as the end of the sentence with the number of failures.
const fn later(later: ForkMode) -> &'static str {
    match later {
        ForkMode::Reseeded => "",
        ForkMode::ReseededWithoutFaults => ", without any further fault",
    }
}

fn events<'d>(
    recording: &'d Recording,
    texts: &mut StringTable<'d>,
    number: &impl Fn(Option<Address>) -> i64,
) -> EventColumns {
    let records = &recording.trace.records;
    let mut events = EventColumns::default();
    let (mut previous, names) = (0, &recording.report.host_names);
    let mut losses = SortedMap::<_, usize>::new();
    for (index, record) in records.iter().enumerate() {
        if let Some(Note::LostChange(change)) = record.note() {
            let count = losses.entry((record.at, record.address)).or_default();
            *count += 1;
            events.losses.extend((*count <= LOSSES).then(|| (index, change.to_string())));
        }
        let at = record.at.as_nanos();
        events.at.push(at - previous);
        previous = at;
        let word = kind_name(record.kind);
        let known = events.kinds.iter().position(|&kind| kind == word);
        events.kind.push(known.unwrap_or(events.kinds.len()));
        events.kinds.extend(known.is_none().then_some(word));
        events.address.push(number(record.address));
        events.peer.push(number(record.peer));
        events.text.push(match record.kind {
            Kind::Fault | Kind::Phase => texts.index_of(names.text(&record.text)),
            _ => texts.index_of(&record.text),
        });
    }
    let parents = recording.trace.parents().into_iter().enumerate();
    events.parent = parents.map(|(index, parent)| parent.map_or(0, |parent| index - parent)).collect();
    events
}

fn operations<'d>(
    recorded: &'d [RecordedOperation],
    texts: &mut StringTable<'d>,
    number: &impl Fn(Option<Address>) -> i64,
) -> OperationColumns {
    let mut columns = OperationColumns::default();
    for (index, operation) in recorded.iter().enumerate() {
        columns.client.push(number(Some(operation.client)));
        columns.op.push(texts.index_of(&operation.op));
        columns.at.push(operation.at.as_nanos());
        columns.took.push(operation.until.map_or(-1, |until| until.since(operation.at).as_nanos() as i64));
        columns.outcome.push_str(&operation.outcome[..1]);
        columns.result.push(texts.index_of(&operation.result));
        columns.server.push(number(operation.server.map(Address::from)));
        if operation.conflicting {
            columns.conflicting.push(index);
        }
    }
    columns
}
