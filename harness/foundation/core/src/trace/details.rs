//! The typed details of a record. The kernel makes the text of a record from them, and stories read only the details.

use std::fmt;

use crate::id::Address;

use crate::system::System;
use crate::time::Time;
use crate::trace::Record;

const ROLE: &str = "role: ";
const LOSS: &str = "power loss: ";
const STUCK: &str = "at the end: ";
const FIRED: &str = "buggify: ";

/// What is known about a record beside its text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Details {
    /// The text is all that is known, as for the `Debug` output of a user's message.
    #[default]
    None,
    /// Something that the simulator has done or observed.
    Note(Box<Note>),
    /// The system states that stories should show it as it is.
    Notable,
    /// It explains nothing: an acknowledgement, or a timer that only lets time pass.
    Routine,
    /// A line of a program's log.
    Output(Box<str>),
    /// A thread was held back.
    Preemption,
}

/// A value for which a system can state [`Details`].
pub enum Traced<'v, S: System> {
    Message(&'v S::Message),
    Timer(&'v S::Timer),
    Event(&'v S::Event),
}

/// Something that the simulator has done or observed. It prints as the text of its record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    FaultBegins {
        kind: String,
        hosts: Vec<(Address, HostState)>,
    },
    FaultEnds {
        kind: String,
    },
    /// The heal phase begins.
    Heal,
    /// A process has crashed, and the page cache survives.
    ProcessCrash,
    PowerLoss {
        unsynced_bytes: u64,
        had_failed_sync: bool,
    },
    /// The cause of its record is the step that made the change.
    LostChange(LostChange),
    Dropped(DropReason),
    NewRole(String),
    /// The `buggify` point with this name has fired.
    Fired(String),
    /// A thread waits for a lock at the end of the run. The system describes it in one line, followed by its stack.
    StuckThread(String),
}

/// The state of a host when a fault hits it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HostState {
    /// A client, or a node without a particular role.
    Up,
    Role(String),
    Down,
}

/// Why a message does not arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DropReason {
    Random,
    LinkCut,
    Refused,
    QueueFull,
    Undecodable,
    ReceiverDown,
    Forgotten,
    Intercepted,
    HandshakeUnanswered,
}

/// The changes of one file or name that a loss of power has undone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LostChange {
    pub path: String,
    /// For people: `bytes 512..600 of wal`.
    pub what: String,
    /// Whether a name is lost, and not the content of a file.
    pub is_name: bool,
    /// When the first and the last of the changes were made.
    pub made: Option<(Time, Time)>,
    pub sync: SyncState,
}

/// Why a change was not durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyncState {
    NotRequested,
    PendingSince(Time),
    Failed,
}

impl Record {
    /// The note replaces the text of the record.
    #[must_use]
    pub fn noting(self, note: Note) -> Record {
        Record { text: note.to_string(), details: Details::Note(Box::new(note)), ..self }
    }

    #[must_use]
    pub fn note(&self) -> Option<&Note> {
        if let Details::Note(note) = &self.details { Some(note) } else { None }
    }

    #[must_use]
    pub fn ends_fault(&self) -> bool {
        matches!(self.note(), Some(Note::FaultEnds { .. }))
    }

    #[must_use]
    pub fn is_random_drop(&self) -> bool {
        self.note() == Some(&Note::Dropped(DropReason::Random))
    }

    /// Describes a dropped message: `lost on the way`, `lost: the link is cut`.
    #[must_use]
    pub fn describe_drop(&self) -> String {
        format!("{}{}", if self.is_random_drop() { "" } else { "lost: " }, self.text)
    }
}

/// Prints a record without its time.
pub struct Untimed<'r>(pub &'r Record);

impl fmt::Display for Untimed<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.describe(f)
    }
}

impl Note {
    /// Whether it is a log record that neither the system nor one of its `buggify` points has caused.
    #[must_use]
    pub const fn is_added_to_log(&self) -> bool {
        matches!(self, Note::NewRole(_) | Note::LostChange(_) | Note::StuckThread(_))
    }

    /// Describes what a crash has lost; `None` if it has lost nothing.
    #[must_use]
    pub fn lost_data(&self) -> Option<String> {
        let &Note::PowerLoss { unsynced_bytes, had_failed_sync } = self else { return None };
        match (unsynced_bytes, had_failed_sync) {
            (0, false) => None,
            (0, true) => Some("what a failed sync did not write".to_owned()),
            (bytes, false) => Some(format!("{bytes} unsynced bytes")),
            (bytes, true) => Some(format!("{bytes} unsynced bytes, and what a failed sync did not write")),
        }
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Note::FaultBegins { kind, hosts } if hosts.is_empty() => write!(f, "{kind} begins on no host"),
            Note::FaultBegins { kind, hosts } => {
                write!(f, "{kind} begins on")?;
                hosts.iter().try_for_each(|(host, state)| write!(f, " {host}{state}"))
            }
            Note::FaultEnds { kind } => write!(f, "{kind} ends"),
            Note::Heal => f.write_str("heal"),
            Note::ProcessCrash => f.write_str("and its page cache survives"),
            Note::PowerLoss { .. } => {
                write!(f, "and loses {}", self.lost_data().as_deref().unwrap_or("0 unsynced bytes"))
            }
            Note::LostChange(change) => write!(f, "{LOSS}{change}"),
            Note::Dropped(reason) => f.write_str(reason.text()),
            Note::NewRole(role) => write!(f, "{ROLE}{role}"),
            Note::Fired(point) => write!(f, "{FIRED}{point}"),
            Note::StuckThread(thread) => write!(f, "{STUCK}{thread}"),
        }
    }
}

/// Prints what follows the name of the host.
impl fmt::Display for HostState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            HostState::Up => Ok(()),
            HostState::Role(role) => write!(f, " ({role})"),
            HostState::Down => f.write_str(" (down)"),
        }
    }
}

impl DropReason {
    const fn text(self) -> &'static str {
        match self {
            DropReason::Random => "lost on the way",
            DropReason::LinkCut => "the link is cut",
            DropReason::Refused => "it is refused",
            DropReason::QueueFull => "the queue of the link is full",
            DropReason::Undecodable => "its bytes no longer decode",
            DropReason::ReceiverDown => "the receiver is down",
            DropReason::Forgotten => "its connection is forgotten",
            DropReason::Intercepted => "a fault has taken its exchange",
            DropReason::HandshakeUnanswered => "the answer to its handshake did not arrive",
        }
    }
}

impl fmt::Display for LostChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "lost {}", self.what)?;
        let verb = if self.is_name { "made" } else { "written" };
        match self.made.map(|(first, last)| (first.to_string(), last.to_string())) {
            Some((first, last)) if first != last => write!(f, ", {verb} from {first} to {last}")?,
            Some((first, _)) => write!(f, ", {verb} at {first}")?,
            None => {}
        }
        match (self.sync, self.is_name) {
            (SyncState::PendingSince(at), false) => write!(f, "; its sync was pending since {at}"),
            (SyncState::PendingSince(at), true) => {
                write!(f, "; the sync of its folder was pending since {at}")
            }
            (SyncState::Failed, _) => f.write_str("; a failed sync had left them out"),
            (SyncState::NotRequested, false) => f.write_str("; no sync had stored that"),
            (SyncState::NotRequested, true) => f.write_str("; no sync of its folder had stored that"),
        }
    }
}
