// From docs/guides/operations.md.

#[test]
fn example() {
    use std::collections::BTreeMap;
    use std::fmt;

    use serde::{Deserialize, Serialize};
    use stormglass::check::Model;
    use stormglass::plan::problem::Problem;
    use stormglass::plan::workload::{Operations, Schedule, Workload};
    use stormglass::prelude::*;
    use stormglass::{Journal, Sim};

    /// Each operation returns the stock that it found.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
    enum Op {
        Restock(u64),
        Buy,
        Count,
    }

    /// Stories show an operation, followed by its result.
    impl fmt::Display for Op {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            write!(f, "{self:?} finds")
        }
    }

    impl Operations for Op {
        const WORKLOAD: &'static str = "custom";

        fn draw(_: &Workload, schedule: &mut Schedule<'_, Op>) -> Result<(), Problem> {
            // There are 20 operations per second. The first client is the administrator.
            schedule.traffic(20, |slot, draws| match slot.client {
                ClientId(0) => Op::Restock(draws.between(1, 3)),
                _ => Op::Buy,
            });
            // A last read reveals what the faults have lost.
            schedule.last([(ClientId(0), Op::Count)].into_iter());
            Ok(())
        }

        fn kind(&self) -> &'static str {
            match self {
                Op::Restock(_) => "restock",
                Op::Buy => "buy",
                Op::Count => "count",
            }
        }
    }

    struct Stock;

    impl Model for Stock {
        type Op = Op;
        type Ret = u64;
        type State = u64;
        type Key = ();

        fn key(&self, _: &Op) {}

        fn initial(&self, _: &()) -> u64 {
            0
        }

        /// The next state, or `None` if the result is impossible. `found` is `None` if the client never learned it.
        fn step(&self, &stock: &u64, op: &Op, found: Option<&u64>) -> Option<u64> {
            found.is_none_or(|&found| found == stock).then_some(match op {
                Op::Restock(goods) => stock + goods,
                Op::Buy => stock.saturating_sub(1),
                Op::Count => stock,
            })
        }
    }

    #[derive(Clone, Debug)]
    enum Message {
        Change(i64),
        Found(u64),
    }

    let mut sim = Sim::<Message, Op, u64>::with_workload(Workload::Custom(Default::default()));
    let server = sim.node(async |cx| {
        // A record has a call, and the stock before and after it.
        let (mut journal, records) = Journal::<[u64; 3]>::open(&cx, "stock").await.unwrap();
        let mut stock = records.last().map_or(0, |&[_, _, after]| after);
        let mut found: BTreeMap<u64, u64> = records.iter().map(|&[call, before, _]| (call, before)).collect();
        while let (from, Message::Change(goods)) = cx.recv().await {
            let call = from.call().unwrap();
            if !found.contains_key(&call) {
                found.insert(call, stock);
                stock = stock.saturating_add_signed(goods);
                journal.append(&[call, found[&call], stock]).await;
            }
            cx.reply(from, Message::Found(found[&call]));
        }
    });
    sim.workload_clients(3, async move |cx, op| {
        let request = Message::Change(match op {
            Op::Restock(goods) => goods as i64,
            Op::Buy => -1,
            Op::Count => 0,
        });
        match cx.timeout(Duration::from_secs(10), cx.call(server, request)).await {
            Ok(Message::Found(stock)) => Outcome::Ok(stock),
            _ => Outcome::Info("no answer".into()),
        }
    });
    sim.linearizable(Stock);
    sim.run();
}
