//! Matches each completion to its invocation, and gives both their meaning. The order of the operations is decided later.

use std::collections::BTreeMap;

use stormglass_core::history::{Outcome, Reason};
use stormglass_core::id::ClientId;

use crate::assumptions::Assumptions;
use crate::equality;
use crate::event::{Event, Kind, Process};
use crate::names::Names;
use crate::node::{Data, Node};
use crate::order::Mark;
use crate::parse_error::{ParseError, Position};
use crate::vocabulary::Vocabulary;

/// The operations of a file so far.
pub(crate) struct Assembler<'a, V: Vocabulary> {
    pub(crate) vocabulary: &'a mut V,
    pub(crate) names: Names,
    pub(crate) operations: Vec<Assembled<V::Op, V::Ret>>,
    /// The events, in the order of the file.
    pub(crate) marks: Vec<Mark>,
    threads: BTreeMap<Process, Thread>,
}

/// An operation without its place in the history.
pub(crate) struct Assembled<Op, Ret> {
    pub(crate) client: ClientId,
    /// The key, unless the vocabulary interprets all fields itself.
    pub(crate) key: Option<u64>,
    pub(crate) op: Op,
    /// `None` while the operation is open.
    pub(crate) outcome: Option<Outcome<Ret>>,
}

/// The state of a process in the file.
struct Thread {
    number: usize,
    client: ClientId,
    /// The index and the invocation of its open operation.
    open: Option<(usize, Event)>,
}

/// The first client number for processes with names. Smaller numbers are process numbers from the file.
const FIRST_NAMED_CLIENT: u32 = 4_000_000_000;

