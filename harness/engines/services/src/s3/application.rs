//! The programs of each host: S3, the store and the clients.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use madsim::net::{TcpListener, TcpStream};
use madsim::time::timeout;
use madsim_aws_sdk_s3::server::SimServer;
use serde::{Deserialize, Serialize};
use stormglass_core::bug::Bug;
use stormglass_core::history::Outcome;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::settings::SettingsError;
use stormglass_core::system::Role;
use stormglass_engine_driver::{Application, BoxError, ClientHost, ServerHost};
use tokio::io::BufStream;

use super::backup::BackupTask;
use super::bucket::{self, Bucket};
use super::bugs::BackupBug;
use super::restore;
use super::settings::Settings;
use super::store::{self, Store};
use super::table::Table;
use crate::document::Document;
use crate::{request, span};

/// The ports of S3 and of the store.
const S3: u16 = 9000;
const STORE: u16 = 700;

/// A store that backs itself up to S3. The first node is S3, the second is the store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub struct S3Backup {
    settings: Settings,
    planted: Option<BackupBug>,
}

impl TryFrom<Settings> for S3Backup {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<S3Backup, SettingsError> {
        settings.check()?;
        Ok(S3Backup { settings, planted: None })
    }
}

impl From<S3Backup> for Settings {
    fn from(backup: S3Backup) -> Settings {
        backup.settings
    }
}

impl Application for S3Backup {
    const NAME: &'static str = "s3-backup";
    type Op = KvOp;
    type Ret = KvRet;
    type Event = String;

    fn serve(&self, host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let backup = *self;
        async move {
            let addresses: Vec<IpAddr> = host.servers().into_iter().map(|(_, address)| address).collect();
            let [s3, store] = addresses[..] else {
                return Err("the cluster needs exactly two nodes: S3 and the store".into());
            };
            if host.address() == store {
                backup.run_store(host, SocketAddr::new(s3, S3)).await
            } else {
                serve_s3(host).await
            }
        }
    }

    fn client(&self, host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let attempt_timeout = span(self.settings.attempt_timeout);
        async move {
            let store = host.servers().last().map(|&(_, address)| SocketAddr::new(address, STORE));
            let store = store.ok_or("the cluster has no nodes")?;
            loop {
                let op = host.next().await;
                let exchange = async {
                    let stream = TcpStream::connect(store).await?;
                    request(&mut BufStream::new(stream), &store::encode_request(op)).await
                };
                host.complete(match timeout(attempt_timeout, exchange).await {
                    Ok(Ok(reply)) => match store::parse_reply(&reply) {
                        Some(ret) => Outcome::Ok(ret),
                        None => Outcome::Info(reply.into()),
                    },
                    Ok(Err(error)) => Outcome::Info(error.to_string().into()),
                    Err(_) => Outcome::Info("no reply from the store".into()),
                });
            }
        }
    }

    /// The store can lose its disk, because it has backups.
    fn survives(&self, _nodes: usize) -> usize {
        1
    }

    fn bugs() -> &'static [Bug] {
        BackupBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.planted = BackupBug::named(bug);
        self.planted.is_some()
    }
}

impl S3Backup {
    /// Runs the store. It starts from its disk, otherwise from the newest backup, otherwise empty.
    async fn run_store(self, host: ServerHost<S3Backup>, s3: SocketAddr) -> Result<(), BoxError> {
        let document = Document::new(host.disk(), "state");
        let bucket = Bucket::at(s3, span(self.settings.attempt_timeout));
        let found = restore::newest(&bucket, self.planted).await;
        let table = match document.load().await? {
            Some(text) => Table::read(&text).ok_or("the state on the disk is invalid")?,
            None => {
                let restored = found.table.is_some();
                let table = found.table.unwrap_or_default();
                if restored {
                    host.emit(format!("restored revision {} from its backups", table.revision()));
                }
                table
            }
        };
        let store = Store::create(table, document).await;
        let boot = format!("{:08x}", host.draws().below(1 << 32));
        let backup_task = BackupTask {
            store: store.clone(),
            bucket,
            settings: self.settings,
            bug: self.planted,
            boot,
            next: found.next,
            first: Duration::from_nanos(host.draws().below(self.settings.snapshot_every.as_nanos())),
        };
        madsim::task::spawn_local(backup_task.run());
        let listener = TcpListener::bind(SocketAddr::new(host.address(), STORE)).await?;
        host.set_role(Role::LEADER);
        Ok(store.serve(listener).await?)
    }
}

/// Runs S3. Returns an error after a restart, because the simulator loses its data in a crash.
async fn serve_s3(host: ServerHost<S3Backup>) -> Result<(), BoxError> {
    let marker = Document::new(host.disk(), "been");
    if marker.load().await?.is_some() {
        return Err("the S3 simulator loses its data in a crash, so no fault may crash its host".into());
    }
    marker.store("once").await;
    let simulator = SimServer::builder().with_bucket(bucket::NAME);
    Ok(simulator.serve(SocketAddr::new(host.address(), S3)).await?)
}
