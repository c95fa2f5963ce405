//! The map of sequential-storage, without a cache. The adapter is compiled once for each version.

use std::fmt::Debug;
use std::pin::pin;
use std::task::{Context, Poll, Waker};

use crate::engine::{Engine, Fallible, Medium, Open};
use crate::flash::{CAPACITY, Flash, PAGE};
use crate::operation::{Change, Contents, Protocol, Value};

pub(crate) const VERSIONS: &[(&str, Open)] = &[
    ("8.0.0", sequential_storage_8_0_0::open),
    ("8.0.1", sequential_storage_8_0_1::open),
    ("8.0.2", sequential_storage_8_0_2::open),
];

/// A scan fetches each of these. More would not fit into the flash.
const KEYS: u8 = 8;

fn finish<T>(call: impl Future<Output = Result<T, impl Debug>>) -> Fallible<T> {
    match pin!(call).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => Ok(result.map_err(|error| format!("{error:?}"))?),
        Poll::Pending => unreachable!("the flash blocks instead"),
    }
}

macro_rules! version {
    ($library:ident) => {
        mod $library {
            use ::$library::cache::{Cache, CacheImpl};
            use ::$library::map::{MapConfig, MapStorage};

            use super::*;

            pub(super) fn open(medium: Medium) -> Fallible<Box<dyn Engine>> {
                let (flash, range) = (Flash::open(medium)?, MapConfig::new(0..CAPACITY as u32));
                Ok(Box::new(MapStorage::<u8, _, _>::new(flash, range, Cache::new_uncached())))
            }

            impl<C: CacheImpl<u8>> Engine for MapStorage<u8, Flash, C> {
                fn max_changes(&self) -> usize {
                    1
                }

                fn commit(&mut self, changes: &[Change], _protocol: Protocol) -> Fallible<()> {
                    let Change { key, value } = changes[0];
                    assert!(key < KEYS, "for sequential-storage, `keys` must be at most {KEYS}");
                    match value {
                        Some(value) => finish(self.store_item(&mut [0; PAGE], &key, &&*value.encode())),
                        None => finish(self.remove_item(&mut [0; PAGE], &key)),
                    }
                }

                fn scan(&mut self) -> Fallible<Contents> {
                    let mut contents = Contents::new();
                    for key in 0..KEYS {
                        if let Some(bytes) = finish(self.fetch_item::<&[u8]>(&mut [0; PAGE], &key))? {
                            contents.insert(key, Value::decode(bytes)?);
                        }
                    }
                    Ok(contents)
                }
            }
        }
    };
}

version!(sequential_storage_8_0_0);
version!(sequential_storage_8_0_1);
version!(sequential_storage_8_0_2);
