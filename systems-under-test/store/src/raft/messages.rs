//! What nodes exchange with each other and with clients.

use serde::{Deserialize, Serialize};

/// What a client asks for.
pub(crate) enum Operation {
    Get(String),
    Put(Put),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Put {
    pub(crate) key: String,
    pub(crate) value: String,
    /// If given, the value is written only if the key has this one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) expect: Option<String>,
}

/// What a client is told.
pub(crate) enum Answer {
    Value(Option<String>),
    Written,
    Mismatch,
    /// The operation has no effect. The node names the leader if it knows one.
    NotLeader(Option<usize>),
    /// The write is in the log of a node that no longer leads. It may still be committed.
    Unknown,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Entry {
    pub(crate) term: u64,
    /// The first entry of each leader writes nothing.
    pub(crate) put: Option<Put>,
}

/// A request and the node that gets it.
pub(crate) struct Call {
    pub(crate) to: usize,
    pub(crate) request: Request,
}

/// Repeating a request does no harm.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Request {
    Vote(Vote),
    Append(Append),
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(crate) struct Vote {
    pub(crate) term: u64,
    pub(crate) candidate: usize,
    /// The term and index of the candidate's last entry.
    pub(crate) last: (u64, usize),
    /// Whether the candidate only asks if it would get the vote. That changes no term.
    pub(crate) is_trial: bool,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Append {
    pub(crate) term: u64,
    pub(crate) leader: usize,
    /// The term and index of the entry before `entries`.
    pub(crate) previous: (u64, usize),
    pub(crate) entries: Vec<Entry>,
    pub(crate) committed: usize,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Response {
    pub(crate) term: u64,
    pub(crate) accepted: bool,
    /// After an append: how many entries match those of the leader. If it is not accepted, this is only a guess.
    pub(crate) matching: usize,
}
