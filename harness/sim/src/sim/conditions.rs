//! The conditions of each member. A test is undecided if no run reaches one, because the assertions behind it never ran.

use stormglass_core::id::Address;
use stormglass_core::sorted::SortedMap;

/// Counts if the test requires answers.
pub(super) const AWAITS_ANSWER: &str = "a client waits for an answer";

/// What stands between a node and its caller in the name of a condition.
pub(super) const ANSWERS: &str = " answers a call of ";

/// Names of conditions are static, so each test leaks these short texts.
#[derive(Clone, Default)]
pub(super) struct Conditions {
    receives: SortedMap<Address, &'static str>,
    /// By the member that is called, and the caller if it has its own condition.
    answers: SortedMap<(Address, Option<Address>), &'static str>,
}

impl Conditions {
    pub(super) fn add(&mut self, member: Address) {
        self.receives.insert(member, format!("{member} receives a message").leak());
        let caller = if member.node().is_some() { " of a node" } else { "" };
        self.answers.insert((member, None), format!("{member} answers a call{caller}").leak());
        let pairs = self.receives.keys().flat_map(|&other| [(member, other), (other, member)]);
        for (called, client) in pairs.filter(|&(called, caller)| counts_alone(called, caller)) {
            self.answers.insert((called, Some(client)), format!("{called}{ANSWERS}{client}").leak());
        }
    }

    /// Whether a condition is one of these, and not one of the test.
    pub(super) fn has(&self, name: &str) -> bool {
        name == AWAITS_ANSWER || self.receives.values().chain(self.answers.values()).any(|&it| it == name)
    }

    /// Whether it is a node or a client, and not the script.
    pub(super) fn knows(&self, member: Address) -> bool {
        self.receives.contains_key(&member)
    }

    /// Counts once the member waits for a message, or is sent one.
    pub(super) fn receives(&self, member: Address) -> &'static str {
        self.receives.get(&member).unwrap_or(&"a stranger receives a message")
    }

    /// Counts once the member is called.
    pub(super) fn answers(&self, member: Address, caller: Address) -> &'static str {
        let client = counts_alone(member, caller).then_some(caller);
        self.answers.get(&(member, client)).unwrap_or(&"a stranger answers a call")
    }
}

/// Whether this caller has its own condition. A name for each pair of clients would take too much memory.
fn counts_alone(called: Address, caller: Address) -> bool {
    called.node().is_some() && caller.node().is_none()
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::{ClientId, NodeId};

    use super::*;

    #[test]
    fn names_grow_in_proportion_to_the_clients() {
        let (mut conditions, client) = (Conditions::default(), |id| ClientId(id).into());
        (0..100).for_each(|id| conditions.add(client(id)));
        conditions.add(NodeId(1).into());
        assert_eq!(conditions.answers.len(), 201);
        assert_eq!(conditions.answers(NodeId(1).into(), client(7)), "n1 answers a call of c7");
        assert_eq!(conditions.answers(client(3), client(7)), "c3 answers a call");
    }
}
