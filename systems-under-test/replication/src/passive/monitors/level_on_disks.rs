//! An acknowledged operation is on as many disks as its level guarantees. Unsynced writes do not count.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::monitors::DurableLogs;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::violated;
use crate::common::{Members, ReplicaSet};
use crate::passive::configuration::durable_configuration;
use crate::passive::types::{Level, Lsn};
use crate::passive::{Event, Passive};

const NAME: &str = "level-on-disks";

/// The log on each disk.
#[derive(Clone, Debug, Default)]
pub(super) struct LevelOnDisks {
    disks: DurableLogs,
    judged: u64,
}

impl LevelOnDisks {
    /// The replicas whose disks have this log up to `lsn`.
    fn holders<M: StateMachine>(
        &mut self,
        members: &Members,
        lsn: Lsn,
        digest: u64,
        group: &dyn GroupView<Passive<M>>,
    ) -> ReplicaSet {
        let mut holders = ReplicaSet::default();
        for (rank, &id) in members.replicas.iter().enumerate() {
            if self.disks.has(id, lsn, digest, group) {
                holders = holders.with(rank);
            }
        }
        holders
    }
}

/// The in-sync set on the arbiter's disk.
fn in_sync_on_record<M: StateMachine>(members: &Members, group: &dyn GroupView<Passive<M>>) -> ReplicaSet {
    let in_sync = durable_configuration(group.disk(members.arbiter), group.folder()).in_sync;
    if in_sync == ReplicaSet::default() { members.all() } else { in_sync }
}

impl<M: StateMachine> PartMonitor<Passive<M>> for LevelOnDisks {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "an acknowledged operation is on as many disks as its level guarantees"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        let Event::Acknowledged { lsn, digest, level, op, epoch } = *event else {
            return Verdict::Ok;
        };
        self.judged += 1;
        let members = Members::new(node, group.nodes());
        let holders = self.holders(&members, lsn, digest, group);
        let in_sync = in_sync_on_record(&members, group);
        let own = members.only(node);
        let missing = match level {
            _ if own.without(holders).count() > 0 => format!("{node} itself does not have it on disk"),
            Level::Backups(count) if holders.without(own).count() < usize::from(count) => {
                format!("only {} backups have it on disk", holders.without(own).count())
            }
            Level::InSync if in_sync.without(holders).count() > 0 => {
                let without = in_sync.without(holders);
                let names = members.replicas.iter().enumerate().filter(|&(rank, _)| without.has(rank));
                let names: Vec<String> = names.map(|(_, id)| id.to_string()).collect();
                format!("these replicas of the in-sync set do not have it on disk: {}", names.join(", "))
            }
            _ => return Verdict::Ok,
        };
        let summary =
            format!("{node} acknowledged `{op}`, entry {lsn}, in epoch {epoch} as {level}, but {missing}");
        violated(NAME, at, format!("lsn {lsn}"), summary, Vec::new())
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("acknowledgements", self.judged, 0))
    }
}
