//! The clients: they find the leader and send operations to it.

use std::time::Duration;

use stormglass_core::history::Outcome;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_engine_driver::{BoxError, ClientHost};
use stormglass_turmoil::http::{Client, RequestError};

use super::{OpenraftKv, PORT, Reply};

/// The timeout for a response.
const TIMEOUT: Duration = Duration::from_millis(600);
/// The delay before a retry at another server.
const RETRY_DELAY: Duration = Duration::from_millis(50);
/// The maximum number of attempts.
const ATTEMPTS: u32 = 40;

/// Executes one operation after another.
pub(super) async fn run(host: ClientHost<OpenraftKv>) -> Result<(), BoxError> {
    let servers = host.servers();
    let client = |&(_, address)| Client::new(address, PORT).timeout(TIMEOUT);
    let mut clients: Vec<Client> = servers.iter().map(client).collect();
    let mut leader = 0;
    loop {
        let op = host.next().await;
        let mut outcome = Outcome::Fail("no leader".into());
        for _ in 0..ATTEMPTS {
            let response =
                clients[leader].post("/op", &op).await.and_then(|response| response.json::<Reply>());
            let known = |id: u64| servers.iter().position(|(server, _)| u64::from(server.0) == id);
            let next = match response {
                Ok(Reply::Done(ret)) => {
                    outcome = Outcome::Ok(ret);
                    break;
                }
                Ok(Reply::NotLeader(other)) => other.and_then(known),
                Ok(Reply::Unknown(why)) => {
                    outcome = unknown(op, why);
                    None
                }
                Err(RequestError::NotSent(_)) => None,
                Err(RequestError::Unknown(why)) => {
                    outcome = unknown(op, why);
                    None
                }
            };
            leader = next.unwrap_or_else(|| host.draws().below(servers.len() as u64) as usize);
            // A request that may have taken effect is not retried, because it could take effect twice.
            if matches!(outcome, Outcome::Info(_)) {
                break;
            }
            tokio::time::sleep(RETRY_DELAY).await;
        }
        host.complete(outcome);
    }
}

/// A read without a response has changed nothing. A write may have taken effect.
fn unknown(op: KvOp, why: String) -> Outcome<KvRet> {
    match op {
        KvOp::Read { .. } => Outcome::Fail(why.into()),
        KvOp::Write { .. } | KvOp::Cas { .. } => Outcome::Info(why.into()),
    }
}
