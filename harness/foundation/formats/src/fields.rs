//! Finds the fields of a map, which is one event, or a record of a whole operation with its call and return times.

use crate::assumptions::Assumptions;
use crate::event::{Event, Kind, Parts, is_error};
use crate::events::{Item, Timed};
use crate::node::{Data, Node};
use crate::parse_error::{ParseError, Position};
use crate::stamp::Stamp;

// The names of each field, in lower case and without `_` and `-`. If a map has several of them, the first one counts.
const PROCESS: &[&str] = &["process", "processid", "client", "clientid", "thread", "threadid", "worker"];
const F: &[&str] = &["f", "op", "operation"];
const STATUS: &[&str] = &["type", "status", "outcome"];
const INPUT: &[&str] = &["value", "input", "argument", "arg", "args"];
const OUTPUT: &[&str] = &["output", "result", "ret", "response"];
const TIME: &[&str] = &["time", "timestamp"];
const CALL: &[&str] = &["call", "start", "invoke", "invoked", "invocation", "begin", "called", "started"];
const RETURN: &[&str] =
    &["return", "end", "complete", "completed", "completion", "finish", "returned", "finished", "ended"];

/// The nanoseconds of the units with which the name of a time may end.
const UNITS: [(&str, u64); 9] = [
    ("ns", 1),
    ("nanos", 1),
    ("us", 1_000),
    ("micros", 1_000),
    ("ms", 1_000_000),
    ("millis", 1_000_000),
    ("s", 1_000_000_000),
    ("sec", 1_000_000_000),
    ("seconds", 1_000_000_000),
];

/// The entries of a map that have not been used yet: the plain name, the key and the value of each.
pub(crate) struct Fields {
    pub(crate) position: Position,
    entries: Vec<(String, Node, Node)>,
}

impl Fields {
    pub(crate) fn of(map: Node) -> Result<Fields, ParseError> {
        let Data::Map(entries) = map.data else {
            return Err(map.expected("an event: a map such as {:process 0, :type :invoke, :f :read}"));
        };
        let entries = entries.into_iter().map(|(key, value)| (plain_name(&key), key, value));
        Ok(Fields { position: map.position, entries: entries.collect() })
    }

    /// Whether the map belongs to the nemesis.
    pub(crate) fn is_of_nemesis(&self) -> bool {
        self.get(PROCESS).and_then(Node::word).is_some_and(|name| name.trim_start_matches(':') == "nemesis")
    }

    /// Whether the map is a record of a whole operation.
    pub(crate) fn is_record(&self) -> bool {
        let has = |stems| self.find_time(stems).is_some();
        self.get(STATUS).and_then(Kind::named) != Some(Kind::Invoke)
            && (has(CALL) || (has(TIME) && has(RETURN)))
    }

    /// Whether the map names its process.
    pub(crate) fn has_process(&self) -> bool {
        self.get(PROCESS).is_some_and(|process| !process.is_nil())
    }

    /// The map as one event.
    pub(crate) fn event(mut self, assumed: &mut Assumptions) -> Result<Item, ParseError> {
        let kind = self.take(STATUS)?;
        let is_invocation = kind.as_ref().and_then(Kind::named) == Some(Kind::Invoke);
        let is_answer = self.get(F).and_then(Node::word) == Some("cas")
            && self.get(OUTPUT).is_some_and(|output| output.data == Data::Bool(false));
        let has_output = !is_invocation && (is_answer || self.get(&["value"]).is_none());
        let output = if has_output { self.take(OUTPUT)? } else { None };
        let value = output.or(self.take(INPUT)?);
        let parts = Parts { kind, value, index: self.take(&["index"])?, ..self.common_parts()? };
        let stamp = self.take_time(TIME)?;
        let event = parts.event(self.position)?;
        self.ignore_the_rest(assumed);
        Ok(event.map_or(Item::Nemesis, |event| Item::Event(Timed::new(event, stamp))))
    }

    /// The map as an invocation and its completion.
    pub(crate) fn record(mut self, assumed: &mut Assumptions) -> Result<Item, ParseError> {
        let position = self.position;
        let is_nested = self.unnest()?;
        let call = match self.take_time(CALL)? {
            None => self.take_time(TIME)?,
            call => call,
        };
        let Some(call) = call else {
            let expected = "`call` and `return`, as the first operation of the file has".to_owned();
            return Err(ParseError {
                position,
                found: "an operation without a call time".to_owned(),
                expected,
            });
        };
        let end = self.take_time(RETURN)?;
        // Beside `value`, a `result` such as "ok" is the outcome.
        let is_outcome =
            self.get(&["value"]).is_some() && self.get(&["result"]).and_then(Kind::named).is_some();
        let outcome = if is_outcome { self.take(&["result"])? } else { None };
        let mut parts = Parts { value: self.take(INPUT)?, ..self.common_parts()? };
        // Without `f`, the field `type` may name the operation.
        if parts.f.is_none() && self.get(&["type"]).is_some_and(|kind| Kind::named(kind).is_none()) {
            parts.f = self.take(&["type"])?;
        }
        let output = match self.take(OUTPUT)? {
            Some(output) if is_nested => nested_result(output)?,
            output => output,
        };
        let (status, flag) = (self.take(STATUS)?.or(outcome), self.take(&["ok", "success"])?);
        let has_error = parts.error.as_ref().is_some_and(is_error);
        parts.kind = Some(Node { position, data: Data::Keyword("invoke".to_owned()) });
        let Some(mut invocation) = parts.event(position)? else { return Ok(Item::Nemesis) };
        let kind = match stated_outcome(status, flag, &invocation)? {
            Some(Kind::Ok) if end.is_none() => {
                let (found, expected) =
                    ("an `ok` operation without a return time".to_owned(), "`return`".to_owned());
                return Err(ParseError { position, found, expected });
            }
            Some(kind) => kind,
            None if has_error => {
                assumed.count("operations with an error but no type have an unknown outcome", position);
                Kind::Info
            }
            None if end.is_none() => Kind::Info,
            None => Kind::Ok,
        };
        let value = output.unwrap_or_else(|| invocation.value.clone());
        let completion = Event { kind, value, ..invocation.clone() };
        invocation.error = None;
        self.ignore_the_rest(assumed);
        Ok(Item::Record(Box::new([Timed::new(invocation, Some(call)), Timed::new(completion, end)])))
    }

