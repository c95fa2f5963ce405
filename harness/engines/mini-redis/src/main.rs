//! The `stormglass` command with the server and the client of mini-redis.

use std::net::Ipv4Addr;
use std::process::ExitCode;
use std::time::Duration;

use mini_redis::client::{self, Client};
use serde::{Deserialize, Serialize};
use stormglass::{App, Library, Registry, linearizable_kv};
use stormglass_turmoil::prelude::*;
use tokio::time::timeout;

const SERVER: &str = "n1:6379";
const TIMEOUT: Duration = Duration::from_millis(500);

fn main() -> ExitCode {
    let system = linearizable_kv::<Hosted<MiniRedis>>().engine(TurmoilHosts).without_kernel();
    App::new(Registry::new().with(system), Library::in_folder("scenarios")).main()
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
struct MiniRedis {
    /// Whether requests may time out without any fault. The service must then recover, but promises no time.
    any_network: bool,
}

impl Application for MiniRedis {
    const NAME: &'static str = "mini-redis";
    const NETWORK: Ipv4Addr = TEST_NETWORK;
    type Op = KvOp;
    type Ret = KvRet;
    type Event = String;

    fn serve(&self, _host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        serve()
    }

    fn client(&self, host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        run_client(host)
    }

    /// A client can lose one timeout on a request that began during the faults, and one on a broken connection.
    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<VirtualDuration> {
        (!self.any_network).then_some(VirtualDuration::from_secs(1))
    }
}

async fn serve() -> Result<(), BoxError> {
    mini_redis::server::run(net::TcpListener::bind(SERVER).await?, std::future::pending::<()>()).await
}

async fn run_client(host: ClientHost<MiniRedis>) -> Result<(), BoxError> {
    let mut connection = None;
    loop {
        // An idle connection may have broken without notice.
        let Ok(op) = timeout(TIMEOUT, host.next()).await else {
            connection = None;
            continue;
        };
        host.complete(match timeout(TIMEOUT, execute(&mut connection, op)).await {
            Ok(Ok(ret)) => Outcome::Ok(ret),
            Ok(Err(error)) => Outcome::Info(error.to_string().into()),
            Err(_) => Outcome::Info("no response in time".into()),
        });
    }
}

/// Keeps the connection only after a success: the next request would otherwise get the late response of this one.
async fn execute(connection: &mut Option<Client>, op: KvOp) -> Result<KvRet, BoxError> {
    let mut client = match connection.take() {
        Some(client) => client,
        None => client::connect(SERVER).await?,
    };
    let key = op.key().to_string();
    let ret = match op {
        KvOp::Read { .. } => {
            let bytes = client.get(&key).await?;
            KvRet::Value(
                bytes.map(|bytes| String::from_utf8_lossy(&bytes).parse().expect("only numbers are written")),
            )
        }
        KvOp::Write { value, .. } => {
            client.set(&key, value.to_string().into()).await.map(|()| KvRet::Written)?
        }
        KvOp::Cas { .. } => panic!("mini-redis has no compare-and-set; set `cas = 0` in the mix"),
    };
    *connection = Some(client);
    Ok(ret)
}
