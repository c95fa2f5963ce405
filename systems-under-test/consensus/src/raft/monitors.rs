//! Monitors for the invariants of Figure 3 and a few more. They read the events, the memory and the disks of all servers, including the
//! disks of crashed servers.
//!
//! Monitors compare the digests of logs, so each comparison takes constant time.

mod one_leader_per_term;
mod log_matching;
mod leader_completeness;
mod state_machine_safety;
mod committed_on_durable_quorum;
mod votes_on_disk;
mod no_regress;
mod configurations;
mod caught_up_first;
mod members_catch_up;
mod recent;

use stormglass_core::id::NodeId;
use stormglass_core::monitor::Monitor;
use stormglass_kit::monitors::{log_kept, violated};
use stormglass_kit::{Embeds, Group, GroupView, PartMonitor, StateMachine};

use super::types::{Index, Log};
use super::{Event, Raft, Settings};

/// New monitors of one group, for one run.
pub(super) fn all<M: StateMachine, S: Embeds<Raft<M>>>(
    settings: &Settings,
    group: &Group,
) -> Vec<Box<dyn Monitor<S>>> {
    let mut monitors = vec![
        one_leader_per_term::OneLeaderPerTerm::default().lift(group),
        log_matching::LogMatching::default().lift(group),
        leader_completeness::LeaderCompleteness::default().lift(group),
        state_machine_safety::StateMachineSafety::default().lift(group),
        committed_on_durable_quorum::CommittedOnDurableQuorum::default().lift(group),
        votes_on_disk::VotesOnDisk::default().lift(group),
        no_regress::NoRegress::default().lift(group),
    ];
    if M::ADMINISTERED {
        monitors.push(configurations::ConfigurationInLog::default().lift(group));
        monitors.push(configurations::OneChangeAtATime::default().lift(group));
        monitors.push(configurations::ElectedByVoters::default().lift(group));
        monitors.push(caught_up_first::CaughtUpFirst::default().lift(group));
    }
    let removes = |event: &Event| matches!(event, Event::Truncated { .. } | Event::Installed { .. });
    monitors.push(log_kept(durable_log::<M>, removes).lift(group));
    monitors.push(members_catch_up::MembersCatchUp::new(settings).lift(group));
    monitors
}

/// The log of a running server, and the index up to which the server may acknowledge it.
fn durable_log<M: StateMachine>(server: &Raft<M>) -> Option<(&Log<M>, Index)> {
    server.replica().map(|replica| (&replica.log, replica.durable_index()))
}

/// The log of a server; `None` if the server is down.
fn log_of<M: StateMachine>(group: &dyn GroupView<Raft<M>>, id: NodeId) -> Option<&Log<M>> {
    group.part(id)?.replica().map(|replica| &replica.log)
}

/// Describes the entry of a server at an index, for people.
fn describe_entry<M: StateMachine>(group: &dyn GroupView<Raft<M>>, id: NodeId, index: Index) -> String {
    match log_of(group, id) {
        None => format!("{id} is down"),
        Some(log) => match log.entry(index) {
            Some(entry) => format!("{id} has at index {index}: {entry:?}"),
            None => format!("{id} has no entry at index {index}; its log ends at {}", log.last_index()),
        },
    }
}
