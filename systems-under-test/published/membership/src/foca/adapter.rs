// Drives a `Foca` with its own codec and its simple configuration.

use foca::Codec;
use rand::SeedableRng;
use rand::rngs::SmallRng;
use stormglass::prelude::{Duration, NodeId, Time};

use crate::member::{Identity, Input, Member, Packet};
use crate::system::Settings;

type Foca = foca::Foca<Identity, foca::PostcardCodec, SmallRng, foca::NoCustomBroadcast>;

struct Adapter {
    foca: Foca,
    runtime: Runtime,
}

struct Runtime {
    now: Time,
    packets: Vec<(NodeId, Packet)>,
    /// The earliest is last. The library needs its timers in order, also after a pause.
    timers: Vec<(Time, foca::Timer<Identity>)>,
}

pub(super) fn start(identity: Identity, settings: &Settings, seed: u64) -> Box<dyn Member> {
    let config = foca::Config {
        max_packet_size: settings.max_packet_size,
        notify_down_members: settings.notify_down_members,
        ..foca::Config::simple()
    };
    let foca = Foca::new(identity, config, SmallRng::seed_from_u64(seed), foca::PostcardCodec);
    Box::new(Adapter { foca, runtime: Runtime { now: Time::ZERO, packets: Vec::new(), timers: Vec::new() } })
}

impl foca::Runtime<Identity> for Runtime {
    // The agent compares the lists of members instead.
    #[allow(elided_lifetimes_in_paths, reason = "only some versions have a lifetime")]
    fn notify(&mut self, _notification: foca::Notification<Identity>) {}

    fn send_to(&mut self, to: Identity, bytes: &[u8]) {
        self.packets.push((NodeId(to.node), Packet { bytes: bytes.to_vec(), describe: Some(describe) }));
    }

    fn submit_after(&mut self, timer: foca::Timer<Identity>, after: std::time::Duration) {
        let due = self.now + Duration::from_nanos(after.as_nanos() as u64);
        self.timers.insert(self.timers.partition_point(|&(at, _)| at > due), (due, timer));
    }
}

impl Member for Adapter {
    fn handle(&mut self, now: Time, input: Input<'_>) -> Result<(), String> {
        let Adapter { foca, runtime } = self;
        runtime.now = now;
        let result = match input {
            Input::Announce(to) => foca.announce(Identity { node: to.0, started: 0, renewals: 0 }, runtime),
            Input::Packet(bytes) => foca.handle_data(bytes, runtime),
            Input::Timer => foca.handle_timer(runtime.timers.pop().expect("a timer is due").1, runtime),
        };
        result.map_err(|error| error.to_string())
    }

    fn take_packets(&mut self) -> Vec<(NodeId, Packet)> {
        std::mem::take(&mut self.runtime.packets)
    }

    fn next_timer(&self) -> Option<Time> {
        self.runtime.timers.last().map(|&(at, _)| at)
    }

    fn identity(&self) -> Identity {
        *self.foca.identity()
    }

    fn members(&self) -> Vec<Identity> {
        members(&self.foca)
    }
}

fn describe(mut bytes: &[u8]) -> String {
    let header: foca::Header<Identity> =
        foca::PostcardCodec.decode_header(&mut bytes).expect("the library has encoded it");
    format!(
        "{:?} from {:?} incarnation {} to {:?}",
        header.message, header.src, header.src_incarnation, header.dst
    )
}
