//! A client that builds linearizable registers from objects, so that the history shows whether the store keeps its promises.
//!
//! Every change reads the object, and writes the next version on the condition that there is none yet. If the condition fails, the client
//! reads that version to learn whose it is. Some changes are uploaded in parts, and some reads begin with a listing.

use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;

use super::{
    Body, Condition, Object, ObjectStores, Response, StoreBug, StoreConnection, SystemTimer, conditions,
};
use crate::host::{Job, Message};

/// How long a client tries an operation.
pub(super) const DEADLINE: Duration = Duration::from_secs(5);
const REQUEST_TIMEOUT: Duration = Duration::from_millis(120);

/// An object has a value and a random id of its write, with eight bytes each.
const SIZE: usize = 16;
/// What a read returns for an object of another size. No workload writes this value.
const DAMAGED: u64 = u64::MAX;

/// A client of the system `object-store`.
#[derive(Clone, Debug)]
pub struct ObjectClient {
    system: ObjectStores,
    stores: Vec<NodeId>,
    open: Option<Operation>,
}

#[derive(Clone, Debug)]
struct Operation {
    op: KvOp,
    key: String,
    connection: StoreConnection,
    /// The write that may have taken effect.
    write: Option<Write>,
    attempts: u32,
}

#[derive(Clone, Debug)]
struct Write {
    version: u32,
    body: Body,
    ret: KvRet,
}

impl ObjectClient {
    pub(super) fn new(system: ObjectStores, stores: &[NodeId]) -> ObjectClient {
        ObjectClient { system, stores: stores.to_vec(), open: None }
    }
}

impl Client<ObjectStores> for ObjectClient {
    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, ObjectStores>) {
        let store = self.stores[(op.key() % self.stores.len() as u64) as usize];
        let mut connection = StoreConnection::new(store, Job::Application, REQUEST_TIMEOUT, None);
        let key = format!("keys/{}", op.key());
        if matches!(op, KvOp::Read { .. }) && cx.rng().below(4) == 0 {
            connection.list("keys/", cx);
        } else {
            connection.get(&key, None, cx);
        }
        self.open = Some(Operation { op, key, connection, write: None, attempts: 0 });
        cx.set_timer(SystemTimer::Deadline, DEADLINE);
    }

    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Context<'_, ObjectStores>) {
        if let Some(open) = &mut self.open
            && let Some(response) = open.connection.on_message(&message, cx)
            && let Some(ret) = open.on_response(response, &self.system, cx)
        {
            self.open = None;
            cx.cancel_timer(SystemTimer::Deadline);
            cx.complete(Outcome::Ok(ret));
        }
    }

    fn on_timer(&mut self, timer: SystemTimer, cx: &mut Context<'_, ObjectStores>) {
        let Some(open) = &mut self.open else { return };
        match timer {
            SystemTimer::Store(timer) => open.connection.on_timer(timer, cx),
            SystemTimer::Deadline => {
                let why = "no answer in time".into();
                cx.complete(if open.write.is_some() { Outcome::Info(why) } else { Outcome::Fail(why) });
                self.open = None;
            }
        }
    }
}

impl Operation {
    /// Returns the result, or sends the next request.
    fn on_response(
        &mut self,
        response: Response,
        system: &ObjectStores,
        cx: &mut Context<'_, ObjectStores>,
    ) -> Option<KvRet> {
        let trusts_listings =
            system.settings.listing_lag.is_zero() || system.bug == Some(StoreBug::StaleListingTrusted);
        match (response, &self.write) {
            (Response::Page { keys, .. }, _) if trusts_listings && !keys.contains(&self.key) => {
                self.on_read(None, cx)
            }
            (Response::NotFound, None) => self.on_read(None, cx),
            (Response::Found(object), None) => self.on_read(Some(&object), cx),
            (Response::Stored(_), Some(write)) => Some(write.ret),
            (Response::Found(object), Some(write)) if object.body == write.body => {
                cx.sometimes(conditions::OWN_WRITE_FOUND, true);
                Some(write.ret)
            }
            (Response::PreconditionFailed, Some(write))
                if system.bug != Some(StoreBug::ErrorMeansNotApplied) =>
            {
                self.connection.get(&self.key, Some(write.version), cx);
                None
            }
            _ => {
                self.write = None;
                self.connection.get(&self.key, None, cx);
                None
            }
        }
    }

    fn on_read(&mut self, latest: Option<&Object>, cx: &mut Context<'_, ObjectStores>) -> Option<KvRet> {
        let (ret, changed) = self.op.step(latest.map(|object| value_of(&object.body)));
        let Some(value) = changed else { return Some(ret) };
        let body = Body([value.to_le_bytes(), cx.rng().next().to_le_bytes()].concat());
        let condition = latest.map_or(Condition::Absent, |object| Condition::Matches(object.tag));
        // A multipart upload takes longer, and could lose every race against other clients.
        let part_size = if self.attempts == 0 && cx.rng().below(3) == 0 { SIZE / 2 } else { SIZE };
        self.attempts += 1;
        self.connection.put(self.key.clone(), body.clone(), condition, part_size, cx);
        self.write = Some(Write { version: latest.map_or(1, |object| object.tag.version + 1), body, ret });
        None
    }
}

fn value_of(body: &Body) -> u64 {
    body.0.first_chunk().filter(|_| body.0.len() == SIZE).map_or(DAMAGED, |value| u64::from_le_bytes(*value))
}
