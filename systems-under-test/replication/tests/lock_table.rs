//! What a key-value store does not need: commands of the leader, notices, and reads while a command is open.

use std::collections::{BTreeMap, VecDeque};

use stormglass_core::prelude::*;
use stormglass_kit::{Connection, Protocol, Replicated, Response, Setup};
use stormglass_replication::active::Active;
use stormglass_replication::chain::Chain;
use stormglass_replication::passive::Passive;
use stormglass_state_machines::{LockAnswer, LockCommand, LockTable};

#[test]
fn passive_replication_passes_on_the_lock_of_a_silent_client() {
    passes_on_the_lock::<Passive<LockTable>>(|acknowledged| acknowledged.ret);
}

#[test]
fn active_replication_passes_on_the_lock_of_a_silent_client() {
    passes_on_the_lock::<Active<LockTable>>(|answer| answer);
}

#[test]
fn chain_replication_passes_on_the_lock_of_a_silent_client() {
    passes_on_the_lock::<Chain<LockTable>>(|answer| answer);
}

/// The first session belongs to a client that never speaks. The second one is kept alive by reads alone.
fn passes_on_the_lock<P: Protocol<Machine = LockTable>>(plain: fn(P::Ret) -> LockAnswer) {
    let mut world = World::<P>::start();
    let (lock, ttl) = (7, Duration::from_secs(1));
    let [_, session] = [ClientId(9), CLIENT].map(|client| {
        world.run([Input::Command(LockCommand::Open { client, ttl })]);
        let Some(LockAnswer::Opened(session)) = world.answers.pop().map(plain) else { panic!("no session") };
        world.run([
            Input::Command(LockCommand::Acquire { session, lock }),
            Input::Read(LockCommand::Ask { session, lock }),
        ]);
        session
    });
    assert!(matches!(world.answers.pop().map(plain), Some(LockAnswer::Queued(..))));
    for _ in 0..30 {
        world.run([Input::Read(LockCommand::Ask { session, lock })]);
    }
    let granted = world.answers.pop().map(plain).expect("reads are answered");
    assert!(matches!(granted, LockAnswer::Granted(..)), "{granted}");
    assert_eq!(world.notices.into_iter().map(plain).collect::<Vec<_>>(), [granted]);
}

const CLIENT: ClientId = ClientId(0);

enum Input<P: Protocol> {
    Start,
    Message(Address, P::Message),
    Timer(P::Timer),
    Synced(SyncId),
    Command(LockCommand),
    Read(LockCommand),
}

/// Four nodes and a client, without faults and delays. This compiles much faster than an engine.
struct World<P: Protocol> {
    now: Time,
    nodes: Vec<P>,
    disks: BTreeMap<Address, Disk>,
    inputs: VecDeque<(Address, Input<P>)>,
    timers: BTreeMap<(Address, P::Timer), Time>,
    connection: Connection<P>,
    answers: Vec<P::Ret>,
    notices: Vec<P::Ret>,
}

impl<P: Protocol<Machine = LockTable>> World<P> {
    fn start() -> World<P> {
        let (ids, setup) = ([0, 1, 2, 3].map(NodeId), Setup { settings: P::Settings::default(), bug: None });
        World {
            now: Time::ZERO,
            nodes: ids.map(|id| P::new(setup, id, &ids)).into(),
            disks: BTreeMap::new(),
            inputs: ids.map(|id| (id.into(), Input::Start)).into(),
            timers: BTreeMap::new(),
            connection: Connection::new(&ids, Duration::from_millis(20)),
            answers: Vec::new(),
            notices: Vec::new(),
        }
    }

    /// Passes inputs to the client, and runs for 100 ms.
    fn run(&mut self, inputs: impl IntoIterator<Item = Input<P>>) {
        self.inputs.extend(inputs.into_iter().map(|input| (CLIENT.into(), input)));
        for _ in 0..100 {
            while let Some((host, input)) = self.inputs.pop_front() {
                self.step(host, input);
            }
            self.now += Duration::from_millis(1);
            let due = self.timers.iter().filter(|&(_, &at)| at <= self.now);
            self.inputs.extend(due.map(|(&(host, timer), _)| (host, Input::Timer(timer))));
            self.timers.retain(|_, at| *at > self.now);
        }
    }

    fn step(&mut self, host: Address, input: Input<P>) {
        let (clock, mut effects) = (LocalClock::new(), Vec::<Effect<Replicated<P>>>::new());
        let draws = Draws::new(CausalId::root(Seed(1), Purpose::Node), Purpose::Node);
        let cx =
            &mut Context::new(self.now, &clock, draws, self.disks.entry(host).or_default(), &mut effects);
        match (host.node().map(|id| &mut self.nodes[id.0 as usize]), input) {
            (Some(node), Input::Start) => node.on_start(cx),
            (Some(node), Input::Message(from, message)) => node.on_message(from, message, cx),
            (Some(node), Input::Timer(timer)) => node.on_timer(timer, cx),
            (Some(node), Input::Synced(sync)) => node.on_synced(sync, &Ok(()), cx),
            (None, Input::Command(command)) => self.connection.send(command, cx),
            (None, Input::Read(command)) => self.connection.read(command, cx),
            (None, Input::Timer(_)) => self.connection.on_timer(cx),
            (None, Input::Message(from, message)) if host == CLIENT.into() => match P::response(message) {
                Some(Response::Notice(notice)) => self.notices.push(notice),
                Some(response) => {
                    self.answers.extend(self.connection.on_response(from, response, cx).map(|it| it.answer));
                }
                None => panic!("a client got a message for nodes"),
            },
            _ => {}
        }
        for effect in effects {
            match effect {
                Effect::Send { to, message } => self.inputs.push_back((to, Input::Message(host, message))),
                Effect::Sync { sync } => self.inputs.push_back((host, Input::Synced(sync))),
                Effect::SetTimer { timer, after } => _ = self.timers.insert((host, timer), self.now + after),
                Effect::CancelTimer { timer } => _ = self.timers.remove(&(host, timer)),
                _ => {}
            }
        }
    }
}
