//! An item of a timeline: one line while the timeline is being built.

use stormglass_core::history::OperationId;
use stormglass_core::id::Address;
use stormglass_core::time::Time;

use super::shape;
use crate::host_names::HostNames;

/// One event, or several similar ones.
#[derive(Clone, Debug)]
pub(super) struct Item {
    pub(super) at: Time,
    pub(super) subject: Subject,
    pub(super) text: String,
    /// The text without its numbers.
    pub(super) shape: String,
    /// Whether it is part of the violation.
    pub(super) conflicting: bool,
    /// Whether it is needed to understand the timeline.
    pub(super) needed: bool,
    /// If there are too many needed items, the least important ones go first.
    pub(super) importance: Importance,
    /// Whether it is never left out, as when the words of the violation name it. It is then needed too.
    pub(super) named: bool,
    /// Whether it is about the subject of the violation, such as `lock 0`, or has no equal in a passing run.
    pub(super) about: bool,
    /// How often it happened.
    pub(super) count: usize,
    /// The time and text of the last repetition, if it happened more than once.
    pub(super) last: Option<(Time, String)>,
}

/// What an item is about. Its line begins with this.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Subject {
    /// The whole run.
    Run,
    Operation(OperationId),
    Fault,
    /// One host, or several nodes with the same event, in order.
    Hosts(Vec<Address>),
    /// The log of a program.
    Output(Address),
    Message {
        from: Address,
        to: Vec<Address>,
        is_lost: bool,
    },
}

impl Subject {
    pub(super) fn host(address: Option<Address>) -> Subject {
        address.map_or(Subject::Run, |address| Subject::Hosts(vec![address]))
    }

    /// The hosts on which it happened.
    pub(super) fn hosts(&self) -> &[Address] {
        match self {
            Subject::Hosts(hosts) | Subject::Message { to: hosts, .. } => hosts,
            Subject::Output(host) => std::slice::from_ref(host),
            Subject::Run | Subject::Operation(_) | Subject::Fault => &[],
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Importance {
    /// The way of a message that is not the last one, or the end of a fault.
    Detail,
    Cause,
    /// A fault, a crash, a loss, or a change of role.
    Turn,
}

impl Item {
    pub(super) fn needed(
        importance: Importance,
        at: Time,
        subject: Subject,
        text: impl Into<String>,
    ) -> Item {
        Item { needed: true, importance, ..Item::new(at, subject, text) }
    }

    pub(super) fn new(at: Time, subject: Subject, text: impl Into<String>) -> Item {
        let text = text.into();
        let shape = shape::shape_of(&text);
        Item {
            at,
            subject,
            text,
            shape,
            conflicting: false,
            needed: false,
            importance: Importance::Cause,
            named: false,
            about: false,
            count: 1,
            last: None,
        }
    }

    /// The line, without its time.
    pub(super) fn words(&self, names: &HostNames) -> String {
        let text = match &self.last {
            None => shape::with_one_range(&self.text),
            Some((until, last)) => {
                let text = shape::with_one_range(&shape::span(&self.text, last));
                format!("{text}   ({} times until {until})", self.count)
            }
        };
        let hosts = self.subject.hosts().iter().map(|&host| names.name(host)).collect::<Vec<_>>().join(" ");
        match &self.subject {
            Subject::Run => names.text(&text),
            Subject::Operation(_) => text,
            Subject::Fault => format!("fault {}", names.text(&text)),
            Subject::Hosts(_) => format!("{hosts}  {text}"),
            Subject::Output(_) => format!("{hosts}  | {}", self.text),
            Subject::Message { from, .. } => format!("{} → {hosts}  {text}", names.name(*from)),
        }
    }

    /// Whether it is an event of nodes, not a message, a fault or an operation.
    pub(super) fn is_event(&self) -> bool {
        matches!(&self.subject, Subject::Hosts(hosts) if hosts.iter().all(|host| host.node().is_some()))
    }

    pub(super) fn is_fault(&self) -> bool {
        self.subject == Subject::Fault
    }

    /// Adds `later` as a repetition of this item.
    pub(super) fn repeat(&mut self, later: Item) {
        self.count += later.count;
        if self.subject != later.subject {
            self.join(&later);
        }
        self.last = later.last.or(Some((later.at, later.text)));
    }

    /// Adds the nodes of `other`, in order.
    pub(super) fn join(&mut self, other: &Item) {
        let mut nodes = [self.subject.hosts(), other.subject.hosts()].concat();
        nodes.sort_unstable();
        nodes.dedup();
        self.subject = Subject::Hosts(nodes);
    }
}
