//! An item of a timeline: one line while the timeline is being built.

use stormglass_core::numbered::sort_by_key;
use stormglass_core::time::Time;

use super::shape;

/// One event, or several similar ones.
#[derive(Clone, Debug)]
pub(super) struct Item {
    pub(super) at: Time,
    /// The subject: `n2`, `n1 → n3`, `fault`; empty if the text contains it.
    pub(super) subject: String,
    pub(super) text: String,
    /// The text without its numbers.
    pub(super) shape: String,
    /// Whether it is part of the violation.
    pub(super) conflicting: bool,
    /// Whether it is needed to understand the timeline.
    pub(super) needed: bool,
    /// If there are too many needed items, the least important ones go first.
    pub(super) importance: Importance,
    /// Whether the words of the violation name it. It is then needed, and never left out.
    pub(super) named: bool,
    /// Whether it is about the subject of the violation, such as `lock 0`, or has no equal in a passing run.
    pub(super) about: bool,
    /// How often it happened.
    pub(super) count: usize,
    /// The time and text of the last repetition, if it happened more than once.
    pub(super) last: Option<(Time, String)>,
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
        subject: &dyn ToString,
        text: impl Into<String>,
    ) -> Item {
        Item { needed: true, importance, ..Item::new(at, subject.to_string(), text) }
    }

    pub(super) fn new(at: Time, subject: impl Into<String>, text: impl Into<String>) -> Item {
        let (subject, text) = (subject.into(), text.into());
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
    pub(super) fn words(&self) -> String {
        let text = match &self.last {
            None => shape::with_one_range(&self.text),
            Some((until, last)) => {
                let text = shape::with_one_range(&shape::span(&self.text, last));
                format!("{text}   ({} times until {until})", self.count)
            }
        };
        match &self.subject[..] {
            "" => text,
            "fault" => format!("fault {text}"),
            address => format!("{address}  {text}"),
        }
    }

    /// Whether it is an event of nodes, not a message, a fault or an operation.
    pub(super) fn is_event(&self) -> bool {
        let mut words = self.subject.split(' ');
        words.all(|word| word.strip_prefix('n').is_some_and(|id| id.parse::<u32>().is_ok()))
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
        let id = |word: &&str| word.strip_prefix('n').and_then(|id| id.parse::<u32>().ok());
        let mut nodes: Vec<&str> = self.subject.split(' ').chain(other.subject.split(' ')).collect();
        sort_by_key(&mut nodes, id);
        nodes.dedup();
        self.subject = nodes.join(" ");
    }
}
