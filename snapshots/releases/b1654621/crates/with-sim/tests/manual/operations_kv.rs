// From docs/guides/operations.md.

#[test]
fn example() {
    use std::collections::BTreeMap;
    use stormglass::core::op::kv::{KvOp, KvRet};
    use stormglass::plan::{nemesis::Profile, workload::Kv};
    use stormglass::{Sim, check::KvModel, prelude::Outcome};

    #[derive(Clone, Debug)]
    enum Message {
        Request(KvOp),
        Response(KvRet),
    }

    let mut sim = Sim::<Message, KvOp, KvRet>::with_workload(Kv { rate: 20, ..Kv::default() });
    let server = sim.node(async |cx| {
        let (mut values, mut answered) = (BTreeMap::new(), BTreeMap::new());
        while let (from, Message::Request(op)) = cx.recv().await {
            let result = *answered.entry(from).or_insert_with(|| op.apply(&mut values));
            cx.reply(from, Message::Response(result));
        }
    });
    sim.workload_clients(3, async move |cx, op| match cx.call(server, Message::Request(op)).await {
        Message::Response(result) => Outcome::Ok(result),
        other => panic!("the server sent {other:?}"),
    });
    sim.linearizable(KvModel);
    // This server keeps its values in memory, so it does not survive crashes.
    sim.faults(Profile::Network);
    sim.run();
}
