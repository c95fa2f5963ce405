//! The conditions of each member. A test warns if no run reaches one, because the assertions behind it never ran.

use std::collections::BTreeMap;

use stormglass_core::id::Address;

/// Counts once a client uses the network. A first round that is short ends before the first fault.
pub(super) const LATER_ROUNDS: &str = "a client uses the network after its first round";
/// Counts if the test requires answers.
pub(super) const AWAITS_ANSWER: &str = "a client waits for an answer";

/// Names of conditions are static, so each test leaks these short texts.
#[derive(Clone, Default)]
pub(super) struct Conditions {
    receives: BTreeMap<Address, &'static str>,
    /// By the member that is called, and the client that calls it. Calls of all nodes count together.
    answers: BTreeMap<(Address, Option<Address>), &'static str>,
}

impl Conditions {
    pub(super) fn add(&mut self, member: Address) {
        self.receives.insert(member, format!("{member} receives a message").leak());
        self.answers.insert((member, None), format!("{member} answers a call of a node").leak());
        let pairs = self.receives.keys().flat_map(|&other| [(member, other), (other, member)]);
        for (called, client) in pairs.filter(|(_, caller)| caller.node().is_none()) {
            self.answers
                .insert((called, Some(client)), format!("{called} answers a call of {client}").leak());
        }
    }

    /// Counts once the member waits for a message, or is sent one.
    pub(super) fn receives(&self, member: Address) -> &'static str {
        self.receives.get(&member).unwrap_or(&"a stranger receives a message")
    }

    /// Counts once the member is called.
    pub(super) fn answers(&self, member: Address, caller: Address) -> &'static str {
        let client = caller.node().is_none().then_some(caller);
        self.answers.get(&(member, client)).unwrap_or(&"a stranger answers a call")
    }
}
