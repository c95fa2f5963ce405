//! Specialized algorithms: fast checks for objects whose values are unique, and for counters with a constant amount.
//!
//! The algorithm for registers is in [`super::zones`], because it works on whole histories.

mod grow;
mod queue;
mod stack;
mod counter;
mod values;
mod pending_takes;

use crate::linearizability::model::{Kind, Model};
use crate::linearizability::subhistory::Subhistory;
use values::Values;

/// The answer of a specialized algorithm.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Answer {
    Legal,
    /// The events up to and including this one have no legal order. If it is greater than all events, the whole
    /// subhistory has none.
    Illegal(u32),
}

impl Answer {
    /// Legal if `holds`, otherwise illegal at an unknown event.
    fn legal_if(holds: bool) -> Answer {
        if holds { Answer::Legal } else { Answer::Illegal(u32::MAX) }
    }

    /// Illegal at this event, legal if there is none.
    fn unless_broken(at: Option<u32>) -> Answer {
        at.map_or(Answer::Legal, Answer::Illegal)
    }
}

/// Whether `subhistory` has a legal order; `None` if no specialized algorithm applies.
pub(crate) fn decide<M: Model>(model: &M, subhistory: &Subhistory<'_, M>) -> Option<Answer> {
    match model.kind() {
        Kind::Queue(access) => queue::decide(&Values::new(subhistory, &subhistory.classify(access))?),
        Kind::Stack(access) => stack::decide(&Values::new(subhistory, &subhistory.classify(access))?),
        Kind::List(access) => grow::list(subhistory, &subhistory.classify(access)),
        Kind::GrowingSet(access) => grow::set(subhistory, &subhistory.classify(access)),
        Kind::Counter(access) => counter::decide(subhistory, &subhistory.classify(access)),
        Kind::Register(_) | Kind::Other => None,
    }
}
