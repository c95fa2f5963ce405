//! The clients: they retry each operation with the same token until they get a reply or give up.

use std::time::Duration;

use stormglass_core::history::Outcome;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_engine_driver::{BoxError, ClientHost};
use stormglass_turmoil::grpc;
use tonic::Status;
use tonic::transport::Channel;

use super::generated::key_value_client::KeyValueClient;
use super::messages::{ReadRequest, SwapRequest, Token, WriteRequest};
use super::{PORT, TonicKv, owner_of};

/// The timeout for a reply.
const TIMEOUT: Duration = Duration::from_millis(300);
/// The delay before a retry.
const RETRY_DELAY: Duration = Duration::from_millis(50);
/// The maximum number of attempts.
const ATTEMPTS: u32 = 12;

/// Executes one operation after another.
pub(super) async fn run(host: ClientHost<TonicKv>) -> Result<(), BoxError> {
    let connect = |(_, address)| KeyValueClient::new(grpc::channel(address, PORT, TIMEOUT));
    let mut servers: Vec<KeyValueClient<Channel>> = host.servers().into_iter().map(connect).collect();
    // A new id after every restart, because the numbers start again.
    let client = host.draws().next();
    for number in 1..u64::MAX {
        let op = host.next().await;
        let owner = owner_of(op.key(), servers.len());
        let mut outcome = Outcome::Fail("not sent".into());
        for _ in 0..ATTEMPTS {
            outcome = match send(&mut servers[owner], Token { client, number }, op).await {
                Ok(ret) => Outcome::Ok(ret),
                // A read without a reply has changed nothing. A write may have taken effect.
                Err(status) if matches!(op, KvOp::Read { .. }) => Outcome::Fail(status.to_string().into()),
                Err(status) => Outcome::Info(status.to_string().into()),
            };
            if outcome.ok().is_some() {
                break;
            }
            tokio::time::sleep(RETRY_DELAY).await;
        }
        host.complete(outcome);
    }
    Ok(())
}

async fn send(server: &mut KeyValueClient<Channel>, token: Token, op: KvOp) -> Result<KvRet, Status> {
    let token = Some(token);
    Ok(match op {
        KvOp::Read { key } => KvRet::Value(server.read(ReadRequest { key }).await?.into_inner().value),
        KvOp::Write { key, value } => {
            server.write(WriteRequest { token, key, value }).await?;
            KvRet::Written
        }
        KvOp::Cas { key, expect, value } => {
            let request = SwapRequest { token, key, expect, value };
            KvRet::Swapped(server.swap(request).await?.into_inner().swapped)
        }
    })
}
