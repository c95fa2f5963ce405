//! The commands of state machines, and how log entries store them.

use std::fmt::{Debug, Display};
use std::hash::Hash;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::op::kv::KvOp;
use stormglass_core::time::Duration;

/// A command of a state machine. Its encoding has a fixed size, so that log entries have one too. [`commands!`](crate::commands)
/// implements this.
pub trait MachineCommand:
    Copy + Debug + Display + Hash + PartialEq + Serialize + DeserializeOwned + Send + Sync + 'static
{
    /// Encodes the command as a kind, which must not be 0 or 1, and three words.
    fn encode(&self) -> (u32, [u64; 3]);

    /// Decodes a command; `None` if the encoding is invalid.
    fn decode(kind: u32, words: [u64; 3]) -> Option<Self>;
}

/// A value that fits into a word of 64 bits.
pub trait Word: Copy {
    /// Encodes the value.
    fn to_word(self) -> u64;

    /// Decodes a value; `None` if the word encodes none.
    fn from_word(word: u64) -> Option<Self>;
}

/// Declares the commands of a state machine: an enum, the encoding of its variants, and their text in logs and timelines.
///
/// ```
/// stormglass_kit::commands! {
///     /// A command for a counter.
///     pub enum CounterCommand {
///         /// Adds a number.
///         2 => Add {
///             /// The number.
///             number: u32,
///         } "add {number}",
///         /// Starts from zero.
///         3 => Reset {} "reset",
///     }
/// }
/// use stormglass_kit::MachineCommand;
///
/// let add = CounterCommand::Add { number: 5 };
/// assert_eq!(add.encode(), (2, [5, 0, 0]));
/// assert_eq!(CounterCommand::decode(2, [5, 0, 0]), Some(add));
/// assert_eq!(add.to_string(), "add 5");
/// ```
#[macro_export]
macro_rules! commands {
    (
        $(#[$about:meta])*
        pub enum $Enum:ident {
            $(
                $(#[$doc:meta])*
                $kind:literal => $Variant:ident { $( $(#[$field_doc:meta])* $field:ident: $Type:ty ),* $(,)? } $text:literal
            ),+ $(,)?
        }
    ) => {
        $(#[$about])*
        #[derive(Clone, Copy, PartialEq, Eq, Hash, $crate::serde::Serialize, $crate::serde::Deserialize)]
        #[serde(crate = "stormglass_kit::serde")]
        pub enum $Enum { $( $(#[$doc])* $Variant { $( $(#[$field_doc])* $field: $Type ),* } ),+ }

        impl $crate::MachineCommand for $Enum {
            fn encode(&self) -> (u32, [u64; 3]) {
                match *self {
                    $( $Enum::$Variant { $($field),* } => {
                        let mut words = [0; 3];
                        let fields: &[u64] = &[$( $crate::Word::to_word($field) ),*];
                        words[..fields.len()].copy_from_slice(fields);
                        ($kind, words)
                    } )+
                }
            }

            #[allow(unused_mut, unused_variables)]
            fn decode(kind: u32, words: [u64; 3]) -> Option<$Enum> {
                let mut words = words.into_iter();
                match kind {
                    $( $kind => Some($Enum::$Variant { $( $field: $crate::Word::from_word(words.next()?)? ),* }), )+
                    _ => None,
                }
            }
        }

        /// The same text as `Display`, because logs and timelines print commands with `Debug`.
        impl ::std::fmt::Debug for $Enum {
            fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                ::std::fmt::Display::fmt(self, f)
            }
        }

        impl ::std::fmt::Display for $Enum {
            #[allow(unused_variables)]
            fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                match self { $( $Enum::$Variant { $($field),* } => write!(f, $text), )+ }
            }
        }
    };
}

/// Declares types with one number, so that the compiler rejects a mix-up. Each is a [`Word`], and prints its number.
#[macro_export]
macro_rules! numbers {
    ($( $(#[$doc:meta])* pub struct $Name:ident; )+) => {
        $(
            $(#[$doc])*
            #[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, $crate::serde::Serialize, $crate::serde::Deserialize)]
            #[serde(crate = "stormglass_kit::serde", transparent)]
            pub struct $Name(pub u64);

            impl $crate::Word for $Name {
                #[inline]
                fn to_word(self) -> u64 {
                    self.0
                }

                #[inline]
                fn from_word(word: u64) -> Option<$Name> {
                    Some($Name(word))
                }
            }
        )+
        $crate::display_as_number!($($Name),+);
    };
}

/// Implements [`Word`] for a type, with the conversions in both directions.
macro_rules! words {
    ($( $Type:ty: $to:expr, $from:expr; )+) => {$(
        impl Word for $Type {
            #[inline]
            fn to_word(self) -> u64 {
                $to(self)
            }

            #[inline]
            fn from_word(word: u64) -> Option<$Type> {
                $from(word)
            }
        }
    )+};
}

/// Separates the ids of clients from those of nodes.
const CLIENT: u64 = 1 << 32;

words! {
    u64: |word| word, Some;
    u32: u64::from, |word| u32::try_from(word).ok();
    i32: |number: i32| u64::from(number.cast_unsigned()), |word| u32::try_from(word).ok().map(u32::cast_signed);
    Duration: Duration::as_nanos, |word| Some(Duration::from_nanos(word));
    NodeId: |node: NodeId| u64::from(node.0), |word| u32::from_word(word).map(NodeId);
    ClientId: |client: ClientId| u64::from(client.0), |word| u32::from_word(word).map(ClientId);
    Address: |address| match address {
        Address::Node(node) => node.to_word(),
        Address::Client(client) => CLIENT | client.to_word(),
    }, |word| match word & CLIENT {
        0 => NodeId::from_word(word).map(Address::Node),
        _ => ClientId::from_word(word ^ CLIENT).map(Address::Client),
    };
}

impl MachineCommand for KvOp {
    #[inline]
    fn encode(&self) -> (u32, [u64; 3]) {
        match *self {
            KvOp::Read { key } => (2, [key, 0, 0]),
            KvOp::Write { key, value } => (3, [key, 0, value]),
            KvOp::Cas { key, expect, value } => (4, [key, expect, value]),
        }
    }

    fn decode(kind: u32, [key, expect, value]: [u64; 3]) -> Option<KvOp> {
        Some(match kind {
            2 => KvOp::Read { key },
            3 => KvOp::Write { key, value },
            4 => KvOp::Cas { key, expect, value },
            _ => return None,
        })
    }
}
