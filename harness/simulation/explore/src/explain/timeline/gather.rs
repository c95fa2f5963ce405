//! Collects what a timeline can show: operations, faults, crashes, events of nodes, and the messages that led to the
//! violation.

use stormglass_core::history::OperationId;
use stormglass_core::id::NodeId;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{Kind, Note, Record, parents};
use stormglass_core::verdict::Violation;
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::script;

use super::involved::{AFTERMATH, FAULTS, operations, outage, relevant_faults, suspects, unnamed_server};
use super::item::{Importance, Item, Subject};
use super::named::Named;
use super::path::{self, Path};
use super::wording::mentions;
use super::{
    TracedRun, UNEQUALLED, conditions, durability, exchange, fault, loss, news, roles, values, wording,
};
use crate::identity::accused;

/// A message is late if it took this long and several times longer than usual.
const LATE: Duration = Duration::from_millis(20);
/// An event is part of the violation if it has at least this many names and numbers, and the summary contains all of
/// them.
const NAMED: usize = 3;
/// At most this many crashes are needed.
const CRASHES: usize = 5;
/// Of this many events that no passing run has, the first ones are needed.
const UNUSUAL: usize = 3;

/// Everything that the timeline of this violation can show, in order of time. It will have about this many lines.
pub(super) fn gather(violation: &Violation, run: &TracedRun<'_>, lines: usize) -> Vec<Item> {
    let mut context = ViolationContext::new(violation, run);
    let records = run.events;
    let until = records.partition_point(|record| record.at <= context.violated_at);
    // When a script fails, its faults end at the same time.
    let last = context
        .path
        .shown
        .iter()
        .last()
        .filter(|_| run.plan.script.is_some() && violation.check == script::CHECK);
    let until = last.map_or(until, |last| last + 1);
    let mut items: Vec<Item> = (0..until).filter_map(|index| context.item(index)).collect();
    let shortly_before = Time::ZERO + context.violated_at.since(Time::ZERO).saturating_sub(AFTERMATH);
    let is_crowded = items.iter().filter(|item| item.needed).count() > lines * 3 / 4;
    let needs_room = |since: &Time| is_crowded || *since < shortly_before && items.len() > lines;
    if let Some(since) = context.words.since.filter(needs_room).map(|since| since.min(shortly_before)) {
        context.path.causes.retain(|index| context.path.shown.contains(index));
        items = (0..until).filter_map(|index| context.item(index)).collect();
        let routine = routine(&items, run);
        items.retain(|item| item.needed || item.at >= since && !routine.contains(&opening(item)));
    }
    // A verdict can name a fault that began while its clock still ran.
    items.extend(
        (until..records.len()).filter(|&index| context.names(index)).filter_map(|index| context.item(index)),
    );
    let suspects = suspects(violation, run, context.violated_at);
    let shown: SortedSet<OperationId> = context.operations.iter().chain(&suspects).copied().collect();
    items.extend(shown.iter().map(|id| context.operation(*id, suspects.contains(id))));
    // A single operation has no source if it has read nothing, so any write may be the lost one.
    let answered =
        if context.operations.len() == 1 { Vec::from_iter(shown) } else { context.operations.clone() };
    for loss in durability::items(&records[..until], &context.parents, run, violation, &answered) {
        context.keep_crash(&loss, &mut items);
        items.push(loss);
    }
    items.splice(..0, conditions::item(run, outage(violation, run).is_some()));
    items.extend(loss::decisive(violation, run, &context.parents, context.violated_at));
    if let Some((from, until)) = outage(violation, run) {
        items.extend(exchange::repeated(records, &context.parents, from, until));
    }
    sort_by_key(&mut items, |item| item.at);
    items
}

/// The openings of the events that also happen without faults: in the second half of the time before the first one.
fn routine(items: &[Item], run: &TracedRun<'_>) -> SortedSet<String> {
    let first = run.injected_faults.first().map_or(Time::ZERO, |injected| injected.at);
    let calm = (Time::ZERO + (first.since(Time::ZERO) / 2).max(AFTERMATH))..first;
    items.iter().filter(|item| item.is_event() && calm.contains(&item.at)).map(opening).collect()
}

/// The first three words of an item, without their numbers.
fn opening(item: &Item) -> String {
    item.shape.split_inclusive(' ').take(3).collect()
}

