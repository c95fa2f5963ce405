//! Copies of runs make minimizing faster, and change nothing else.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_explore::shrink::{Effort, Options, Progress};
use stormglass_explore::{Subject, linearizable_kv};
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Kv;

use crate::sweeps::Message;

/// A store that forgets its values at its 3,000th tick.
#[derive(Clone, Default, Serialize, Deserialize, Debug)]
struct Forgetful<const COPIES: bool> {
    /// Whether a clone of the node shares its values with the original.
    #[serde(default)]
    shares: bool,
}

static TICKS: AtomicU64 = AtomicU64::new(0);

#[derive(Debug)]
struct Store {
    shares: bool,
    ticks: u64,
    values: Arc<Mutex<BTreeMap<u64, u64>>>,
}

impl Clone for Store {
    fn clone(&self) -> Store {
        let own = || Arc::new(Mutex::new(self.values.lock().unwrap().clone()));
        Store { values: if self.shares { self.values.clone() } else { own() }, ..*self }
    }
}

impl<const COPIES: bool> Node<Forgetful<COPIES>> for Store {
    fn on_start(&mut self, cx: &mut Context<'_, Forgetful<COPIES>>) {
        cx.set_timer(0, Duration::from_millis(1));
    }
    fn on_timer(&mut self, _timer: u8, cx: &mut Context<'_, Forgetful<COPIES>>) {
        TICKS.fetch_add(1, Relaxed);
        self.ticks += 1;
        if self.ticks == 3_000 {
            return self.values.lock().unwrap().clear();
        }
        cx.set_timer(0, Duration::from_millis(1));
    }
    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Forgetful<COPIES>>) {
        if let Message::Ask(request, op) = message {
            cx.send(from, Message::Answer(request, op.apply(&mut self.values.lock().unwrap())));
        }
    }
}

#[derive(Clone, Debug)]
struct Asker(NodeId);

impl<const COPIES: bool> Client<Forgetful<COPIES>> for Asker {
    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Forgetful<COPIES>>) {
        cx.send(self.0, Message::Ask(0, op));
    }
    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Forgetful<COPIES>>) {
        if let Message::Answer(_, ret) = message {
            cx.complete(Outcome::Ok(ret));
        }
    }
}

impl<const COPIES: bool> System for Forgetful<COPIES> {
    const NAME: &'static str = "forgetful";
    const COPIES: bool = COPIES;
    type Node = Store;
    type Client = Asker;
    type Message = Message;
    type Timer = u8;
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Store {
        Store { shares: self.shares, ticks: 0, values: Arc::default() }
    }
    fn client(&self, _id: ClientId, cluster: &Cluster) -> Asker {
        Asker(cluster.nodes()[0])
    }
}

/// The minimized plan with the number of its candidates, and the ticks that were simulated for it.
fn minimized<const COPIES: bool>(shares: bool, jobs: usize) -> ((String, u64), u64) {
    let scenario = Scenario::named("forgetful").about("Values stay.").system("forgetful").nodes(1).clients(2);
    let scenario = scenario.param("shares", shares).workload(Kv::default()).chaos(Duration::from_secs(3));
    let subject: Subject = linearizable_kv::<Forgetful<COPIES>>().into();
    let (stop, at_end) = (AtomicBool::new(false), AtomicU64::new(0));
    TICKS.store(0, Relaxed);
    // Blame follows the last step of the search, and has copies of its own.
    let watch = |progress: Progress| {
        at_end.store(TICKS.load(Relaxed), Relaxed);
        stop.store(progress.best.operations <= 8, Relaxed);
    };
    let options = Options { effort: Effort::DEFAULT, jobs, stop: &stop, watch: &watch };
    let minimized =
        subject.case(&scenario).unwrap().shrink(Seed(1), "linearizable", &options, None).unwrap().unwrap();
    assert!(minimized.change.after.operations <= 8, "{}", minimized.change);
    ((minimized.file.replace("shares = true", "shares = false"), minimized.runs), at_end.into_inner())
}

#[test]
fn minimizing_gives_the_same_plan_with_copies_without_them_and_with_shallow_ones() {
    let (from_the_start, all_ticks) = minimized::<false>(false, 1);
    let (from_copies, ticks) = minimized::<true>(false, 1);
    assert_eq!(from_copies, from_the_start);
    assert!(ticks < all_ticks, "{ticks} of {all_ticks}");
    assert_eq!(minimized::<true>(false, 3).0, from_the_start);
    assert_eq!(minimized::<true>(true, 1).0, from_the_start);
}
