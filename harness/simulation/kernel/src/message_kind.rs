//! The kind of a message: its variant, and the variants of the enums that it wraps. `Raft(Vote { … })` and `Raft(Append { … })` differ.
//!
//! The serializer below stops at the first value that is not such a variant, and returns the kind as its error.

use std::fmt;

use serde::Serialize;
use serde::ser::{Error, Impossible, Serializer};

/// A number that is equal for messages of the same kind.
pub(crate) fn kind_of<M: Serialize>(message: &M) -> u32 {
    match message.serialize(Kind(0)) {
        Ok(kind) | Err(kind) => kind.0,
    }
}

#[derive(Clone, Copy, Debug)]
struct Kind(u32);

impl Kind {
    const fn variant(self, index: u32) -> Kind {
        Kind(self.0.wrapping_mul(257).wrapping_add(index + 1))
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "kind {}", self.0)
    }
}

impl std::error::Error for Kind {}

impl Error for Kind {
    fn custom<T: fmt::Display>(_: T) -> Kind {
        Kind(0)
    }
}

type Stop = Impossible<Kind, Kind>;

/// Methods that end the search.
macro_rules! stop_at {
    ($($method:ident($($argument:ty),*) -> $result:ty;)+) => {
        $(fn $method(self, $(_: $argument),*) -> Result<$result, Kind> { Err(self) })+
    };
}

impl Serializer for Kind {
    type Ok = Kind;
    type Error = Kind;
    type SerializeSeq = Stop;
    type SerializeTuple = Stop;
    type SerializeTupleStruct = Stop;
    type SerializeTupleVariant = Stop;
    type SerializeMap = Stop;
    type SerializeStruct = Stop;
    type SerializeStructVariant = Stop;

    stop_at! {
        serialize_bool(bool) -> Kind;
        serialize_i8(i8) -> Kind;
        serialize_i16(i16) -> Kind;
        serialize_i32(i32) -> Kind;
        serialize_i64(i64) -> Kind;
        serialize_i128(i128) -> Kind;
        serialize_u8(u8) -> Kind;
        serialize_u16(u16) -> Kind;
        serialize_u32(u32) -> Kind;
        serialize_u64(u64) -> Kind;
        serialize_u128(u128) -> Kind;
        serialize_f32(f32) -> Kind;
        serialize_f64(f64) -> Kind;
        serialize_char(char) -> Kind;
        serialize_str(&str) -> Kind;
        serialize_bytes(&[u8]) -> Kind;
        serialize_none() -> Kind;
        serialize_unit() -> Kind;
        serialize_unit_struct(&'static str) -> Kind;
        serialize_seq(Option<usize>) -> Stop;
        serialize_tuple(usize) -> Stop;
        serialize_tuple_struct(&'static str, usize) -> Stop;
        serialize_map(Option<usize>) -> Stop;
        serialize_struct(&'static str, usize) -> Stop;
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<Kind, Kind> {
        value.serialize(self)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        value: &T,
    ) -> Result<Kind, Kind> {
        value.serialize(self)
    }

    fn serialize_unit_variant(self, _: &'static str, index: u32, _: &'static str) -> Result<Kind, Kind> {
        Ok(self.variant(index))
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        value: &T,
    ) -> Result<Kind, Kind> {
        value.serialize(self.variant(index))
    }

    fn serialize_tuple_variant(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Stop, Kind> {
        Err(self.variant(index))
    }

    fn serialize_struct_variant(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Stop, Kind> {
        Err(self.variant(index))
    }

    fn is_human_readable(&self) -> bool {
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Serialize)]
    enum Inner {
        Vote { term: u64 },
        Append(u64, Vec<u8>),
        Stop,
    }

    #[derive(Serialize)]
    enum Outer {
        Part(Box<Inner>),
        Other(Inner),
        Number(u64),
    }

    #[test]
    fn kinds_differ_by_variants_and_not_by_values() {
        let kinds = |number: u64| {
            let part = |inner| Outer::Part(Box::new(inner));
            let messages = [
                part(Inner::Vote { term: number }),
                part(Inner::Append(number, vec![0; number as usize])),
                part(Inner::Stop),
                Outer::Other(Inner::Stop),
                Outer::Number(number),
            ];
            messages.map(|message| kind_of(&message))
        };
        assert_eq!(kinds(1), kinds(2));
        assert_eq!(std::collections::BTreeSet::from(kinds(1)).len(), 5);
    }
}
