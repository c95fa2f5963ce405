//! Sends openraft's messages over HTTP.

use std::net::IpAddr;
use std::time::Duration;

use openraft::error::{InstallSnapshotError, RPCError, RaftError, RemoteError, Unreachable};
use openraft::network::{Backoff, RPCOption};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse,
    VoteRequest, VoteResponse,
};
use openraft::{BasicNode, RaftNetwork, RaftNetworkFactory};
use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_turmoil::http::Client;

use super::{PORT, Types};

/// The delay before openraft retries an unreachable server.
const RETRY_DELAY: Duration = Duration::from_millis(100);

type NetworkError<E = openraft::error::Infallible> = RPCError<u64, BasicNode, RaftError<u64, E>>;

/// Creates clients of other servers.
pub(super) struct Network;

impl RaftNetworkFactory<Types> for Network {
    type Network = Peer;

    async fn new_client(&mut self, target: u64, node: &BasicNode) -> Peer {
        let address: IpAddr = node.addr.parse().expect("members are configured with IP addresses");
        Peer { target, client: Client::new(address, PORT) }
    }
}

/// A client of another server.
pub(super) struct Peer {
    target: u64,
    client: Client,
}

impl Peer {
    #[expect(clippy::result_large_err, reason = "openraft chooses the type of the error")]
    async fn send<T, E>(&mut self, path: &str, request: &impl Serialize) -> Result<T, NetworkError<E>>
    where
        T: DeserializeOwned,
        E: std::error::Error + DeserializeOwned,
    {
        let response = self.client.post(path, request).await.and_then(|response| response.json());
        let response: Result<T, RaftError<u64, E>> =
            response.map_err(|error| RPCError::Unreachable(Unreachable::new(&error)))?;
        response.map_err(|error| RPCError::RemoteError(RemoteError::new(self.target, error)))
    }
}

impl RaftNetwork<Types> for Peer {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _option: RPCOption,
    ) -> Result<AppendEntriesResponse<u64>, NetworkError> {
        self.send("/raft/append", &request).await
    }

    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<Types>,
        _option: RPCOption,
    ) -> Result<InstallSnapshotResponse<u64>, NetworkError<InstallSnapshotError>> {
        self.send("/raft/snapshot", &request).await
    }

    async fn vote(
        &mut self,
        request: VoteRequest<u64>,
        _option: RPCOption,
    ) -> Result<VoteResponse<u64>, NetworkError> {
        self.send("/raft/vote", &request).await
    }

    fn backoff(&self) -> Backoff {
        Backoff::new(std::iter::repeat(RETRY_DELAY))
    }
}
