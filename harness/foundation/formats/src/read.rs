//! Reads a whole history: its bytes, its events, their meaning and their order.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io::BufRead;

use stormglass_core::history::{History, OperationId, Outcome};
use stormglass_core::id::ProcessId;
use stormglass_core::time::{Duration, Time};

use crate::assemble::{Assembled, Assembler};
use crate::assumptions::Assumptions;
use crate::event::{Event, Kind, Process};
use crate::events::{Events, Timed};
use crate::format::{Format, Loaded};
use crate::independent::{self, Evidence};
use crate::input;
use crate::order::{self, Mark, Order, Ordered};
use crate::parse_error::{ParseError, Position, ReadError};
use crate::recording::Recording;
use crate::stamp::{Clock, Times};
use crate::steps::Step;
use crate::vocabulary::{Keys, Vocabulary};

/// The number of events from which the shape of a history is detected.
const SAMPLE: usize = 1_000;

/// What the caller knows about a file. By default everything is detected.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReadOptions {
    /// The format.
    pub format: Format,
    /// Where the keys are. The vocabulary always finds them in [`Event::key`].
    pub keys: Option<Keys>,
    /// The duration of 1 in times that are numbers without a unit.
    pub time_unit: Option<Duration>,
    /// What orders the events.
    pub order: Option<Order>,
    /// Whether a history that has only completions is an error.
    pub needs_invocations: bool,
}

impl ReadOptions {
    /// Reads a whole history, which may be compressed with gzip.
    ///
    /// # Errors
    /// At the first error in the text, or if the input cannot be read. A text without events is an error too.
    pub fn read<V: Vocabulary>(
        self,
        input: impl BufRead,
        mut vocabulary: V,
    ) -> Result<Recording<V::Op, V::Ret>, ReadError> {
        self.read_with(input, &mut vocabulary)
    }

    pub(crate) fn read_with<V: Vocabulary>(
        self,
        input: impl BufRead,
        vocabulary: &mut V,
    ) -> Result<Recording<V::Op, V::Ret>, ReadError> {
        let mut file = File::open(self, Box::new(input))?;
        let mut assembler = Assembler::new(vocabulary);
        while let Some((event, time)) = file.next()? {
            assembler.add(event, time, &mut file.assumed)?;
        }
        let (named_clients, fields) = (assembler.named_clients(), assembler.vocabulary.fields());
        let Assembler { names, operations, marks, .. } = assembler;
        let times = match file.clock.times() {
            Times::Absent => Times::Absent,
            _ if !order::are_timed(&marks) => Times::Incomplete,
            times => times,
        };
        let keys: Vec<Option<u64>> = operations.iter().map(|one| one.key).collect();
        let is_split = is_split(&keys, &marks, fields, &mut file.assumed)?;
        let Ordered { marks, other } = file.order(marks)?;
        let (history, ids) = history(operations, &marks, &file.clock);
        let invocations = marks.iter().filter(|mark| mark.kind == Kind::Invoke);
        let Events { read, of_nemesis, other_lines, .. } = file.events;
        Ok(Recording {
            times,
            has_invocations: file.has_invocations,
            has_processes: file.events.has_processes
                || (file.has_invocations && file.events.are_records != Some(true)),
            has_pairs: file.pairs == Evidence::Unclear,
            is_etcd_log: file.events.is_etcd_log(),
            other_lines,
            named_clients,
            keys: is_split
                .then(|| invocations.map(|mark| keys[mark.operation].unwrap_or_default()).collect()),
            other_order: other.map(|(doubt, marks)| (doubt, steps(&marks, &ids, &file.clock))),
            loaded: Loaded {
                history,
                names,
                events: read,
                skipped: of_nemesis + other_lines,
                assumed: file.assumed.sentences(),
            },
        })
    }
}

/// A file whose shape is known. It returns events that have their key in `key`, and an invocation for each completion.
struct File<'a> {
    events: Events<Box<dyn BufRead + 'a>>,
    /// The events that were read to detect the shape.
    sample: VecDeque<Timed>,
    /// The completion whose invocation was made up last.
    completion: Option<(Event, Option<i128>)>,
    pairs: Evidence,
    has_invocations: bool,
    order: Option<Order>,
    is_log: bool,
    clock: Clock,
    assumed: Assumptions,
}

