//! The states and the blame of a state machine whose right values are known, on the kernel and on turmoil.

use std::sync::atomic::AtomicBool;

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_explore::blame::Forks;
use stormglass_explore::incident::Messages;
use stormglass_explore::shrink::Effort;
use stormglass_explore::{Case, Registry, audited, linearizable_kv};
use stormglass_plan::scenario::{Phases, Scenario};
use stormglass_turmoil::Turmoil;

const TICK: Duration = Duration::from_millis(10);

/// Counts ticks. It rolls a die with four sides at 3, and panics at 5 if that has shown 0.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
struct Die {
    count: u64,
    is_doomed: bool,
}

impl Node<Die> for Die {
    fn on_start(&mut self, cx: &mut Context<'_, Die>) {
        cx.set_timer(0, TICK);
    }
    fn on_message(&mut self, _: Address, _: u8, _: &mut Context<'_, Die>) {}
    fn on_timer(&mut self, _: u8, cx: &mut Context<'_, Die>) {
        self.count += 1;
        self.is_doomed |= self.count == 3 && cx.rng().below(4) == 0;
        assert!(self.count < 5 || !self.is_doomed);
        cx.set_timer(0, TICK);
    }
}

impl Client<Die> for Die {
    fn on_invoke(&mut self, _: KvOp, _: &mut Context<'_, Die>) {}
    fn on_message(&mut self, _: Address, _: u8, _: &mut Context<'_, Die>) {}
    fn on_timer(&mut self, _: u8, _: &mut Context<'_, Die>) {}
}

impl System for Die {
    const NAME: &'static str = "die";
    type Node = Die;
    type Client = Die;
    type Message = u8;
    type Timer = u8;
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, _: NodeId, _: &Cluster) -> Die {
        self.clone()
    }
    fn client(&self, _: ClientId, _: &Cluster) -> Die {
        self.clone()
    }
}

/// A seed that panics on each engine.
fn failures() -> [(Case, Seed); 2] {
    let phases = Phases { warm_up: TICK, chaos: TICK * 5, idle: TICK, settle: TICK, finish: TICK };
    let scenario =
        Scenario::named("roll").about("It is lucky.").system("die").nodes(1).clients(0).phases(phases);
    let registry = Registry::new().with(linearizable_kv::<Die>().engine(Turmoil));
    ["kernel", "turmoil"].map(|engine| {
        let case = registry.get("die").unwrap().case(&scenario).unwrap().on(engine).unwrap();
        let panics = |&seed: &Seed| audited(&case, seed).unwrap().verdict.check() == "panic";
        let seed = (0..50).map(Seed).find(panics).unwrap();
        (case, seed)
    })
}

#[test]
fn each_state_follows_its_step() {
    for (case, seed) in failures() {
        let (recording, _) = case.record_incident(seed, Messages::All).unwrap();
        assert_eq!(recording.states.len(), 5, "{:?}", recording.states);
        for (state, count) in recording.states.iter().zip(0..) {
            assert_eq!(state.text, Some(format!("{:#?}", Die { count, is_doomed: count >= 3 })));
            assert_eq!(recording.trace.records[state.after - 1].at, Time::ZERO + TICK * count);
        }
    }
}

/// Before the roll, 64 ± 7 of 256 forks fail.
#[test]
fn blame_finds_the_roll_and_its_odds() {
    let forks = Forks { min: 256, effort: Effort::DEFAULT, jobs: 2, stop: &AtomicBool::new(false) };
    for (case, seed) in failures() {
        let blame = case.blame(seed, "panic", &forks).unwrap().unwrap();
        let decided = blame.moment.decided().unwrap();
        assert_eq!((decided.after.after, decided.after.fails), (Time::ZERO + TICK * 3, 256));
        assert!((43..=85).contains(&decided.before.unwrap().fails), "{decided:?}");
    }
}