    /// Adds the fields of `input` to the others, if it is a map that names the operation. Porcupine's operations have this form.
    fn unnest(&mut self) -> Result<bool, ParseError> {
        let inner = self
            .get(&["input"])
            .filter(|_| self.get(F).is_none())
            .and_then(|input| Fields::of(input.clone()).ok());
        let Some(inner) = inner.filter(|inner| inner.get(F).or(inner.get(&["type"])).is_some()) else {
            return Ok(false);
        };
        self.take(&["input"])?;
        self.entries.extend(inner.entries);
        Ok(true)
    }

    fn common_parts(&mut self) -> Result<Parts, ParseError> {
        Ok(Parts {
            process: self.take(PROCESS)?,
            f: self.take(F)?,
            key: self.take(&["key"])?,
            error: self.take(&["error", "err"])?,
            token: self.take(&["token"])?,
            ..Parts::default()
        })
    }

    fn ignore_the_rest(self, assumed: &mut Assumptions) {
        for (_, key, _) in &self.entries {
            assumed.ignored(&key.word().map_or_else(|| key.data.to_string(), str::to_owned));
        }
    }

    fn find(&self, names: &[&str]) -> Option<usize> {
        names.iter().find_map(|name| self.entries.iter().position(|(plain, ..)| plain == name))
    }

    fn get(&self, names: &[&str]) -> Option<&Node> {
        self.find(names).map(|index| &self.entries[index].2)
    }

    fn take(&mut self, names: &[&str]) -> Result<Option<Node>, ParseError> {
        self.find(names).map(|index| self.remove(index)).transpose()
    }

    fn remove(&mut self, index: usize) -> Result<Node, ParseError> {
        let (_, key, value) = self.entries.remove(index);
        match self.entries.iter().find(|(_, other, _)| other.word() == key.word()) {
            Some((_, again, _)) => Err(again.expected("each field of an event once")),
            None => Ok(value),
        }
    }

    /// The index and the unit of a field such as `start`, `start_time` or `start_ms`.
    fn find_time(&self, stems: &[&str]) -> Option<(usize, Option<u64>)> {
        let unit = |name: &str, stem: &str| {
            let rest = name.strip_prefix(stem)?;
            let rest = ["timestamp", "time", "ts", "at"]
                .iter()
                .find_map(|word| rest.strip_prefix(word))
                .unwrap_or(rest);
            let unit = UNITS.iter().find(|(name, _)| *name == rest).map(|&(_, nanos)| nanos);
            (rest.is_empty() || (unit.is_some() && name != "times")).then_some(unit)
        };
        let entries = || self.entries.iter().enumerate();
        stems
            .iter()
            .find_map(|stem| entries().find_map(|(index, (name, ..))| Some((index, unit(name, stem)?))))
    }

    fn take_time(&mut self, stems: &[&str]) -> Result<Option<Stamp>, ParseError> {
        let Some((index, unit)) = self.find_time(stems) else { return Ok(None) };
        let node = self.remove(index)?;
        (!node.is_nil()).then(|| Stamp::of(&node, unit)).transpose()
    }
}

/// The name of a field in lower case, without separators.
fn plain_name(key: &Node) -> String {
    let mut name = key.word().unwrap_or_default().trim_start_matches(':').to_ascii_lowercase();
    if name.contains(['_', '-']) && !name.starts_with('_') {
        name.retain(|letter| letter != '_' && letter != '-');
    }
    name
}

/// The result in an `output` such as `{"value": 5}`.
fn nested_result(output: Node) -> Result<Option<Node>, ParseError> {
    let Data::Map(_) = output.data else { return Ok(Some(output)) };
    let mut fields = Fields::of(output.clone())?;
    let value = fields.take(&["value"])?;
    // Any other field may say that the operation did not succeed.
    if !fields.entries.is_empty() {
        return Err(output.expected("an output that has only `value`, with the outcome in `type` beside it"));
    }
    Ok(value)
}

/// The outcome that a record states, in a word or as `ok: true`.
fn stated_outcome(
    status: Option<Node>,
    flag: Option<Node>,
    invocation: &Event,
) -> Result<Option<Kind>, ParseError> {
    if let Some(status) = status.filter(|status| !status.is_nil()) {
        let kind = Kind::named(&status).filter(|&kind| kind != Kind::Invoke);
        return kind.map(Some).ok_or_else(|| status.expected("one of ok, fail, info"));
    }
    flag.filter(|flag| !flag.is_nil()).map_or(Ok(None), |flag| match flag.data {
        Data::Bool(true) => Ok(Some(Kind::Ok)),
        Data::Bool(false) if invocation.takes_no_argument() => Ok(Some(Kind::Info)),
        _ => {
            Err(flag
                .expected("a `type`: fail if the operation did not happen, or info if it may have happened"))
        }
    })
}
