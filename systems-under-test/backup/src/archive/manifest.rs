//! What the objects of a backup contain.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::prelude::*;
use stormglass_kit::Index;

use crate::store::Body;

/// The key of the manifest.
pub(crate) const MANIFEST: &str = "manifest";
/// The keys of all pieces begin with this.
pub(super) const PIECES: &str = "pieces/";

/// A state in the history of a state machine. After a loss, a new epoch uses the same indexes for other commands.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Point {
    /// The epoch of the writer.
    pub epoch: u64,
    /// The index of the last applied command.
    pub index: Index,
}

impl fmt::Debug for Point {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "index {} of epoch {}", self.index, self.epoch)
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Manifest {
    pub(crate) owner: Owner,
    /// Counts the owner's manifests, so that no two are equal.
    pub(super) sequence: u64,
    /// When the latest backup was begun, by the wall clock.
    pub(super) time: Time,
    /// The oldest first.
    pub(super) pieces: Vec<Piece>,
}

/// The writer that may change the manifest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Owner {
    pub(crate) epoch: u64,
    pub(crate) node: NodeId,
    /// A random id, which distinguishes the writers of one node.
    pub(super) id: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Piece {
    pub(super) key: String,
    pub(super) kind: Kind,
    /// The state at its end.
    pub(super) end: Point,
    /// No command up to its end was applied later than this.
    pub(super) time: Time,
    pub(super) checksum: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Kind {
    Base,
    /// The commands after this index.
    Increment(Index),
}

/// The content of an increment: commands with their times.
pub(super) type Commands = Vec<(Time, Body)>;

impl Manifest {
    /// The positions of the bases among the pieces.
    pub(super) fn bases(&self) -> impl DoubleEndedIterator<Item = usize> {
        (0..self.pieces.len()).filter(|&position| self.pieces[position].kind == Kind::Base)
    }

    pub(super) fn lists(&self, key: &str) -> bool {
        self.pieces.iter().any(|piece| piece.key == key)
    }
}

/// The key of a piece. No two pieces have the same, so a late write or deletion does no harm.
pub(super) fn key_of(epoch: u64, sequence: u64, kind: Kind) -> String {
    format!("{PIECES}{epoch}/{sequence}.{}", if kind == Kind::Base { "base" } else { "inc" })
}

/// The epoch in the key of a piece.
pub(super) fn epoch_of(key: &str) -> Option<u64> {
    key.split('/').nth(1)?.parse().ok()
}
