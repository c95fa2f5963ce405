//! Messages on the network. An envelope ties a reply to its call.

use std::fmt;

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use stormglass_core::id::Address;
use stormglass_core::random::mix;

/// What the nodes of a test can send. Stories show messages with `Debug`.
pub trait Message: Clone + fmt::Debug + Send + 'static {}

impl<M: Clone + fmt::Debug + Send + 'static> Message for M {}

/// Where a message came from, and where its [reply](super::Context::reply) goes. All copies of one call have the same sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Sender {
    pub(super) address: Address,
    pub(super) call: Option<u64>,
}

impl Sender {
    /// The node or client.
    #[must_use]
    pub const fn address(self) -> Address {
        self.address
    }

    /// A number that is unique to the [call](super::Context::call), also across restarts; `None` for other messages. A server that
    /// stores it can execute each call once.
    #[must_use]
    pub const fn call(self) -> Option<u64> {
        self.call
    }
}

#[derive(Clone)]
pub struct Envelope<M> {
    pub(super) purpose: Purpose,
    pub(super) message: M,
}

#[derive(Clone, Copy)]
pub(super) enum Purpose {
    Plain,
    Call(u64),
    Reply(u64),
}

impl<M: fmt::Debug> fmt::Debug for Envelope<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message.fmt(f)
    }
}

/// The kernel moves messages as values. It needs only their size, for a limit of bandwidth, and their variant, to aim faults at rare ones.
impl<M: fmt::Debug> Serialize for Envelope<M> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let text = format!("{self:?}");
        let variant =
            text.bytes().take_while(u8::is_ascii_alphabetic).fold(0, |hash, letter| mix(hash, letter.into()));
        serializer.serialize_newtype_variant("Envelope", variant as u32, "Message", &text)
    }
}

impl<'de, M> Deserialize<'de> for Envelope<M> {
    fn deserialize<D: Deserializer<'de>>(_: D) -> Result<Envelope<M>, D::Error> {
        panic!("a `Sim` does not encode its messages: remove `wire`, or implement `System`")
    }
}
