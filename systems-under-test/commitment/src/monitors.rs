//! The monitors that all protocols of this crate share.

mod atomic_commitment;
mod journals;
mod records_kept;

use std::fmt::{Debug, Display};

use stormglass_core::id::NodeId;
use stormglass_core::system::System;

use crate::bank::Decision;
use crate::journal::Words;

pub(crate) use atomic_commitment::AtomicCommitment;
pub(crate) use journals::Journals;
pub(crate) use records_kept::RecordsKept;

/// A protocol of atomic commitment, as these monitors see it.
pub(crate) trait Commitment: System {
    /// The id of a transaction.
    type TxnId: Copy + Ord + Debug + Display + 'static;

    /// What an event means, if these monitors need it.
    fn reported(event: &Self::Event) -> Option<Step<'_, Self::TxnId>>;

    /// What a record in a journal means.
    fn recorded(words: &Words) -> Option<Step<'static, Self::TxnId>>;

    /// The transactions on which a node has voted yes and whose outcome it does not know.
    fn undecided(node: &Self::Node) -> Vec<Self::TxnId>;

    /// Whether a node reports with this event that it has recovered.
    fn is_start(event: &Self::Event) -> bool;

    /// Describes a record of a node's journal if the recovered node does not know it. The records `later` follow it.
    fn forgotten(node: &Self::Node, record: &Words, later: &[Words]) -> Option<String>;
}

/// A step of a transaction.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Step<'a, T> {
    /// A coordinator asks these participants for their votes.
    Begun(T, &'a [NodeId]),
    /// A participant has voted yes.
    VotedYes(T),
    /// A node has decided.
    Decided(T, Decision),
    /// A coordinator has decided after a yes from every participant.
    DecidedUnanimously(T, Decision),
}
