//! A journal for records of any type.
//!
//! Each record is encoded, and cut into the pieces of a [journal of numbers](crate::Journal). The first word of a piece has its length, and
//! whether it is the first or the last one of its record. A record that lacks its last piece was torn by a crash, and is left out.

use std::any::type_name;
use std::marker::PhantomData;
use std::pin::Pin;
use std::rc::Rc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_core::journal::RecoveryError;
use stormglass_core::system::System;

use crate::context::AsyncContext;

const WORDS: usize = 8;
const BYTES: usize = (WORDS - 1) * 8;
const FIRST: u64 = 1 << 8;
const LAST: u64 = 1 << 9;

/// The last byte of a record names its format.
const COMPACT: u8 = 0;
const JSON: u8 = 1;

type Piece = [u64; WORDS];

/// An append-only file of records of any type that serde can write and read. It survives torn writes and failed syncs, and waits while the disk fails.
///
/// After a crash, a record is either whole or missing. To add several values together, make them one record.
pub struct Journal<T> {
    file: Box<dyn File>,
    _claim: Rc<str>,
    records: PhantomData<fn(T) -> T>,
}

/// Hides the type of the system, so that users need not name it.
trait File {
    fn append(&mut self, pieces: Vec<Piece>) -> Pin<Box<dyn Future<Output = ()> + '_>>;
}

impl<S: System> File for crate::Journal<S, WORDS> {
    fn append(&mut self, pieces: Vec<Piece>) -> Pin<Box<dyn Future<Output = ()> + '_>> {
        Box::pin(async move { self.append_all(&pieces).await })
    }
}

impl<T: Serialize + DeserializeOwned> Journal<T> {
    /// Opens or creates the file, and returns its records in order. They are all durable.
    ///
    /// # Errors
    /// If a durable record is corrupt. Storms do that only to a system that [survives](System::survives) the loss of a copy.
    ///
    /// # Panics
    /// If the file has records of another type, or is open already, or this is a client.
    pub async fn open<S: System>(
        cx: &AsyncContext<S>,
        name: &str,
    ) -> Result<(Journal<T>, Vec<T>), RecoveryError> {
        let _claim = cx.claim(name).unwrap_or_else(|| {
            panic!("the journal `{name}` is open already: two handles would overwrite each other's records")
        });
        let (file, pieces) = crate::Journal::<S, WORDS>::open(cx, name).await?;
        let read = |bytes: &Vec<u8>| {
            decode(bytes).unwrap_or_else(|| {
                panic!("the journal `{name}` has a record that is no `{}`", type_name::<T>())
            })
        };
        Ok((
            Journal { file: Box::new(file), _claim, records: PhantomData },
            join(&pieces).iter().map(read).collect(),
        ))
    }

    /// Adds a record, and returns when it is durable. If this is cancelled, the record may still become durable.
    ///
    /// # Panics
    /// If serde cannot read what it has written for this record.
    pub async fn append(&mut self, record: &T) {
        let bytes = encode(record)
            .unwrap_or_else(|| panic!("serde cannot write this `{}` and read it again", type_name::<T>()));
        self.file.append(split(&bytes)).await;
    }
}

/// Only JSON can hold untagged enums and flattened or skipped fields, and only the compact format maps whose keys are no text.
fn encode<T: Serialize + DeserializeOwned>(record: &T) -> Option<Vec<u8>> {
    let readable = |bytes: Option<Vec<u8>>, format: u8| {
        let bytes = [bytes?, vec![format]].concat();
        decode::<T>(&bytes).map(|_| bytes)
    };
    readable(postcard::to_allocvec(record).ok(), COMPACT)
        .or_else(|| readable(serde_json::to_vec(record).ok(), JSON))
}

fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    match bytes.split_last()? {
        (&COMPACT, bytes) => postcard::take_from_bytes(bytes)
            .ok()
            .filter(|(_, rest)| rest.is_empty())
            .map(|(record, _)| record),
        (&JSON, bytes) => serde_json::from_slice(bytes).ok(),
        _ => None,
    }
}

fn split(bytes: &[u8]) -> Vec<Piece> {
    let mut pieces = Vec::new();
    for (index, part) in bytes.chunks(BYTES).enumerate() {
        let mut piece = [0; WORDS];
        let is_last = (index + 1) * BYTES >= bytes.len();
        piece[0] = part.len() as u64 | if index == 0 { FIRST } else { 0 } | if is_last { LAST } else { 0 };
        for (at, &byte) in part.iter().enumerate() {
            piece[1 + at / 8] |= u64::from(byte) << (at % 8 * 8);
        }
        pieces.push(piece);
    }
    pieces
}

fn join(pieces: &[Piece]) -> Vec<Vec<u8>> {
    let (mut records, mut bytes) = (Vec::new(), Vec::new());
    for [head, words @ ..] in pieces {
        if head & FIRST != 0 {
            bytes.clear();
        }
        bytes.extend(words.iter().flat_map(|word| word.to_le_bytes()).take(usize::from(*head as u8)));
        if head & LAST != 0 {
            records.push(std::mem::take(&mut bytes));
        }
    }
    records
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::fmt::Debug;

    use serde::Deserialize;

    use super::*;

    #[test]
    fn a_torn_record_is_left_out_also_before_later_ones() {
        for length in [1, BYTES - 1, BYTES, BYTES + 1, 3 * BYTES] {
            let record: Vec<u8> = (0..length).map(|byte| byte as u8).collect();
            let pieces = split(&record);
            for kept in 0..pieces.len() {
                assert_eq!(
                    join(&[&pieces, &pieces[..kept], &split(&[7]), &pieces[..kept]].concat()),
                    [record.clone(), vec![7]]
                );
            }
        }
    }

    #[test]
    fn types_that_one_format_cannot_hold_are_read_again() {
        #[derive(Debug, PartialEq, Serialize, Deserialize)]
        #[serde(tag = "kind")]
        enum Tagged {
            Put {
                #[serde(default, skip_serializing_if = "Option::is_none")]
                key: Option<u64>,
                share: f64,
            },
        }
        fn check<T: Debug + PartialEq + Serialize + DeserializeOwned>(record: T) {
            assert_eq!(decode::<T>(&encode(&record).unwrap()), Some(record));
        }
        check(());
        check((Some(None::<u8>), f64::INFINITY, u128::MAX));
        check(BTreeMap::from([((1, 2), "a".repeat(200))]));
        check(Tagged::Put { key: None, share: 0.1 + 0.2 });
        check(serde_json::json!({ "any": [1, null] }));
    }
}
