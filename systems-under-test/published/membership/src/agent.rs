//! The process around a library. It keeps nothing on disk.

use std::fmt;

use stormglass::prelude::*;

use crate::member::{Identity, Input, Member};
use crate::system::{Cx, Event, MembershipLibrary, Message, Timer};

const ANNOUNCE_PERIOD: Duration = Duration::from_secs(2);

pub(crate) struct Agent {
    id: NodeId,
    peers: Vec<NodeId>,
    system: MembershipLibrary,
    /// `None` before the start.
    member: Option<Box<dyn Member>>,
    pub(crate) members: Vec<Identity>,
    /// The number of packets sent in the previous and in the current announce period.
    pub(crate) sent: [usize; 2],
}

impl Agent {
    pub(crate) fn new(id: NodeId, cluster: &Cluster, system: MembershipLibrary) -> Agent {
        Agent {
            id,
            peers: cluster.peers(id).collect(),
            system,
            member: None,
            members: Vec::new(),
            sent: [0; 2],
        }
    }

    pub(crate) fn identity(&self) -> Option<Identity> {
        self.member.as_ref().map(|member| member.identity())
    }

    fn handle(&mut self, input: Input<'_>, cx: &mut Cx<'_>) {
        let member = self.member.as_mut().expect("the node has started");
        let old = member.identity();
        if let Err(error) = member.handle(cx.elapsed(), input) {
            cx.emit(Event::Error(error));
        }
        let members = member.members();
        self.members.iter().filter(|id| !members.contains(id)).for_each(|&id| cx.emit(Event::Down(id)));
        members.iter().filter(|id| !self.members.contains(id)).for_each(|&id| cx.emit(Event::Up(id)));
        self.members = members;
        if member.identity() != old {
            cx.emit(Event::Rejoined { old, new: member.identity() });
        }
        for (to, packet) in member.take_packets() {
            self.sent[1] += 1;
            cx.send(to, Message::Peer(packet));
        }
        if let Some(due) = member.next_timer() {
            cx.set_timer(Timer::Library, due.max(cx.elapsed()).since(cx.elapsed()));
        }
    }
}

impl Node<MembershipLibrary> for Agent {
    fn on_start(&mut self, cx: &mut Cx<'_>) {
        let identity =
            Identity { node: self.id.0, started: cx.elapsed().since(Time::ZERO).as_millis(), renewals: 0 };
        self.member = Some((self.system.start)(identity, &self.system.settings, cx.rng().next()));
        let delay = Duration::from_millis(cx.rng().below(200));
        cx.set_timer(Timer::Announce, delay);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Peer(packet) => self.handle(Input::Packet(&packet.bytes), cx),
            Message::Count => cx.send(from, Message::Counted(self.members.len() + 1)),
            Message::Counted(_) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Cx<'_>) {
        if timer == Timer::Library {
            return self.handle(Input::Timer, cx);
        }
        cx.set_timer(Timer::Announce, ANNOUNCE_PERIOD);
        self.sent = [self.sent[1], 0];
        let mut missing = self.peers.clone();
        missing.retain(|peer| self.members.iter().all(|member| member.node != peer.0));
        if let Some(&peer) = cx.rng().pick(&missing) {
            self.handle(Input::Announce(peer), cx);
        }
    }
}

impl Clone for Agent {
    fn clone(&self) -> Agent {
        unreachable!("the system declares that its nodes cannot be copied")
    }
}

impl fmt::Debug for Agent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Agent").field("identity", &self.identity()).field("members", &self.members).finish()
    }
}