impl<'a, V: Vocabulary> Assembler<'a, V> {
    pub(crate) fn new(vocabulary: &'a mut V) -> Assembler<'a, V> {
        let (operations, marks) = (Vec::new(), Vec::new());
        Assembler { vocabulary, names: Names::default(), operations, marks, threads: BTreeMap::new() }
    }

    /// Adds one event.
    pub(crate) fn add(
        &mut self,
        event: Event,
        time: Option<i128>,
        assumed: &mut Assumptions,
    ) -> Result<(), ParseError> {
        let (kind, index, position) = (event.kind, event.index, event.position);
        if let Some(fields) = self.vocabulary.fields() {
            if event.token.is_some() && !fields.contains(&"token") {
                assumed.ignored("token");
            }
            if event.error.is_some() && matches!(kind, Kind::Invoke | Kind::Ok) {
                assumed.count("errors of events whose type is invoke or ok are ignored", position);
            }
        }
        let (thread, operation) = match kind {
            Kind::Invoke => self.invoke(event)?,
            Kind::Ok | Kind::Fail | Kind::Info => self.complete(&event, assumed)?,
        };
        self.marks.push(Mark { operation, thread, kind, time, index, position });
        Ok(())
    }

    /// The clients that stand for processes with names, each with its name.
    pub(crate) fn named_clients(&self) -> Vec<(ClientId, String)> {
        let named = self.threads.iter().filter(|(_, thread)| thread.client.0 >= FIRST_NAMED_CLIENT);
        named.map(|(process, thread)| (thread.client, process.to_string())).collect()
    }

    /// Returns the numbers of the thread and of the operation.
    fn invoke(&mut self, event: Event) -> Result<(usize, usize), ParseError> {
        let number = self.threads.len();
        let thread = self.threads.entry(event.process.clone()).or_insert_with(|| {
            let client = match event.process {
                Process::Number(number) => {
                    u32::try_from(number).ok().filter(|&number| number < FIRST_NAMED_CLIENT)
                }
                Process::Name(_) => None,
            };
            let client = client
                .unwrap_or(FIRST_NAMED_CLIENT.saturating_add(u32::try_from(number).unwrap_or(u32::MAX)));
            Thread { number, client: ClientId(client), open: None }
        });
        if let Some((_, open)) = &thread.open {
            let found = format!("a second invocation by process {}", event.process);
            let expected = format!("the completion of its operation invoked at {}", open.position);
            return Err(ParseError { position: event.position, found, expected });
        }
        let op = self.vocabulary.op(&mut self.names, &event)?;
        let key = event
            .key
            .as_ref()
            .filter(|_| self.vocabulary.fields().is_some())
            .map(|key| self.names.number(key));
        let operation = self.operations.len();
        self.operations.push(Assembled { client: thread.client, key, op, outcome: None });
        thread.open = Some((operation, event));
        Ok((thread.number, operation))
    }

    /// Returns the numbers of the thread and of the operation.
    fn complete(&mut self, event: &Event, assumed: &mut Assumptions) -> Result<(usize, usize), ParseError> {
        let thread = self.threads.get_mut(&event.process);
        let Some((thread, (operation, open))) =
            thread.and_then(|thread| Some((thread.number, thread.open.take()?)))
        else {
            return Err(ParseError {
                position: event.position,
                found: format!("a completion by process {}", event.process),
                expected: "an invocation by it first".to_owned(),
            });
        };
        if let (Some(asked), Some(ended)) = (&open.f, &event.f)
            && !asked.eq_ignore_ascii_case(ended)
        {
            return Err(ParseError {
                position: event.position,
                found: format!("the completion of `{ended}`"),
                expected: format!(
                    "that of `{asked}`, which process {} invoked at {}",
                    event.process, open.position
                ),
            });
        }
        let Assembled { op, key, .. } = &self.operations[operation];
        if self.vocabulary.fields().is_some() {
            if let Some(other) =
                event.key.as_ref().filter(|other| self.names.number(other) != key.unwrap_or_default())
            {
                return Err(other_key(other, &open));
            }
            if event.kind == Kind::Ok {
                check_repetition(&open, event, self.vocabulary.ignores_result(op, event), assumed)?;
            }
        }
        let why = |otherwise: &'static str| event.error.clone().map_or(otherwise.into(), Reason::from);
        let outcome = match event.kind {
            Kind::Ok => Outcome::Ok(self.vocabulary.ret(&mut self.names, op, event)?),
            Kind::Fail => match self.vocabulary.refused(&mut self.names, op, event)? {
                Some(ret) => Outcome::Ok(ret),
                None => Outcome::Fail(why("failed")),
            },
            Kind::Info | Kind::Invoke => Outcome::Info(why("of unknown outcome")),
        };
        self.operations[operation].outcome = Some(outcome);
        Ok((thread, operation))
    }
}

fn other_key(key: &Node, invocation: &Event) -> ParseError {
    let Position { line, .. } = invocation.position;
    key.expected(match &invocation.key {
        Some(own) => format!("the key of the invocation in line {line}, which is `{}`", own.data),
        None => format!("no key, because the invocation in line {line} has none"),
    })
}

/// Reports an argument or a result that means nothing to the vocabulary, unless both events have the same value.
fn check_repetition(
    invocation: &Event,
    completion: &Event,
    ignores_result: bool,
    assumed: &mut Assumptions,
) -> Result<(), ParseError> {
    let (argument, result) = (&invocation.value, &completion.value);
    let differ = || equality::order(&argument.data, &result.data).is_ne();
    // A transaction that only reads is called `read` too.
    let has_steps = matches!(&argument.data, Data::Sequence(steps) if steps.iter().all(|step| matches!(step.data, Data::Sequence(_))));
    if invocation.takes_no_argument() && !argument.is_nil() && !has_steps && differ() {
        assumed.count("arguments of operations that take none are ignored", invocation.position);
    }
    let outcome = Kind::named(result);
    if !ignores_result || result.is_nil() || outcome == Some(Kind::Ok) || !differ() {
        return Ok(());
    }
    if result.data == Data::Bool(false) || outcome.is_some() || result.word() == Some("error") {
        return Err(result.expected("the type fail or info, not ok, for an operation that did not succeed"));
    }
    if argument.is_nil() && invocation.f.as_deref() == Some("write") {
        return Err(result.expected("nil, which the invocation writes"));
    }
    if result.data != Data::Bool(true) {
        assumed.count("results that differ from their operation's argument are ignored", completion.position);
    }
    Ok(())
}

impl std::fmt::Display for Process {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Process::Number(number) => write!(f, "{number}"),
            Process::Name(name) => f.write_str(name),
        }
    }
}
