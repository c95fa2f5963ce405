//! Operations of locks, and of resources that locks protect.
//!
//! A lock service can return a *fencing token* with each lock: a number that increases. A fenced resource rejects a token that is
//! smaller than one it has already seen (Kleppmann, "How to do distributed locking", 2016).

use std::fmt;

use serde::{Deserialize, Serialize};

/// An operation of a lock or of the resource that it protects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum LockOp {
    /// Acquire the lock.
    Acquire {
        /// The lock.
        lock: u64,
    },
    /// Release the lock.
    Release {
        /// The lock.
        lock: u64,
    },
    /// Use the resource that the lock protects.
    Use {
        /// The lock.
        lock: u64,
        /// The fencing token that the client sends to the resource, if any.
        token: Option<u64>,
    },
}

/// The result of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LockRet {
    /// The client acquired the lock. Contains the fencing token, if the service has them.
    Acquired(Option<u64>),
    /// The client released the lock.
    Released,
    /// The resource accepted the request.
    Used,
    /// The resource accepted the request with this fencing token, which the client had stored.
    UsedWith(u64),
    /// The request was rejected and changed nothing: another client holds the lock, or this client does not hold it.
    Refused,
}

impl LockRet {
    /// Whether the request was accepted.
    #[must_use]
    pub const fn is_done(&self) -> bool {
        !matches!(self, LockRet::Refused)
    }
}

impl LockOp {
    /// The lock of the operation.
    #[must_use]
    pub const fn lock(&self) -> u64 {
        match *self {
            LockOp::Acquire { lock } | LockOp::Release { lock } | LockOp::Use { lock, .. } => lock,
        }
    }
}

impl fmt::Display for LockOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LockOp::Acquire { lock } => write!(f, "acquire {lock}"),
            LockOp::Release { lock } => write!(f, "release {lock}"),
            LockOp::Use { lock, token: Some(token) } => write!(f, "use {lock} with token {token}"),
            LockOp::Use { lock, token: None } => write!(f, "use {lock}"),
        }
    }
}

impl fmt::Display for LockRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LockRet::Acquired(Some(token)) | LockRet::UsedWith(token) => write!(f, "→ token {token}"),
            LockRet::Acquired(None) | LockRet::Released | LockRet::Used => Ok(()),
            LockRet::Refused => f.write_str("→ refused"),
        }
    }
}
