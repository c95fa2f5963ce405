//! The programs of each host: etcd, the resources and the clients.

use std::cell::RefCell;
use std::net::{IpAddr, SocketAddr};
use std::rc::Rc;

use madsim::net::{TcpListener, TcpStream};
use serde::{Deserialize, Serialize};
use stormglass_core::bug::Bug;
use stormglass_core::op::lock::{LockOp, LockRet};
use stormglass_core::settings::SettingsError;
use stormglass_engine_driver::{Application, BoxError, ClientHost, ServerHost};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufStream};
use tokio::sync::Mutex;

use super::bugs::EtcdBug;
use super::holder::Holder;
use super::resource::{Reply, Resource};
use super::server;
use super::settings::Settings;
use crate::document::Document;

/// The port of the resources.
const PORT: u16 = 700;

/// A distributed lock on etcd. The first node is etcd, the others are resources that the locks protect.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub struct EtcdLock {
    settings: Settings,
    planted: Option<EtcdBug>,
}

impl TryFrom<Settings> for EtcdLock {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<EtcdLock, SettingsError> {
        settings.check()?;
        Ok(EtcdLock { settings, planted: None })
    }
}

impl From<EtcdLock> for Settings {
    fn from(lock: EtcdLock) -> Settings {
        lock.settings
    }
}

impl Application for EtcdLock {
    const NAME: &'static str = "etcd-lock";
    type Op = LockOp;
    type Ret = LockRet;
    type Event = String;

    fn serve(&self, host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let bug = self.planted;
        async move {
            let is_etcd = host.servers().first().is_some_and(|&(first, _)| first == host.id());
            if is_etcd { server::serve(host, bug).await } else { guard(host, bug).await }
        }
    }

    fn client(&self, host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let EtcdLock { settings, planted } = *self;
        async move {
            let addresses: Vec<IpAddr> = host.servers().into_iter().map(|(_, address)| address).collect();
            let Some((&etcd, resources @ [_, ..])) = addresses.split_first() else {
                return Err("the cluster needs at least two nodes: etcd and a resource".into());
            };
            let resources = resources.iter().map(|&address| SocketAddr::new(address, PORT)).collect();
            let mut holder = Holder::new(settings, planted, SocketAddr::new(etcd, server::PORT), resources);
            loop {
                let op = host.next().await;
                let outcome = holder.execute(op).await;
                host.complete(outcome);
            }
        }
    }

    fn bugs() -> &'static [Bug] {
        EtcdBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.planted = EtcdBug::named(bug);
        self.planted.is_some()
    }
}

/// Runs a resource. A token is durable before its use is acknowledged.
async fn guard(host: ServerHost<EtcdLock>, bug: Option<EtcdBug>) -> Result<(), BoxError> {
    let document = Document::new(host.disk(), "tokens");
    let written = document.load().await?.unwrap_or_default();
    let listener = TcpListener::bind(SocketAddr::new(host.address(), PORT)).await?;
    let guard = Rc::new(Guard {
        resource: RefCell::new(Resource::from_text(bug, &written)),
        document,
        stored: Mutex::new(written),
    });
    loop {
        let (stream, _) = listener.accept().await?;
        let guard = guard.clone();
        madsim::task::spawn_local(async move {
            // The client can disconnect at any time.
            drop(guard.serve_client(stream).await);
        });
    }
}

struct Guard {
    resource: RefCell<Resource>,
    document: Document<EtcdLock>,
    /// The content of the disk. Locked while a new state is stored.
    stored: Mutex<String>,
}

impl Guard {
    async fn serve_client(&self, stream: TcpStream) -> std::io::Result<()> {
        let mut stream = BufStream::new(stream);
        let mut line = String::new();
        while stream.read_line(&mut line).await? > 0 {
            let reply = self.resource.borrow_mut().handle(&line);
            if reply == Reply::Used {
                self.make_durable().await;
            }
            stream.write_all(format!("{reply}\n").as_bytes()).await?;
            stream.flush().await?;
            line.clear();
        }
        Ok(())
    }

    async fn make_durable(&self) {
        let mut stored = self.stored.lock().await;
        let text = self.resource.borrow().to_text();
        if text != *stored {
            self.document.store(&text).await;
            *stored = text;
        }
    }
}
