//! Reads the words of a step.

use std::sync::Arc;

use stormglass_core::id::{Address, NodeId};
use stormglass_core::time::Duration;
use stormglass_explore::Pattern;
use stormglass_plan::fault::Fault;
use stormglass_plan::script::verbs;
use stormglass_plan::trigger::Trigger;
use toml::{Table, Value};

use super::names::Names;
use crate::system::output::text::excerpt;

/// Each verb with its arguments.
const USAGE: [&str; 27] = [
    "isolate HOSTS",
    "cut HOSTS HOSTS",
    "hold HOSTS HOSTS",
    "kill HOSTS",
    "power-off HOSTS",
    "pause HOSTS",
    "inject FAULT",
    "end FAULT",
    "heal",
    "storm SPAN",
    "each-fault",
    "change-disk HOST COMMAND…",
    "next FAULT",
    "held FAULT",
    "release MESSAGE",
    "discard MESSAGE",
    "role ROLE [HOSTS]",
    "role-of HOST",
    "log HOSTS PATTERN",
    "ready [HOSTS]",
    "after KIND",
    "patience SPAN",
    "hosts",
    "note TEXT",
    "fail TEXT",
    "--after KIND STEP",
    "--after-log HOSTS PATTERN STEP",
];

pub(super) enum Step {
    /// With its verb.
    Begin(String, Fault, Option<Cue>),
    End(usize),
    Heal,
    /// Begins a storm. Unless it waits for its end, the answer is the number of the storm.
    Storm {
        span: Duration,
        waits: bool,
    },
    EachFault,
    ChangeDisk(NodeId, Vec<String>),
    Held(usize),
    Settle {
        message: usize,
        is_delivered: bool,
    },
    RoleOf(NodeId),
    Patience(Duration),
    Hosts,
    Note(String),
    Fail(String),
    /// A wait that the script has done by itself is over. The text says what it has waited for.
    GiveUp(String),
    After(Trigger),
    Wait(Goal),
}

/// What a fault waits for.
pub(super) enum Cue {
    Point(Trigger),
    Line(Lines),
}

/// Some lines of some hosts.
#[derive(Clone)]
pub(super) struct Lines {
    pub(super) hosts: Vec<Address>,
    pub(super) pattern: Arc<Pattern>,
    /// `` `db` logs `ready` ``.
    pub(super) text: String,
}

/// What a script waits for.
#[derive(Clone)]
pub(super) enum Goal {
    Role(String, Option<Vec<NodeId>>),
    Line(Lines),
    /// With the name of its type.
    Event(String),
    Ready(Vec<NodeId>),
    /// The number of the watch, and the point as text.
    Point(u32, String),
    /// The next message of the fault with this number.
    Message(usize),
    StormEnd(usize),
}

/// Separates the option `--at` from the other words.
pub(super) fn place(words: &[String]) -> (Option<&str>, Vec<&str>) {
    let mut words = Vec::from_iter(words.iter().map(String::as_str));
    let option = match words[..] {
        ["--at", _, ..] => 0,
        ["--after", _, "--at", _, ..] => 2,
        ["--after-log", _, _, "--at", _, ..] => 3,
        _ => return (None, words),
    };
    let place = words.drain(option..option + 2).next_back();
    (place, words)
}

impl Step {
    pub(super) fn read(words: &[&str], names: Names<'_>) -> Result<Step, String> {
        let (cue, words) = match words {
            ["--after", kind, rest @ ..] => (Some(Cue::Point(point(kind)?)), rest),
            ["--after-log", hosts, pattern, rest @ ..] => {
                names.nodes(hosts)?;
                (Some(Cue::Line(lines(hosts, pattern, names)?)), rest)
            }
            _ => (None, words),
        };
        let fault = match *words {
            ["isolate", hosts] => verbs::isolate(&names.hosts(hosts)?),
            ["cut", one, other] => verbs::cut(&names.hosts(one)?, &names.hosts(other)?),
            ["hold", from, to] => verbs::hold(&names.hosts(from)?, &names.hosts(to)?),
            ["kill", hosts] => verbs::kill(&names.hosts(hosts)?),
            ["power-off", hosts] => verbs::power_off(&names.hosts(hosts)?),
            ["pause", hosts] => verbs::pause(&names.hosts(hosts)?),
            ["inject", text] => names.fault(text)?,
            _ => {
                let step = Step::other(words, names)?;
                return if cue.is_none() {
                    Ok(step)
                } else {
                    Err(format!("only a fault can begin later, and `{}` is none", words[0]))
                };
            }
        };
        Ok(Step::Begin(words[0].to_owned(), fault, cue))
    }

