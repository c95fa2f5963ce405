// From docs/reference/state-machines.md.

#[test]
fn example() {
    use std::collections::BTreeMap;

    use serde::{Deserialize, Serialize};
    use stormglass::core::op::kv::{KvOp, KvRet};
    use stormglass::plan::nemesis::{Nemesis, Profile};
    use stormglass::plan::plan::Network;
    use stormglass::plan::workload::Kv;
    use stormglass::prelude::*;
    use stormglass::{Registry, Scenario, linearizable_kv, testing};

    /// The system. Its fields are its settings, which scenarios can change in `[params]`.
    #[derive(Clone, Default, Serialize, Deserialize)]
    struct Shop {}

    #[derive(Clone, Debug, Serialize, Deserialize)]
    enum Message {
        Request { id: u64, op: KvOp },
        Response { id: u64, result: KvRet },
    }

    /// The server keeps everything in memory, with the last response to each client: a request may arrive twice.
    #[derive(Clone, Debug, Default)]
    struct Server {
        values: BTreeMap<u64, u64>,
        answered: BTreeMap<Address, (u64, KvRet)>,
    }

    impl Node<Shop> for Server {
        fn on_start(&mut self, _cx: &mut Context<'_, Shop>) {}
        fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Shop>) {
            if let Message::Request { id, op } = message {
                let result = match self.answered.get(&from) {
                    Some(&(last, _)) if id < last => return,
                    Some(&(last, result)) if id == last => result,
                    _ => op.apply(&mut self.values),
                };
                self.answered.insert(from, (id, result));
                cx.send(from, Message::Response { id, result });
            }
        }
        fn on_timer(&mut self, _timer: (), _cx: &mut Context<'_, Shop>) {}
    }

    /// A client sends one request at a time and gives up after 300 ms.
    #[derive(Clone, Debug)]
    struct Customer {
        server: NodeId,
        request: u64,
    }

    impl Client<Shop> for Customer {
        fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Shop>) {
            self.request += 1;
            cx.send(self.server, Message::Request { id: self.request, op });
            cx.set_timer((), Duration::from_millis(300));
        }
        fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Shop>) {
            // A response may be late or arrive twice.
            if let Message::Response { id, result } = message
                && id == self.request
            {
                self.request += 1;
                cx.cancel_timer(());
                cx.complete(Outcome::Ok(result));
            }
        }
        fn on_timer(&mut self, _timer: (), cx: &mut Context<'_, Shop>) {
            // The server may have executed the request: the outcome is unknown.
            self.request += 1;
            cx.complete(Outcome::Info("timed out".into()));
        }
    }

    impl System for Shop {
        const NAME: &'static str = "shop";
        type Node = Server;
        type Client = Customer;
        type Message = Message;
        type Timer = ();
        type Event = ();
        type Op = KvOp;
        type Ret = KvRet;
        fn node(&self, _id: NodeId, _cluster: &Cluster) -> Server {
            Server::default()
        }
        fn client(&self, _id: ClientId, cluster: &Cluster) -> Customer {
            Customer { server: cluster.nodes()[0], request: 0 }
        }
        /// This long after all faults have ended, every new operation must succeed.
        fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
            Some(Duration::from_secs(2))
        }
    }

    /// In your crate, this is a `#[test]`.
    fn clients_see_a_single_copy() {
        let registry = Registry::new().with(linearizable_kv::<Shop>());
        let scenario = Scenario::named("shop/network").about("Clients see a single copy.").system("shop");
        let nemesis = Nemesis { profile: Profile::Network, ..Nemesis::default() };
        let scenario = scenario.nodes(1).clients(3).workload(Kv::default()).nemesis(nemesis);
        // Without faults, this network loses nothing. The client never retries, so it could not promise to recover on a lossy one.
        testing::check(&registry, &scenario.network(Network::default()));
    }
    clients_see_a_single_copy();
}
