//! Finds the syncs that a machine begins. A disk reports them only as effects of a system, so this module defines an empty one.

use stormglass_core::clock::LocalClock;
use stormglass_core::cluster::Cluster;
use stormglass_core::context::{Context, Effect};
use stormglass_core::disk::{Disk, SyncId};
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::random::{CausalId, Draws, Purpose};
use stormglass_core::system::{Client, Node, System};
use stormglass_core::time::Time;

/// Calls `change`, and returns its result with the syncs that it has begun.
pub(super) fn begun_by<T>(disk: &mut Disk, change: impl FnOnce(&mut Disk) -> T) -> (T, Vec<SyncId>) {
    let (clock, mut effects) = (LocalClock::new(), Vec::new());
    let draws = Draws::new(CausalId::from_u64(0), Purpose::Node);
    let result = Context::<Empty>::new(Time::ZERO, &clock, draws, disk, &mut effects).change_disk(change);
    let sync = |effect| if let Effect::Sync { sync } = effect { Some(sync) } else { None };
    (result, effects.into_iter().filter_map(sync).collect())
}

#[derive(Clone, Debug)]
struct Empty;

impl System for Empty {
    const NAME: &'static str = "empty";
    type Node = Empty;
    type Client = Empty;
    type Message = ();
    type Timer = ();
    type Event = ();
    type Op = u8;
    type Ret = u8;

    fn node(&self, _: NodeId, _: &Cluster) -> Empty {
        Empty
    }

    fn client(&self, _: ClientId, _: &Cluster) -> Empty {
        Empty
    }
}

impl Node<Empty> for Empty {
    fn on_start(&mut self, _: &mut Context<'_, Empty>) {}
    fn on_message(&mut self, _: Address, (): (), _: &mut Context<'_, Empty>) {}
    fn on_timer(&mut self, (): (), _: &mut Context<'_, Empty>) {}
}

impl Client<Empty> for Empty {
    fn on_invoke(&mut self, _: u8, _: &mut Context<'_, Empty>) {}
    fn on_message(&mut self, _: Address, (): (), _: &mut Context<'_, Empty>) {}
}
