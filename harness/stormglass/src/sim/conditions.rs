//! The conditions of each member. A test warns if no run reaches one, because the assertions behind it never ran.

use std::collections::BTreeMap;

use stormglass_core::id::Address;

/// The names of the conditions of one node or client.
#[derive(Clone, Copy)]
pub(super) struct Names {
    /// Counts once the member waits for a message.
    pub(super) receives: &'static str,
    /// Counts once the member is called.
    pub(super) answers: &'static str,
}

#[derive(Clone, Default)]
pub(super) struct Conditions(BTreeMap<Address, Names>);

impl Conditions {
    /// Names of conditions are static, so each member of a test leaks two short texts.
    pub(super) fn add(&mut self, member: Address) {
        let receives = format!("{member} receives a message").leak();
        self.0.insert(member, Names { receives, answers: format!("{member} answers a call").leak() });
    }

    pub(super) fn of(&self, member: Address) -> Names {
        let unknown =
            Names { receives: "a stranger receives a message", answers: "a stranger answers a call" };
        self.0.get(&member).copied().unwrap_or(unknown)
    }
}
