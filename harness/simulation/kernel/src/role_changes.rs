//! Counts the changes of roles that faults may have caused. A storm without any has tested no failover.

use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::system::Role;
use stormglass_core::time::Time;
use stormglass_plan::engine::InjectedFault;

/// When each node first had each of its roles, in order. A node that restarts and takes its old role again has changed nothing.
#[derive(Clone, Debug, Default)]
pub(crate) struct RoleChanges(Vec<(usize, Role, Time)>);

impl RoleChanges {
    /// A host has taken a role. One that has stopped has taken over nothing.
    pub(crate) fn add(&mut self, host: usize, role: Role, now: Time) {
        if ![Role::MEMBER, Role::STOPPED].contains(&role)
            && !self.0.iter().any(|&(own, had, _)| (own, had) == (host, role))
        {
            self.0.push((host, role, now));
        }
    }

    /// Adds the number of new roles since the first fault, if there was a fault, and the system declares a role that no node starts with.
    pub(crate) fn count(&self, declared: &[Role], faults: &[InjectedFault], counts: &mut Counts) {
        let Some(first) = faults.first() else { return };
        let is_later = |index: &usize| self.0[..*index].iter().any(|earlier| earlier.0 == self.0[*index].0);
        let (later, initial): (Vec<usize>, Vec<usize>) = (0..self.0.len()).partition(is_later);
        let is_fixed = |role: &Role| {
            [Role::MEMBER, Role::STOPPED].contains(role)
                || initial.iter().any(|&index| self.0[index].1 == *role)
        };
        if !later.is_empty() || !declared.iter().all(is_fixed) {
            let changes = later.iter().filter(|&&index| self.0[index].2 >= first.at).count();
            Coverage::new(Coverage::ROLE_CHANGES, changes as u64, 0).add_to(Coverage::NEMESIS, counts);
        }
    }
}