/// What is known about a violation while the items of its timeline are selected.
struct ViolationContext<'g> {
    violation: &'g Violation,
    run: &'g TracedRun<'g>,
    records: &'g [Record],
    parents: Vec<Option<usize>>,
    path: Path,
    /// The names and numbers in the summary of the violation.
    named: SortedSet<String>,
    accused: Vec<NodeId>,
    /// The parts of the run that its words name.
    words: Named,
    operations: Vec<OperationId>,
    /// The records that tell changes of roles and crashes, and the events that no passing run with the same faults has.
    turns: SortedSet<usize>,
    unusual: SortedSet<usize>,
    /// Without events, the messages that have led to roles and to earlier answers.
    details: SortedSet<usize>,
    /// The messages that have carried values, and those that stand in for events.
    carriers: SortedSet<usize>,
    news: SortedSet<usize>,
    /// When the violation was complete.
    violated_at: Time,
    /// The faults that are needed to understand the timeline.
    injected_faults: Vec<&'g InjectedFault>,
    /// The median time that messages take.
    flight: Duration,
}

impl<'g> ViolationContext<'g> {
    fn new(violation: &'g Violation, run: &'g TracedRun<'g>) -> ViolationContext<'g> {
        let records = run.events;
        let parents = parents(records);
        let end = records.last().map_or(Time::ZERO, |record| record.at);
        let completed = violation.operations.iter().filter_map(|&id| run.outline.operation(id).completed);
        let violated_at = completed.map(|moment| moment.at).chain(violation.at).max();
        let violated_at = outage(violation, run).map(|(_, until)| until).or(violated_at).unwrap_or(end);
        let delivered = records.iter().zip(&parents).filter(|(record, _)| record.kind == Kind::Deliver);
        let mut flights: Vec<Duration> =
            delivered.filter_map(|(record, parent)| Some(record.at.since(records[(*parent)?].at))).collect();
        flights.sort_unstable();
        let words = Named::of(violation, run, violated_at);
        let operations = operations(violation, run, &words.operations);
        let earlier = &records[..records.partition_point(|record| record.at <= violated_at)];
        let (mut roles, mut details, has_no_events) =
            (roles::changes(earlier), SortedSet::new(), news::stand_in(records));
        roles.retain(|&index| words.since.is_none_or(|since| since <= records[index].at));
        let answers = violation.operations.iter().rev().take(3).filter_map(|&id| path::answer(id, run));
        for start in roles.iter().rev().take(2).copied().chain(answers).filter(|_| has_no_events) {
            details.extend(path::chain(start, 1, records, &parents));
        }
        let crashes = (0..earlier.len())
            .rev()
            .filter(|&it| records[it].kind == Kind::Crash && is_of_node(&records[it]));
        let mut kinds = SortedSet::new();
        let is_unusual =
            |it: &usize| run.rarity(&records[*it])[1] && kinds.insert(super::kind_of(&records[*it]));
        ViolationContext {
            turns: roles.into_iter().chain(crashes.take(CRASHES)).collect(),
            unusual: (0..earlier.len()).filter(is_unusual).take(UNUSUAL).collect(),
            details,
            carriers: values::carriers(earlier, &parents, run, &operations, has_no_events)
                .into_iter()
                .collect(),
            news: if has_no_events { news::of(earlier, &parents) } else { SortedSet::new() },
            operations,
            words,
            violation,
            run,
            records,
            path: Path::of(violation, run, &parents),
            named: path::tokens(&violation.summary),
            accused: accused(violation),
            parents,
            violated_at,
            injected_faults: relevant_faults(violation, run, violated_at),
            flight: flights.get(flights.len() / 2).copied().unwrap_or_default(),
        }
    }

    /// Makes sure that the timeline has the crash that has caused a loss, or else the fault that stands for that crash.
    fn keep_crash(&self, loss: &Item, items: &mut Vec<Item>) {
        let from = self.records.partition_point(|record| record.at < loss.at);
        let is_cause = |record: &Record| match record.kind {
            Kind::Crash => Subject::host(record.address) == loss.subject,
            kind => kind == Kind::Fault && !record.ends_fault(),
        };
        let causes = (from..).zip(self.at(loss.at)).filter(|(_, record)| is_cause(record));
        for cause in causes.filter_map(|(index, _)| self.item(index)) {
            let cause = Item { needed: true, named: true, ..cause };
            match items
                .iter_mut()
                .find(|it| (it.at, &it.subject, &it.text) == (cause.at, &cause.subject, &cause.text))
            {
                Some(same) => *same = cause,
                None => items.push(cause),
            }
        }
    }

    fn operation(&self, id: OperationId, is_suspect: bool) -> Item {
        let (at, text) = operation(id, self.run);
        let (conflicting, named) =
            (self.violation.operations.contains(&id), is_suspect || self.words.operations.contains(&id));
        Item { conflicting, named, ..Item::needed(Importance::Turn, at, Subject::Operation(id), text) }
    }

    /// Converts a record to an item; `None` if timelines do not show it.
    fn item(&self, index: usize) -> Option<Item> {
        let record = &self.records[index];
        let address = Subject::host(record.address);
        let lost = record.note().and_then(Note::lost_data);
        let (is_cause, is_turn) = (self.path.causes.contains(&index), self.turns.contains(&index));
        let [is_carrier, is_detail, is_news] =
            [&self.carriers, &self.details, &self.news].map(|it| it.contains(&index));
        let (subject, text, needed) = match record.kind {
            Kind::Fault if self.has_no_target(record) => return None,
            // The line of the restart is sufficient.
            Kind::Fault if record.ends_fault() && self.restarts_at(record.at) => return None,
            Kind::Fault if record.ends_fault() && self.has_many_faults() => return None,
            Kind::Fault => {
                let text = fault::words(record, self.run.plan, self.run.injected_faults, self.run.names)
                    + &self.duration(record)
                    + &fault::necessity(record, self.run).unwrap_or_default();
                (Subject::Fault, text, self.is_relevant(record) || self.begins_needed_fault(record))
            }
            // A step of the operator.
            Kind::Phase if record.note() != Some(&Note::Heal) => (Subject::Run, record.text.clone(), true),
            // The line of the fault is sufficient.
            Kind::Crash if lost.is_none() && self.was_affected_at(record) => {
                return None;
            }
            Kind::Crash => {
                let text = lost.map_or("crashed".to_owned(), |lost| format!("crashed and lost {lost}"));
                (address, text, is_turn || self.is_relevant(record))
            }
            Kind::Start if record.at > Time::ZERO => {
                (address, "restarted".to_owned(), self.is_relevant(record))
            }
            Kind::Log => match record.note() {
                Some(Note::Fired(_)) => (address, record.text.clone(), self.is_needed_firing(index)),
                Some(Note::NewRole(role)) if is_turn => (address, format!("became {role}"), true),
                Some(_) => return None,
                None => (address, format!("logged {}", record.text), true),
            },
            Kind::Event if self.unusual.contains(&index) && !self.path.shown.contains(&index) => {
                (address, wording::event(&record.text) + UNEQUALLED, true)
            }
            Kind::Event if is_cause || is_turn || !self.is_boot(index) => {
                (address, wording::event(&record.text), is_cause || is_turn)
            }
            Kind::Drop if is_carrier || is_news => {
                let item = loss::item(&self.records[self.parents[index]?], record)?;
                return Some(Item { needed: is_carrier, ..item });
            }
            Kind::Timer if is_cause && record.address?.node().is_some() => {
                (address, wording::timer(&record.text), true)
            }
            Kind::Deliver if is_cause || is_carrier || is_detail || is_news => (
                Subject::Message { from: record.peer?, to: vec![record.address?], is_lost: false },
                self.message(index)?,
                is_cause || is_carrier || is_detail,
            ),
            _ => return None,
        };
        let conflicting = self.path.shown.contains(&index);
        let about = self.violation.subject.as_ref().is_some_and(|subject| mentions(&text, subject))
            || record.kind == Kind::Fault && self.hits_accused(record)
            || record.kind == Kind::Event && (self.is_named(record) || self.run.rarity(record)[1]);
        let importance = match record.kind {
            Kind::Fault if !record.ends_fault() => Importance::Turn,
            _ if is_turn => Importance::Turn,
            Kind::Fault | Kind::Start => Importance::Detail,
            Kind::Deliver if !is_cause && !is_carrier => Importance::Detail,
            _ => Importance::Cause,
        };
        let named = self.names(index);
        Some(Item {
            conflicting,
            needed: needed || named,
            named,
            about,
            importance,
            ..Item::new(record.at, subject, text)
        })
    }

    /// Whether the words of the violation name this record.
    fn names(&self, index: usize) -> bool {
        let record = &self.records[index];
        self.words.events.contains(&index)
            || record.kind == Kind::Fault && self.words.faults.contains(&record.id)
    }

    /// A message that was delivered. Client messages that were not late are skipped, because their operations have
    /// lines of their own.
    fn message(&self, index: usize) -> Option<String> {
        let record = &self.records[index];
        let took = self.parents[index].map_or(Duration::ZERO, |send| record.at.since(self.records[send].at));
        let is_late = took >= LATE && took >= self.flight * 4;
        let is_client =
            [record.address, record.peer].iter().flatten().any(|address| address.client().is_some());
        if !is_late
            && (is_client && !self.violation.operations.is_empty() || !wording::is_readable(&record.text))
        {
            return None;
        }
        let text = wording::message(&record.text);
        Some(if is_late { format!("{text}   (sent {} earlier)", took.rounded()) } else { text })
    }

    /// Whether a `buggify` point fires here for the last time before the violation, or in a step that led to it.
    fn is_needed_firing(&self, index: usize) -> bool {
        let mut later = self.records[index + 1..].iter().take_while(|record| record.at <= self.violated_at);
        self.parents[index].is_some_and(|step| self.path.causes.contains(&step))
            || !later.any(|record| record.details == self.records[index].details)
    }

    /// Whether this is the beginning of a fault that affected no node or client.
    fn has_no_target(&self, record: &Record) -> bool {
        self.run.injected_faults.iter().any(|injected| injected.id == record.id && injected.on.is_empty())
    }

    /// A minimized run needs each of its faults, however long ago it ended. Any run needs those that have led to a crash that it shows.
    fn begins_needed_fault(&self, record: &Record) -> bool {
        let faults = self.run.injected_faults;
        let has_crashed =
            |it: &usize| self.records[*it].kind == Kind::Crash && self.records[*it].at == record.at;
        (faults.len() <= FAULTS || self.run.is_minimized() || self.turns.iter().any(has_crashed))
            && faults.iter().any(|injected| injected.id == record.id)
    }

    const fn has_many_faults(&self) -> bool {
        self.run.injected_faults.len() > FAULTS
    }

    /// How long the fault that begins here lasts, if its end has no line.
    fn duration(&self, record: &Record) -> String {
        let injected = self.run.injected_faults.iter().find(|injected| injected.id == record.id);
        let until = injected.and_then(|it| it.until).filter(|&it| self.has_many_faults() && it > record.at);
        until.map(|until| format!("   (until {until})")).unwrap_or_default()
    }

    /// Whether the beginning or end of a fault, a crash or a restart belongs to a relevant fault.
    fn is_relevant(&self, record: &Record) -> bool {
        self.injected_faults.iter().any(|injected| match record.kind {
            Kind::Fault => record.id == injected.id || Some(record.at) == injected.until,
            _ => injected.at <= record.at && injected.until.is_none_or(|until| record.at <= until),
        })
    }

    /// Whether the summary of the violation contains all names and numbers of an event, such as
    /// `n2 committed index 42, term 46`.
    fn is_named(&self, record: &Record) -> bool {
        let tokens = path::tokens(&path::words(record));
        tokens.len() >= NAMED && tokens.is_subset(&self.named)
    }

    /// Whether the fault that begins or ends here affects a node that the violation is about, and not all nodes.
    fn hits_accused(&self, record: &Record) -> bool {
        let cluster = &self.run.plan.cluster;
        let is_accused =
            |&host: &usize| cluster.address_at(host).node().is_some_and(|it| self.accused.contains(&it));
        let injected = fault::injected(record, self.run.plan, self.run.injected_faults);
        injected.is_some_and(|it| it.on.len() < cluster.nodes().len() && it.on.iter().any(is_accused))
    }

    fn at(&self, at: Time) -> impl Iterator<Item = &Record> {
        let from = self.records.partition_point(|record| record.at < at);
        self.records[from..].iter().take_while(move |record| record.at == at)
    }

    fn restarts_at(&self, at: Time) -> bool {
        self.at(at).any(|record| record.kind == Kind::Start)
    }

    /// Whether a fault affected the node of this record at that moment.
    fn was_affected_at(&self, record: &Record) -> bool {
        let index = record.address.and_then(|address| self.run.plan.cluster.index_of(address));
        let injected_faults = self.run.injected_faults.iter().filter(|injected| injected.at == record.at);
        index.is_some_and(|index| injected_faults.into_iter().any(|injected| injected.on.contains(&index)))
    }

    /// Whether this is an event of a node's first start, or of the sync that completed it.
    fn is_boot(&self, index: usize) -> bool {
        let mut step = self.parents[index];
        while let Some(parent) = step.filter(|&parent| self.records[parent].kind == Kind::Sync) {
            step = self.parents[parent];
        }
        step.map(|step| &self.records[step])
            .is_some_and(|step| step.kind == Kind::Start && step.at == Time::ZERO)
    }
}

/// The time and the text of the line of an operation.
pub(super) fn operation(id: OperationId, run: &TracedRun<'_>) -> (Time, String) {
    let (history, operation) = (run.history, run.outline.operation(id));
    let invoked = operation.invoked.at;
    match operation.completed {
        Some(completed) => {
            let took = completed.at.since(invoked).rounded();
            let server = unnamed_server(id, run).filter(|_| run.plan.cluster.nodes().len() > 1);
            let server = server.map(|it| format!(", answered by {}", run.names.name(it))).unwrap_or_default();
            (
                completed.at,
                format!("{}   (invoked {took} earlier{server})", run.names.operation(&history.line(id))),
            )
        }
        None => (invoked, format!("{} invokes {}   (never completed)", operation.client, history.op(id))),
    }
}

fn is_of_node(record: &Record) -> bool {
    record.address.is_some_and(|address| address.node().is_some())
}
