// From docs/guides/storage-engine.md.

#[test]
fn example() {
    use std::collections::BTreeMap;
    use std::io;

    use serde::{Deserialize, Serialize};
    use stormglass::async_nodes::{AsyncContext, AsyncProcess, File, Io, blocking};
    use stormglass::core::op::kv::{KvOp, KvRet};
    use stormglass::kit::crc32c;
    use stormglass::plan::nemesis::{Nemesis, Profile};
    use stormglass::plan::plan::Network;
    use stormglass::plan::scenario::Expect;
    use stormglass::plan::workload::Kv;
    use stormglass::prelude::*;
    use stormglass::{Registry, Scenario, linearizable_kv, testing};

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
        fn open(io: &Io, settings: &Store) -> io::Result<Engine> {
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
            if !settings.skip_directory_sync {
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

    /// The system. Its fields are its settings.
    #[derive(Clone, Default, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
    struct Store {
        skip_directory_sync: bool,
    }

    #[derive(Clone, Debug, Serialize, Deserialize)]
    enum Message {
        Request { id: u64, op: KvOp },
        Response { id: u64, result: KvRet },
    }

    /// Runs after every start of the node. At a crash, it leaves through one of its `?`.
    fn serve(cx: &AsyncContext<Store>, io: &Io, settings: &Store) -> io::Result<()> {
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

    async fn server(cx: AsyncContext<Store>, settings: Store) {
        let inner = cx.clone();
        let served = blocking(&cx, move |io| serve(&inner, &io, &settings)).await;
        // A crashed node does not get here.
        served.expect("this engine does not handle errors of the disk");
    }

    async fn client(cx: AsyncContext<Store>, server: NodeId) {
        // A restarted client must not reuse the ids of its requests.
        for request in cx.rng(|draws| draws.below(1 << 48)).. {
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

    impl System for Store {
        const NAME: &'static str = "store";
        const COPIES: bool = false;
        type Node = AsyncProcess<Store>;
        type Client = AsyncProcess<Store>;
        type Message = Message;
        type Timer = ();
        type Event = ();
        type Op = KvOp;
        type Ret = KvRet;
        fn node(&self, _id: NodeId, _cluster: &Cluster) -> AsyncProcess<Store> {
            AsyncProcess::new((), |cx| server(cx, self.clone()))
        }
        fn client(&self, _id: ClientId, cluster: &Cluster) -> AsyncProcess<Store> {
            AsyncProcess::new((), |cx| client(cx, cluster.nodes()[0]))
        }
        /// This long after all faults have ended, every new operation must succeed.
        fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
            Some(Duration::from_secs(2))
        }
    }

    /// In your crate, this is a `#[test]`.
    fn crashes_lose_nothing() {
        let registry = Registry::new().with(linearizable_kv::<Store>());
        let scenario = Scenario::named("store/crashes").about("Crashes lose no acknowledged write.").system("store");
        let nemesis = Nemesis { profile: Profile::Process, ..Nemesis::default() };
        let scenario = scenario.nodes(1).clients(2).workload(Kv { rate: 20, ..Kv::default() }).nemesis(nemesis);
        // This network duplicates nothing. The server would execute a duplicated request twice.
        let scenario = scenario.network(Network::default()).chaos(Duration::from_secs(5)).seeds(20);
        testing::check(&registry, &scenario);

        let found = Expect::ViolatedBy(vec!["linearizable".to_owned()]);
        testing::check(&registry, &scenario.param("skip-directory-sync", true).expect(found));
    }
    crashes_lose_nothing();
}
