//! The check that not too many nodes have a role, and in the end not too few. It needs no client.

use std::sync::Arc;

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::monitor::{KnownFault, Monitor, View};
use stormglass_core::sorted::SortedMap;
use stormglass_core::system::Role;
use stormglass_core::time::Time;
use stormglass_core::verdict::ViolationDetails;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_files::programs::RoleBounds;

use super::system::CheckedSystem;
use crate::system::host::event::Event;
use crate::system::nodes::ProgramNode;
use crate::system::settings::system::SystemSettings;

const CHECK: &str = "roles";

#[derive(Clone)]
pub(crate) struct RolesAreBounded {
    bounds: Arc<[(Role, RoleBounds)]>,
    /// In order. A node that is down has no role.
    changes: Vec<(Time, NodeId, Option<Role>)>,
    present: SortedMap<NodeId, Option<Role>>,
}

impl RolesAreBounded {
    pub(crate) fn new(settings: &SystemSettings) -> RolesAreBounded {
        RolesAreBounded { bounds: settings.roles.clone(), changes: Vec::new(), present: SortedMap::new() }
    }

    fn note(&mut self, at: Time, node: NodeId, role: Option<Role>) -> Verdict {
        if self.present.insert(node, role) != Some(role) {
            self.changes.push((at, node, role));
        }
        Verdict::Ok
    }

    /// The nodes that have a role at a time, and that are not paused.
    fn holders(&self, role: Role, at: Time, faults: &[KnownFault]) -> Vec<NodeId> {
        let roles: SortedMap<NodeId, Option<Role>> =
            self.changes.iter().take_while(|it| it.0 <= at).map(|&(_, node, role)| (node, role)).collect();
        let is_paused =
            |node| faults.iter().any(|it| it.kind == "pause" && is_active(it, at) && it.nodes.contains(node));
        roles
            .iter()
            .filter(|&(node, own)| *own == Some(role) && !is_paused(node))
            .map(|(&node, _)| node)
            .collect()
    }

    fn judge(&self, (role, bounds): (Role, RoleBounds), end: Time, faults: &[KnownFault]) -> Verdict {
        let violated = |at, how: &str, nodes: &[NodeId], summary| {
            let details =
                ViolationDetails::of_rule(format!("too {how} nodes have the role `{}`", role.0), nodes);
            details.attach(Violation { at: Some(at), ..Violation::new(CHECK, summary) }).into()
        };
        let names = |nodes: &[NodeId]| nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ");
        let of_faults = faults.iter().flat_map(|fault| [fault.at].into_iter().chain(fault.until));
        let mut moments: Vec<Time> =
            self.changes.iter().map(|it| it.0).chain(of_faults).chain([end]).collect();
        moments.sort_unstable();
        let mut excess: Option<(Time, Vec<NodeId>)> = None;
        for at in moments {
            if let Some((since, nodes)) =
                excess.as_ref().filter(|(since, _)| at.since(*since) > bounds.overlap)
            {
                let long = if bounds.overlap.is_zero() {
                    String::new()
                } else {
                    format!(" for more than {}", bounds.overlap)
                };
                return violated(
                    *since + bounds.overlap,
                    "many",
                    nodes,
                    format!("{} have the role `{}` together{long}", names(nodes), role.0),
                );
            }
            let (holders, is_judged) = (
                self.holders(role, at, faults),
                !bounds.only_without_faults || !faults.iter().any(|it| is_active(it, at)),
            );
            excess = (is_judged && bounds.most.is_some_and(|most| holders.len() > most as usize))
                .then(|| excess.unwrap_or((at, holders)));
        }
        match self.holders(role, end, faults).len() {
            _ if self.changes.iter().all(|it| it.2 != Some(role)) => Verdict::unknown(
                CHECK,
                format!("no node has ever had the role `{}`; does its pattern match?", role.0),
            ),
            count if bounds.least.is_some_and(|least| count < least as usize) => violated(
                end,
                "few",
                &[],
                format!("at the end of the run, {count} nodes have the role `{}`", role.0),
            ),
            _ => Verdict::Ok,
        }
    }
}

fn is_active(fault: &KnownFault, at: Time) -> bool {
    fault.at <= at && fault.until.is_none_or(|until| at < until)
}

impl<S: CheckedSystem> Monitor<S> for RolesAreBounded {
    fn name(&self) -> &'static str {
        CHECK
    }

    fn about(&self) -> &'static str {
        "with `params.roles`: not too many nodes have a role at once, and in the end not too few"
    }

    fn on_event(&mut self, at: Time, node: NodeId, _: &Event, world: &dyn View<S>) -> Verdict {
        self.note(at, node, world.node(node).map(ProgramNode::role))
    }

    fn on_crash(&mut self, at: Time, node: NodeId, _: &dyn View<S>) -> Verdict {
        self.note(at, node, None)
    }

    fn on_end(&mut self, end: Time, world: &dyn View<S>) -> Verdict {
        let faults = world.faults();
        self.bounds.iter().map(|&bounds| self.judge(bounds, end, &faults)).fold(Verdict::Ok, Verdict::and)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("changes of roles", self.changes.len() as u64, 0))
    }
}
