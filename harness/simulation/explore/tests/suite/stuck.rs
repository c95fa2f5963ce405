//! A replicated register that never replaces its leader: tests the timeline of an outage, and how it is minimized.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;

use serde::{Deserialize, Serialize};
use stormglass_availability::Bounds;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_explore::shrink::{Effort, Options};
use stormglass_explore::{Case, Registry, Report, SystemUnderTest, audited};
use stormglass_plan::fault::{Clients, Direction, Fault, Isolate, StaleClient, Target};
use stormglass_plan::scenario::{Scenario, TimedFault};
use stormglass_plan::workload::Kv;

/// The first node is the leader. If the others hear nothing from it, they request votes, which all nodes refuse.
#[derive(Clone, Default, Serialize, Deserialize, Debug)]
#[serde(default, deny_unknown_fields)]
struct Stubborn {
    /// The leader panics at the request with this number.
    panics_at: Option<u64>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Message {
    Request { number: u64 },
    Reply { number: u64 },
    Store { number: u64 },
    Stored { number: u64 },
    AskVote,
    Refuse,
}

const SILENCE: Duration = Duration::from_millis(100);

#[derive(Clone, Debug)]
struct Replica {
    id: NodeId,
    cluster: Cluster,
    panics_at: Option<u64>,
    /// The nodes that stored each request, by client and number.
    stored: BTreeMap<(Address, u64), BTreeSet<Address>>,
}

impl Replica {
    fn leads(&self) -> bool {
        self.id == self.cluster.nodes()[0]
    }

    fn others(&self) -> impl Iterator<Item = Address> + use<> {
        let (id, nodes) = (self.id, self.cluster.nodes().to_vec());
        nodes.into_iter().filter(move |&node| node != id).map(Address::from)
    }

    fn confirmed(&mut self, by: Address, number: u64, cx: &mut Context<'_, Stubborn>) {
        let majority = self.cluster.nodes().len() / 2 + 1;
        for ((client, asked), holders) in &mut self.stored {
            if *asked == number && holders.insert(by) && holders.len() == majority {
                cx.send(*client, Message::Reply { number });
            }
        }
    }
}

impl Node<Stubborn> for Replica {
    fn on_start(&mut self, cx: &mut Context<'_, Stubborn>) {
        cx.set_timer(0, SILENCE);
    }
    fn on_timer(&mut self, _timer: u8, cx: &mut Context<'_, Stubborn>) {
        if !self.leads() {
            self.others().for_each(|other| cx.send(other, Message::AskVote));
            cx.set_timer(0, SILENCE);
        }
    }
    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Stubborn>) {
        match message {
            Message::Request { number } if self.leads() => {
                assert_ne!(Some(number), self.panics_at, "the node panics at this request");
                self.stored.insert((from, number), BTreeSet::new());
                self.others().for_each(|other| cx.send(other, Message::Store { number }));
                self.confirmed(self.id.into(), number, cx);
            }
            Message::Store { number } => {
                cx.set_timer(0, SILENCE);
                cx.send(from, Message::Stored { number });
            }
            Message::Stored { number } => self.confirmed(from, number, cx),
            Message::AskVote => cx.send(from, Message::Refuse),
            Message::Request { .. } | Message::Reply { .. } | Message::Refuse => {}
        }
    }
    fn role(&self) -> Role {
        if self.leads() { Role::LEADER } else { Role::FOLLOWER }
    }
}

#[derive(Clone, Debug)]
struct TestClient {
    leader: NodeId,
    /// Unique among all clients.
    number: u64,
    open: bool,
}

impl Client<Stubborn> for TestClient {
    fn on_invoke(&mut self, _op: KvOp, cx: &mut Context<'_, Stubborn>) {
        self.number += 1;
        self.open = true;
        cx.send(self.leader, Message::Request { number: self.number });
        cx.set_timer(0, Duration::from_millis(300));
    }
    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, Stubborn>) {
        if matches!(message, Message::Reply { number } if self.open && number == self.number) {
            self.open = false;
            cx.complete(Outcome::Ok(KvRet::Written));
        }
    }
    fn on_timer(&mut self, _timer: u8, cx: &mut Context<'_, Stubborn>) {
        if self.open {
            self.open = false;
            cx.complete(Outcome::Info("no response in time".into()));
        }
    }
}