    /// Only tests in Rust use the verbs that [`USAGE`] lacks.
    fn other(words: &[&str], names: Names<'_>) -> Result<Step, String> {
        Ok(match *words {
            ["end", fault] => Step::End(number(fault)?),
            ["heal"] => Step::Heal,
            [verb @ ("storm" | "begin-storm"), time] => {
                Step::Storm { span: span(time)?, waits: verb == "storm" }
            }
            ["each-fault"] => Step::EachFault,
            ["storm-end", storm] => Step::Wait(Goal::StormEnd(number(storm)?)),
            ["change-disk", host, _, ..] => {
                Step::ChangeDisk(names.node(host)?, words[2..].iter().map(|&it| it.to_owned()).collect())
            }
            ["next", fault] => Step::Wait(Goal::Message(number(fault)?)),
            ["held", fault] => Step::Held(number(fault)?),
            [verb @ ("release" | "discard"), message] => {
                Step::Settle { message: number(message)?, is_delivered: verb == "release" }
            }
            ["role", role] => Step::Wait(Goal::Role(role.to_owned(), None)),
            ["role", role, hosts] => Step::Wait(Goal::Role(role.to_owned(), Some(names.nodes(hosts)?))),
            ["role-of", host] => Step::RoleOf(names.node(host)?),
            ["log", hosts, pattern] => Step::Wait(Goal::Line(lines(hosts, pattern, names)?)),
            ["event", kind] => Step::Wait(Goal::Event(kind.to_owned())),
            ["ready"] => Step::Wait(Goal::Ready(names.0.layout.cluster.nodes().to_vec())),
            ["ready", hosts] => Step::Wait(Goal::Ready(names.nodes(hosts)?)),
            ["after", kind] => Step::After(point(kind)?),
            ["patience", time] => Step::Patience(span(time)?),
            ["hosts"] => Step::Hosts,
            ["note", text] => Step::Note(text.to_owned()),
            ["fail", text] => Step::Fail(text.to_owned()),
            ["give-up", text] => Step::GiveUp(text.to_owned()),
            _ => {
                let known = USAGE.iter().find(|it| it.split(' ').next() == words.first().copied());
                let expected =
                    known.map_or_else(|| format!("one of: {}", USAGE.join(", ")), |it| format!("`{it}`"));
                return Err(format!("`{}` is no step; expected {expected}", excerpt(words.join(" "))));
            }
        })
    }
}

fn number(word: &str) -> Result<usize, String> {
    word.trim()
        .parse()
        .map_err(|_| format!("`{}` is no number that an earlier step has printed", excerpt(word)))
}

fn span(word: &str) -> Result<Duration, String> {
    word.parse().map_err(|_| format!("`{}` is no time such as `500ms` or `2s`", excerpt(word)))
}

fn lines(hosts: &str, pattern: &str, names: Names<'_>) -> Result<Lines, String> {
    let (text, shown) = (format!("`{hosts}` logs `{}`", excerpt(pattern)), excerpt(pattern));
    let pattern = Pattern::new(pattern, "").map_err(|problem| format!("`{shown}`: {}", problem.message))?;
    Ok(Lines { hosts: names.hosts(hosts)?, pattern: pattern.into(), text })
}

/// A kind of event, or a whole trigger in TOML.
fn point(text: &str) -> Result<Trigger, String> {
    let of_kind = || {
        Table::from_iter([("event".to_owned(), Table::from_iter([("kind".to_owned(), text.into())]).into())])
    };
    let table = if text.contains(['=', '[']) { text.parse() } else { Ok(of_kind()) };
    table
        .and_then(|it| Value::Table(it).try_into())
        .map_err(|error| format!("`{}` is no point: {}", excerpt(text), error.message()))
}

/// The point at which the condition with this name holds.
pub(super) fn condition(name: &str) -> Trigger {
    point(&format!("event = {{ kind = 'condition', name = {} }}", Value::from(name)))
        .expect("this is a trigger")
}
