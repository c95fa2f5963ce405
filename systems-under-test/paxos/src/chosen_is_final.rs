//! An invariant of Paxos: "If a proposal with value v is chosen, then every higher-numbered proposal issued by any proposer has value v"
//! (Lamport, *Paxos Made Simple*, §2.2, condition P2b). It follows that only one value is chosen.
//!
//! Two different values do harm only if both are chosen. This check notices earlier that they could be.

use std::fmt::Debug;

use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

use crate::Ballot;

/// The name of the check.
pub(crate) const NAME: &str = "chosen-is-final";
/// The invariant in one sentence.
pub(crate) const ABOUT: &str = "if a value is chosen, every proposal with a higher ballot has the same value";

/// A step of one instance of Paxos. Instances are independent of each other.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Step<V> {
    /// The instance.
    pub(crate) instance: u64,
    /// The number of the proposal.
    pub(crate) ballot: Ballot,
    /// The value of the proposal.
    pub(crate) value: V,
    /// Whether the proposal is chosen. Otherwise a proposer has issued it.
    pub(crate) chosen: bool,
}

/// The proposals of all instances.
#[derive(Clone, Debug)]
pub(crate) struct Proposals<V> {
    issued: SortedMap<(u64, Ballot), (V, NodeId)>,
    /// The chosen proposal with the lowest ballot in each instance.
    chosen: SortedMap<u64, Ballot>,
    judged: u64,
}

impl<V> Default for Proposals<V> {
    fn default() -> Proposals<V> {
        Proposals { issued: SortedMap::new(), chosen: SortedMap::new(), judged: 0 }
    }
}

impl<V: Copy + Debug + PartialEq> Proposals<V> {
    /// How many steps were compared with an earlier proposal.
    pub(crate) const fn judged(&self) -> u64 {
        self.judged
    }

    /// Adds a step that `server` took, and checks its instance.
    pub(crate) fn check(&mut self, at: Time, server: NodeId, step: Step<V>) -> Verdict {
        let Step { instance, ballot, value, chosen } = step;
        self.judged +=
            u64::from(self.chosen.contains_key(&instance) || self.issued.contains_key(&(instance, ballot)));
        let &mut (first, by) = self.issued.entry((instance, ballot)).or_insert((value, server));
        if chosen {
            let lowest = self.chosen.entry(instance).or_insert(ballot);
            *lowest = ballot.min(*lowest);
        }
        let contradiction = if first == value {
            self.contradiction(instance)
        } else {
            Some(format!(
                "{by} proposed `{first:?}` with ballot {ballot}, and {server} `{value:?}` with the same ballot"
            ))
        };
        let Some(summary) = contradiction else {
            return Verdict::Ok;
        };
        stormglass_kit::monitors::violation(NAME, at, format!("instance {instance}"), summary)
    }

    /// Describes a proposal of this instance that contradicts the chosen one.
    fn contradiction(&self, instance: u64) -> Option<String> {
        let &ballot = self.chosen.get(&instance)?;
        let &(value, by) = self.issued.get(&(instance, ballot))?;
        let mut later = self.issued.range((instance, ballot)..(instance + 1, Ballot::ZERO));
        let (&(_, higher), &(other, proposer)) = later.find(|(_, (other, _))| *other != value)?;
        Some(format!(
            "`{value:?}`, which {by} proposed with ballot {ballot}, was chosen, but {proposer} proposed `{other:?}` with ballot {higher}"
        ))
    }
}