impl System for Stubborn {
    const NAME: &'static str = "stubborn";
    type Node = Replica;
    type Client = TestClient;
    type Message = Message;
    type Timer = u8;
    type Event = ();
    type Op = KvOp;
    type Ret = KvRet;
    fn node(&self, id: NodeId, cluster: &Cluster) -> Replica {
        Replica { id, cluster: cluster.clone(), panics_at: self.panics_at, stored: BTreeMap::new() }
    }
    fn client(&self, id: ClientId, cluster: &Cluster) -> TestClient {
        TestClient { leader: cluster.nodes()[0], number: u64::from(id.0) * 10_000, open: false }
    }
}

/// Five nodes. The leader is disconnected from the others from 2 s to 4 s.
fn scenario() -> Scenario {
    let isolate = Fault::Isolate(Isolate {
        target: Target::Leader,
        direction: Direction::Both,
        clients: Clients::Reach,
    });
    let bounds = Bounds { unavailable_at_most: Some(Duration::from_secs(1)), ..Bounds::default() };
    Scenario::named("stubborn")
        .about("The group replaces a leader that is disconnected.")
        .system("stubborn")
        .nodes(5)
        .clients(2)
        .workload(Kv { rate: 50, ..Kv::default() })
        .chaos(Duration::from_secs(5))
        .fault(TimedFault::at(Duration::from_secs(2)).lasts(Duration::from_secs(2)).inject(isolate))
        .availability(bounds)
}

fn case(scenario: &Scenario) -> Case {
    let registry = Registry::new().with(SystemUnderTest::<Stubborn>::unjudged());
    let subject = registry.get("stubborn").expect("the system is registered above");
    subject.case(scenario).expect("the scenario is valid")
}

fn lines(report: &Report) -> Vec<String> {
    report.timeline.iter().map(|line| line.text.clone()).collect()
}

/// The timeline of an outage shows the messages that nodes repeated.
#[test]
fn the_timeline_of_an_outage_shows_repeated_messages() {
    let report = audited(&case(&scenario()), Seed(1)).expect("the scenario can be drawn");
    assert_eq!(report.verdict.check(), "availability", "{}", report.verdict);
    let lines = lines(&report);
    assert!(lines.contains(&"fault isolate n1 (leader)".to_owned()), "{lines:#?}");
    let is_refused =
        |line: &&String| line.contains("AskVote, answered Refuse") && line.contains("times until 4.");
    assert_eq!(lines.iter().filter(is_refused).count(), 4, "{lines:#?}");
}

/// A panic has a time, a node, and a timeline that ends with the message that caused it.
#[test]
fn a_panic_shows_what_led_to_it() {
    let report = audited(&case(&scenario().param("panics_at", 10_009)), Seed(1));
    let report = report.expect("the scenario can be drawn");
    let violation = report.verdict.violation().expect("it panics");
    assert_eq!((&violation.check[..], violation.subject.as_deref()), ("panic", Some("n1")));
    assert!(violation.at.is_some_and(|at| at > Time::ZERO), "{violation:?}");
    let last = report.timeline.last().expect("the run has a timeline");
    assert_eq!((&last.text[..], last.conflicting), ("c1 → n1  Request number 10009", true));
}

/// The cluster fails although a majority is connected. The minimized plan must preserve that: two nodes, one of them
/// disconnected, would show no bug.
#[test]
fn a_smaller_outage_still_has_a_connected_majority() {
    let stop = AtomicBool::new(false);
    let options = Options { effort: Effort::DEFAULT, jobs: 1, stop: &stop, watch: &|_| {} };
    let minimized = case(&scenario()).shrink(Seed(1), "availability", &options, None);
    let minimized = minimized.expect("the scenario can be drawn").expect("it fails");
    assert_eq!(minimized.change.after.nodes, 3, "{}", minimized.file);
    let evidence = &minimized.report.verdict.violation().expect("it still fails").evidence[0];
    assert!(evidence.contains("isolate on n1 from "), "{evidence}");
}

#[test]
fn a_fault_of_clients_keeps_the_words_for_its_node() {
    let stale = Fault::StaleClient(StaleClient { clients: 1, node: Target::Leader });
    let fault = TimedFault::at(Duration::from_secs(2)).lasts(Duration::from_secs(1)).inject(stale);
    let lines = lines(&audited(&case(&scenario().fault(fault)), Seed(1)).unwrap());
    assert!(lines.contains(&"fault stale-client: 1 client reaches only leader".to_owned()), "{lines:#?}");
}
