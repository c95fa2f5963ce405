//! A storage engine on blocking files, with a planted bug. Replace `Engine` with yours.

use std::collections::BTreeMap;
use std::io;

use serde::{Deserialize, Serialize};
use stormglass::async_nodes::{AsyncContext, AsyncProcess, File, Io, blocking};
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::kit::crc32c;
use stormglass::prelude::*;
use stormglass::{Registry, linearizable_kv};

/// The systems of this crate, with the checks of what their clients see.
pub fn registry() -> Registry {
    Registry::new().with(linearizable_kv::<Shop>())
}

/// The system. Its fields are its settings, which scenarios change in `[params]`.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
struct Shop {
    #[serde(skip)]
    bug: Option<ShopBug>,
}

/// A key, a value, and their checksum.
type Record = [[u8; 8]; 3];

fn record(key: u64, value: u64) -> Record {
    let [key, value] = [key, value].map(u64::to_le_bytes);
    [key, value, u64::from(crc32c([key, value].as_flattened())).to_le_bytes()]
}

/// The engine is ordinary blocking code.
struct Engine {
    log: File,
    values: BTreeMap<u64, u64>,
}

impl Engine {
    fn open(io: &Io, settings: &Shop) -> io::Result<Engine> {
        let log = io.file("log")?;
        let (mut values, mut end, mut found) = (BTreeMap::new(), 0, Record::default());
        while end + size_of::<Record>() as u64 <= log.len()? {
            log.read(end, found.as_flattened_mut())?;
            let [key, value, _] = found.map(u64::from_le_bytes);
            if found != record(key, value) {
                break; // A crash tore this write.
            }
            values.insert(key, value);
            end += size_of::<Record>() as u64;
        }
        log.set_len(end)?;
        log.sync()?;
        // The planted bug: syncing a file does not make its name durable.
        if settings.bug != Some(ShopBug::NoDirectorySync) {
            io.sync_directory()?;
        }
        Ok(Engine { log, values })
    }

    fn put(&mut self, key: u64, value: u64) -> io::Result<()> {
        self.log.write(self.log.len()?, record(key, value).as_flattened())?;
        self.log.sync()?;
        self.values.insert(key, value);
        Ok(())
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Message {
    Request { id: u64, op: KvOp },
    Response { id: u64, result: KvRet },
}

/// Runs after every start of the node. At a crash, it leaves through one of its `?`.
fn serve(cx: &AsyncContext<Shop>, io: &Io, settings: &Shop) -> io::Result<()> {
    let mut engine = Engine::open(io, settings)?;
    loop {
        let (client, Message::Request { id, op }) = io.wait(cx.recv())? else { continue };
        let (result, new_value) = op.step(engine.values.get(&op.key()).copied());
        if let Some(value) = new_value {
            engine.put(op.key(), value)?;
        }
        cx.send(client, Message::Response { id, result });
    }
}

async fn server(cx: AsyncContext<Shop>, settings: Shop) {
    let inner = cx.clone();
    let served = blocking(&cx, move |io| serve(&inner, &io, &settings)).await;
    // A crashed node does not get here.
    served.expect("this engine does not handle errors of the disk");
}

async fn client(cx: AsyncContext<Shop>, server: NodeId) {
    // After a crash, a client must use new ids. They can be smaller, because a clock can jump back.
    for request in cx.wall_clock().as_nanos()..u64::MAX {
        let op = cx.next_operation().await;
        cx.send(server, Message::Request { id: request, op });
        let response = cx.timeout(Duration::from_millis(300), async {
            loop {
                match cx.recv().await {
                    (_, Message::Response { id, result }) if id == request => return result,
                    _late => {}
                }
            }
        });
        cx.complete(response.await.map_or(Outcome::Info("timed out".into()), Outcome::Ok));
    }
}

impl System for Shop {
    const NAME: &'static str = "shop";
    const COPIES: bool = false;
    type Node = AsyncProcess<Shop>;
    type Client = AsyncProcess<Shop>;
    type Message = Message;
    type Timer = ();
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, _id: NodeId, _cluster: &Cluster) -> AsyncProcess<Shop> {
        AsyncProcess::new((), |cx| server(cx, self.clone()))
    }
    fn client(&self, _id: ClientId, cluster: &Cluster) -> AsyncProcess<Shop> {
        AsyncProcess::new((), |cx| client(cx, cluster.nodes()[0]))
    }

    /// This long after all faults have ended, every new operation must succeed.
    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        Some(Duration::from_secs(2))
    }

    fn bugs() -> &'static [Bug] {
        ShopBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.bug = ShopBug::named(bug);
        self.bug.is_some()
    }
}

stormglass::core::bugs! {
    /// Mistakes that the storm must find.
    pub enum ShopBug {
        /// The directory is not synced.
        NoDirectorySync {
            name: "no-directory-sync",
            defect: "the engine syncs its new log, but not the directory",
            mirrors: "the Linux manual page fsync(2): the name of a file is durable only after a sync of its directory",
            schedule: "a write is acknowledged, the machine loses power, and the log is gone",
            caught_by: ["linearizable"],
        },
    }
}
