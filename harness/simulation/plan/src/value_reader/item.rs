//! The two forms of a TOML value, as one type. What is read is then compiled once for both.

use toml::Value;
use toml::de::DeValue;
use toml::value::Datetime;

#[derive(Clone, Copy)]
pub(super) enum Item<'v> {
    Owned(&'v Value),
    /// It borrows from the text of its file, and can have numbers up to 2⁶⁴.
    Parsed(&'v DeValue<'v>),
}

/// An item without its elements and entries.
pub(super) enum Shown<'v> {
    Text(&'v str),
    Signed(i64),
    Unsigned(u64),
    TooLarge,
    Float(f64),
    Switch(bool),
    Date(&'v Datetime),
    /// With its length.
    Array(usize),
    Table,
}

impl<'v> Item<'v> {
    pub(super) fn shown(self) -> Shown<'v> {
        use Item::{Owned, Parsed};
        match self {
            Owned(Value::String(text)) => Shown::Text(text),
            Parsed(DeValue::String(text)) => Shown::Text(text),
            Owned(Value::Integer(number)) => Shown::Signed(*number),
            Parsed(DeValue::Integer(number)) => {
                let (digits, radix) = (number.as_str(), number.radix());
                let unsigned =
                    |_| u64::from_str_radix(digits, radix).map_or(Shown::TooLarge, Shown::Unsigned);
                i64::from_str_radix(digits, radix).map_or_else(unsigned, Shown::Signed)
            }
            Owned(Value::Float(number)) => Shown::Float(*number),
            Parsed(DeValue::Float(number)) => number.as_str().parse().map_or(Shown::TooLarge, Shown::Float),
            Owned(Value::Boolean(switch)) | Parsed(DeValue::Boolean(switch)) => Shown::Switch(*switch),
            Owned(Value::Datetime(date)) | Parsed(DeValue::Datetime(date)) => Shown::Date(date),
            Owned(Value::Array(all)) => Shown::Array(all.len()),
            Parsed(DeValue::Array(all)) => Shown::Array(all.len()),
            Owned(Value::Table(_)) | Parsed(DeValue::Table(_)) => Shown::Table,
        }
    }

    pub(super) fn element(self, index: usize) -> Option<Item<'v>> {
        match self {
            Item::Owned(value) => value.as_array()?.get(index).map(Item::Owned),
            Item::Parsed(value) => Some(Item::Parsed(value.as_array()?.get(index)?.get_ref())),
        }
    }

    /// `None` unless it is a table.
    pub(super) fn entries(self) -> Option<Vec<(&'v str, Item<'v>)>> {
        let mut entries = Vec::new();
        match self {
            Item::Owned(table) => {
                for (key, value) in table.as_table()? {
                    entries.push((&key[..], Item::Owned(value)));
                }
            }
            Item::Parsed(table) => {
                for (key, value) in table.as_table()? {
                    entries.push((&key.get_ref()[..], Item::Parsed(value.get_ref())));
                }
            }
        }
        Some(entries)
    }
}
