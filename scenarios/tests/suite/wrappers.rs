//! A system that wraps another one keeps its monitors.

use serde::{Deserialize, Serialize};
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::plan::engine::Tracing;
use stormglass::prelude::*;
use stormglass::{Upgrade, linearizable_kv};
use stormglass_explore::Subject;
use stormglass_files::Source;
use stormglass_storage::volume::OnVolume;

/// Its clients give up every request, and report that. Its monitor forbids it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Quitter {}

impl System for Quitter {
    const NAME: &'static str = "quitter";
    type Node = Quitter;
    type Client = Quitter;
    type Message = ();
    type Timer = ();
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, _: NodeId, _: &Cluster) -> Quitter {
        Quitter {}
    }

    fn client(&self, _: ClientId, _: &Cluster) -> Quitter {
        Quitter {}
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Quitter>>> {
        vec![Box::new(Quitter {})]
    }
}

impl Node<Quitter> for Quitter {
    fn on_start(&mut self, _: &mut Context<'_, Quitter>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Quitter>) {}

    fn on_message(&mut self, _: Address, (): (), _: &mut Context<'_, Quitter>) {}
}

impl Client<Quitter> for Quitter {
    fn on_invoke(&mut self, _: KvOp, cx: &mut Context<'_, Quitter>) {
        cx.emit(());
        cx.complete(Outcome::Fail("no".into()));
    }

    fn on_message(&mut self, _: Address, (): (), _: &mut Context<'_, Quitter>) {}
}

impl Monitor<Quitter> for Quitter {
    fn name(&self) -> &'static str {
        "never-quits"
    }

    fn on_event(&mut self, _: Time, _: NodeId, (): &(), _: &dyn View<Quitter>) -> Verdict {
        Verdict::Ok
    }

    fn on_client_event(&mut self, _: Time, _: ClientId, (): &(), _: &dyn View<Quitter>) -> Verdict {
        Violation::new("never-quits", "a client has quit").into()
    }
}

fn violated(subject: impl Into<Subject>, lines: &str) -> Vec<String> {
    let subject = subject.into();
    let text = format!("name = 'a'\nabout = 'A run.'\nsystem = '{}'\n{lines}", subject.name);
    let scenario = Source::new("a.toml", text).scenario(&[subject.name]).unwrap();
    let report = subject.case(&scenario).unwrap().run(Seed(0), Tracing::Off).unwrap();
    report.verdicts.iter().map(|verdict| verdict.check().to_owned()).collect()
}

#[test]
fn a_monitor_hears_clients_through_every_wrapper() {
    let lines = "workload.kv.rate = 5";
    for checks in [
        violated(linearizable_kv::<Quitter>(), lines),
        violated(linearizable_kv::<OnVolume<Quitter>>(), lines),
        violated(linearizable_kv::<Upgrade<Quitter, Quitter>>(), lines),
    ] {
        assert!(checks.contains(&"never-quits".to_owned()), "{checks:?}");
    }
}
