//! A server: openraft behind HTTP routes.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::State;
use axum::routing::post;
use axum::{Json, Router};
use openraft::error::{InstallSnapshotError, RaftError};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse,
    VoteRequest, VoteResponse,
};
use openraft::{BasicNode, Config, Raft, ServerState, SnapshotPolicy};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::system::Role;
use stormglass_engine_driver::{BoxError, ServerHost};
use stormglass_turmoil::http;
use tokio::sync::OnceCell;

use super::log::Log;
use super::network::Network;
use super::state_machine::StateMachine;
use super::{Event, OpenraftBug, OpenraftKv, PORT, Reply, Types, operator, runtime};

/// A server that receives the log but does not vote.
pub(super) const LEARNER: Role = Role("learner");

/// Serves until the host crashes.
pub(super) async fn serve(settings: OpenraftKv, host: ServerHost<OpenraftKv>) -> Result<(), BoxError> {
    runtime::add_seed(host.draws().next());
    let id = u64::from(host.id().0);
    let state_machine = StateMachine::open(host.clone()).await;
    let log = Log::open(host.clone(), settings, state_machine.snapshots()).await;
    let raft = Raft::new(id, Arc::new(config(settings)?), Network, log, state_machine.clone()).await?;
    tokio::spawn(operator::run(settings, host.clone(), raft.clone()));
    let reports = report_metrics(host.clone(), raft.clone());
    if !raft.is_initialized().await? {
        let servers = host.servers().into_iter();
        let members: BTreeMap<u64, BasicNode> =
            servers.map(|(id, address)| (u64::from(id.0), BasicNode::new(address))).collect();
        // If another server has initialized the cluster first, it used the same members.
        drop(raft.initialize(members).await);
    }
    let server = Arc::new(Server { id, caught_up: OnceCell::new(), raft, state_machine, bug: settings.bug });
    let router = Router::new()
        .route("/op", post(op))
        .route("/raft/append", post(append))
        .route("/raft/vote", post(vote))
        .route("/raft/snapshot", post(snapshot))
        .with_state(server);
    tokio::try_join!(http::serve(PORT, router), reports).map(drop)
}

fn config(settings: OpenraftKv) -> Result<Config, BoxError> {
    let config = Config {
        cluster_name: "stormglass".to_owned(),
        heartbeat_interval: 150,
        election_timeout_min: 600,
        election_timeout_max: 1_200,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(settings.snapshot_every.into()),
        max_in_snapshot_log_to_keep: settings.keep_entries.into(),
        max_payload_entries: settings.batch.into(),
        // Larger snapshots take several messages.
        snapshot_max_chunk_size: 200,
        ..Config::default()
    };
    Ok(config.validate()?)
}

struct Server {
    id: u64,
    /// Set after the first commit since boot. A restarted leader can stay leader while its state machine is still behind, so reads before this commit
    /// could be stale.
    caught_up: OnceCell<()>,
    raft: Raft<Types>,
    state_machine: StateMachine,
    bug: Option<OpenraftBug>,
}

type Shared = State<Arc<Server>>;

/// Reports each change of the server's role and configuration. Fails if openraft stops, because the stores return no errors.
async fn report_metrics(host: ServerHost<OpenraftKv>, raft: Raft<Types>) -> Result<(), BoxError> {
    let mut metrics = raft.metrics();
    let mut reported = None;
    loop {
        let (state, configuration, applied) = {
            let metrics = metrics.borrow_and_update();
            metrics.running_state.clone()?;
            (metrics.state, *metrics.membership_config.log_id(), metrics.last_applied)
        };
        if let (Some(entry), Some(applied)) = (configuration, applied)
            && entry.index <= applied.index
            && reported.replace(entry) != Some(entry)
        {
            host.emit(Event::UsesConfiguration(entry.into()));
        }
        host.set_role(match state {
            ServerState::Leader => Role::LEADER,
            ServerState::Candidate => Role::CANDIDATE,
            ServerState::Follower => Role::FOLLOWER,
            ServerState::Learner => LEARNER,
            ServerState::Shutdown => Role::MEMBER,
        });
        metrics.changed().await?;
    }
}

async fn op(State(server): Shared, Json(op): Json<KvOp>) -> Json<Reply> {
    // Before 0.9.25, `current_leader` omits a leader that is no longer a voter.
    let vote = server.raft.metrics().borrow().vote;
    let leader = vote.committed.then_some(vote.leader_id.node_id);
    if leader != Some(server.id) {
        return Json(Reply::NotLeader(leader));
    }
    Json(match op {
        KvOp::Read { key } => read(&server, key).await,
        KvOp::Write { .. } | KvOp::Cas { .. } => write(server, op).await,
    })
}

async fn read(server: &Server, key: u64) -> Reply {
    match may_read(server, key).await {
        Ok(()) => Reply::Done(KvRet::Value(server.state_machine.value(key).await)),
        Err(why) => Reply::Unknown(why),
    }
}

async fn may_read(server: &Server, key: u64) -> Result<(), String> {
    if server.bug == Some(OpenraftBug::ReadsWithoutQuorum) {
        return Ok(());
    }
    if server.bug != Some(OpenraftBug::ReadsBeforeCaughtUp) {
        // This entry is applied after all entries that were committed earlier.
        let commits = async || server.raft.client_write(KvOp::Read { key }).await.map(drop);
        server.caught_up.get_or_try_init(commits).await.map_err(|error| error.to_string())?;
    }
    server.raft.ensure_linearizable().await.map(drop).map_err(|error| error.to_string())
}

/// If the leader loses its role meanwhile, the entry may still be committed later, so the outcome is unknown.
async fn write(server: Arc<Server>, op: KvOp) -> Reply {
    match server.raft.client_write(op).await {
        Ok(written) => written.data.map_or_else(|| Reply::Unknown("no result".to_owned()), Reply::Done),
        Err(error) => Reply::Unknown(error.to_string()),
    }
}

async fn append(
    State(server): Shared,
    Json(request): Json<AppendEntriesRequest<Types>>,
) -> Json<Result<AppendEntriesResponse<u64>, RaftError<u64>>> {
    Json(server.raft.append_entries(request).await)
}

async fn vote(
    State(server): Shared,
    Json(request): Json<VoteRequest<u64>>,
) -> Json<Result<VoteResponse<u64>, RaftError<u64>>> {
    Json(server.raft.vote(request).await)
}

async fn snapshot(
    State(server): Shared,
    Json(request): Json<InstallSnapshotRequest<Types>>,
) -> Json<Result<InstallSnapshotResponse<u64>, RaftError<u64, InstallSnapshotError>>> {
    // The task finishes even if the leader disconnects and this handler is dropped.
    let task = tokio::spawn(async move { server.raft.install_snapshot(request).await });
    Json(task.await.expect("the task is never aborted"))
}