impl<'a> File<'a> {
    fn open(options: ReadOptions, input: Box<dyn BufRead + 'a>) -> Result<File<'a>, ReadError> {
        let (input, detected) = input::open(input)?;
        let format = if options.format == Format::Auto { detected } else { options.format };
        let (mut events, mut assumed, mut sample) =
            (Events::new(format, input), Assumptions::default(), VecDeque::new());
        while sample.len() < SAMPLE
            && let Some(timed) = events.next(&mut assumed)?
        {
            sample.push_back(timed);
        }
        if sample.is_empty() {
            let found = if events.of_nemesis == 0 { "no events" } else { "only events of the nemesis" };
            return Err(about_the_file(found.to_owned(), "events of clients").into());
        }
        let pairs = match options.keys {
            Some(Keys::InValue) => Evidence::For,
            Some(Keys::InEvent) => Evidence::Against,
            None => independent::evidence(sample.iter().map(|timed| &timed.event)),
        };
        if pairs == Evidence::For && options.keys.is_none() {
            assumed.add("values have the form [key value], because reads are invoked with [key nil]");
        }
        let has_invocations =
            options.needs_invocations || sample.iter().any(|timed| timed.event.kind == Kind::Invoke);
        let (order, is_log, clock) =
            (options.order, format == Format::EtcdLog, Clock::new(options.time_unit));
        Ok(File { events, sample, completion: None, pairs, has_invocations, order, is_log, clock, assumed })
    }

    /// The next event, and its time.
    fn next(&mut self) -> Result<Option<(Event, Option<i128>)>, ReadError> {
        if let Some(completion) = self.completion.take() {
            return Ok(Some(completion));
        }
        let timed = match self.sample.pop_front() {
            None => self.events.next(&mut self.assumed)?,
            timed => timed,
        };
        let Some(Timed { mut event, stamp }) = timed else { return Ok(None) };
        let time = stamp.map(|stamp| self.clock.add(stamp));
        if self.pairs == Evidence::For {
            independent::move_key(&mut event)?;
        }
        if self.has_invocations {
            return Ok(Some((event, time)));
        }
        if event.kind == Kind::Invoke {
            let (found, expected) =
                ("an invocation".to_owned(), "only completions, as the file begins with".to_owned());
            return Err(ParseError { position: event.position, found, expected }.into());
        }
        if !self.events.has_processes {
            event.process = Process::Number(self.events.read - self.sample.len() as u64 - 1);
        }
        let invocation = Event { kind: Kind::Invoke, error: None, ..event.clone() };
        self.completion = Some((event, time));
        Ok(Some((invocation, None)))
    }

    fn order(&mut self, marks: Vec<Mark>) -> Result<Ordered, ParseError> {
        if let Some(found) = self.clock.misfit() {
            return Err(about_the_file(found, "a unit of time that fits the file"));
        }
        if self.clock.times() == Times::UnknownUnit {
            self.assumed.add("times have decimals but no unit; only their order counts");
        }
        match self.order {
            _ if !self.has_invocations => {
                self.assumed
                    .add("the history has only completions, so only the order within each process is known");
                Ok(order::without_invocations(&marks))
            }
            Some(Order::File) => Ok(marks.into()),
            Some(Order::Times) => order::by_times(&marks),
            None if self.events.are_records == Some(true) => order::by_times(&marks),
            None => order::detect(marks, self.is_log, &self.clock, &mut self.assumed),
        }
    }
}

fn about_the_file(found: String, expected: &str) -> ParseError {
    ParseError { position: Position { line: 1, column: 1 }, found, expected: expected.to_owned() }
}

/// Whether the file has several objects that the operations of the vocabulary do not tell apart.
fn is_split(
    keys: &[Option<u64>],
    marks: &[Mark],
    fields: Option<&[&str]>,
    assumed: &mut Assumptions,
) -> Result<bool, ParseError> {
    let count = keys.iter().flatten().collect::<BTreeSet<_>>().len();
    let is_split = count > 1 && fields.is_some_and(|fields| !fields.contains(&"key"));
    let mut keyless =
        marks.iter().filter(|mark| count > 0 && mark.kind == Kind::Invoke && keys[mark.operation].is_none());
    if is_split && let Some(mark) = keyless.next() {
        let (found, expected) =
            ("an operation without a key".to_owned(), format!("one of the {count} keys of the others"));
        return Err(ParseError { position: mark.position, found, expected });
    }
    if fields.is_some_and(|fields| fields.contains(&"key")) {
        keyless.for_each(|mark| assumed.count("operations without a key belong to key 0", mark.position));
    }
    Ok(is_split)
}

/// The history of the operations in this order, and the id that each of them has in it.
fn history<Op, Ret>(
    operations: Vec<Assembled<Op, Ret>>,
    marks: &[Mark],
    clock: &Clock,
) -> (History<Op, Ret>, Vec<OperationId>) {
    let (mut ops, mut outcomes): (Vec<_>, Vec<_>) =
        operations.into_iter().map(|one| (Some((one.client, one.op)), one.outcome)).unzip();
    let (mut history, mut ids) = (History::new(), vec![OperationId(0); ops.len()]);
    let (mut processes, mut count) = (BTreeMap::new(), 0);
    let mut fresh = || {
        count += 1;
        ProcessId(count - 1)
    };
    for (mark, at) in marks.iter().zip(times(marks, clock)) {
        if let Some((client, op)) = ops[mark.operation].take() {
            let process = *processes.entry(mark.thread).or_insert_with(&mut fresh);
            ids[mark.operation] = history.invoke(process, client, op, at);
        } else if let Some(outcome) = outcomes[mark.operation].take() {
            if let Outcome::Info(_) = outcome {
                // The process never leaves this operation. Later events with its name belong to a new process.
                processes.insert(mark.thread, fresh());
            }
            history.complete(ids[mark.operation], outcome, None, at);
        }
    }
    (history, ids)
}

fn steps(marks: &[Mark], ids: &[OperationId], clock: &Clock) -> Vec<Step> {
    let step = |(mark, at): (&Mark, Time)| Step {
        operation: ids[mark.operation],
        completes: mark.kind != Kind::Invoke,
        at,
    };
    marks.iter().zip(times(marks, clock)).map(step).collect()
}

/// The time of each event. It is never earlier than that of the previous one.
fn times(marks: &[Mark], clock: &Clock) -> impl Iterator<Item = Time> {
    marks.iter().scan(Time::ZERO, |latest, mark| {
        *latest = mark.time.map_or(*latest, |time| clock.time(time).max(*latest));
        Some(*latest)
    })
}
