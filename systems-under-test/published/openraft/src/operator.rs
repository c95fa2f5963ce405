//! The operator: it changes the voters and starts elections at random times.

use std::collections::BTreeSet;
use std::time::Duration;

use openraft::{Raft, ServerState};
use stormglass_engine_driver::ServerHost;

use crate::{Event, OpenraftKv, Types};

/// Operates one server. Requests may be rejected, for example while an earlier change is not committed.
pub(crate) async fn run(settings: OpenraftKv, host: ServerHost<OpenraftKv>, raft: Raft<Types>) {
    let mut draws = host.draws();
    let mut ids: Vec<u64> = host.servers().iter().map(|(id, _)| u64::from(id.0)).collect();
    let servers = ids.len() as u64;
    let every = settings.operate_every.as_nanos();
    loop {
        tokio::time::sleep(Duration::from_nanos(draws.between(every / 2, every + every / 2))).await;
        if turmoil::sim_elapsed() > Some(Duration::from_nanos(settings.operate_until.as_nanos())) {
            return;
        }
        let leads = raft.metrics().borrow().state == ServerState::Leader;
        // In the whole cluster, one action in four is an election.
        if settings.elections && draws.below(4 * servers) == 0 {
            host.emit(Event::OperatorStartsElection);
            drop(raft.trigger().elect().await);
        } else if settings.change_voters && leads {
            draws.shuffle(&mut ids);
            let voters: BTreeSet<u64> = ids[..=draws.below(servers) as usize].iter().copied().collect();
            host.emit(Event::OperatorWantsVoters(voters.iter().copied().collect()));
            // The other servers stay as learners. The call never returns if a snapshot replaces its entry.
            let raft = raft.clone();
            tokio::spawn(async move { drop(raft.change_membership(voters, true).await) });
        }
    }
}
