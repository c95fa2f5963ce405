//! A minimal file system. Each block says which part of which file it has, so there is no directory.
//!
//! ```text
//!  bytes  0..4   number   the position among the blocks of the file, from 1; 0 if the block is free
//!         4..6   length   of the data
//!         6      length   of the name
//!         7..    the name, then the data
//! ```

use stormglass_core::disk::{Disk, SyncFate, SyncTarget};
use stormglass_core::sorted::SortedMap;

use super::array::Block;
use crate::sealed::hash;

const HEADER: usize = 7;
const NAME_MAX: usize = 200;

/// The files as of the last commit.
#[derive(Clone, Default)]
pub(super) struct Files {
    /// The blocks of each file, in order. An empty file has one.
    files: SortedMap<String, Vec<Extent>>,
    free: Vec<usize>,
    last_stripe: usize,
}

/// The part of a file in one stripe.
#[derive(Clone)]
struct Extent {
    stripe: usize,
    data: Vec<u8>,
    /// The hash of the whole block.
    hash: u64,
}

impl Files {
    /// Reads the blocks of the stripes from 1 on. `None` if one is malformed.
    pub(super) fn decode(blocks: &[Block]) -> Option<Files> {
        let mut found = Files { last_stripe: blocks.len(), ..Files::default() };
        let mut ordered = SortedMap::new();
        for (stripe, block) in (1..).zip(blocks) {
            match decode(block)? {
                (_, 0, _) => found.free.push(stripe),
                (name, number, data) => {
                    ordered
                        .insert((name, number), Extent { stripe, data: data.to_vec(), hash: hash(0, block) });
                }
            }
        }
        for ((name, _), extent) in ordered {
            found.files.entry(name.to_owned()).or_default().push(extent);
        }
        Some(found)
    }

    /// A digest of all names and contents.
    pub(super) fn digest(&self) -> u64 {
        self.files.values().flatten().fold(0, |digest, extent| digest ^ extent.hash)
    }

    /// A disk on which these files are durable.
    pub(super) fn to_disk(&self) -> Disk {
        let mut disk = Disk::new();
        let mut targets = vec![SyncTarget::Directory];
        for (name, extents) in self.files.iter() {
            let (file, _) = disk.open(name).expect("this disk has no faults");
            for extent in extents {
                disk.write(file, disk.len(file), &extent.data).expect("this disk has no faults");
            }
            targets.push(SyncTarget::File(file));
        }
        for target in targets {
            let sync = disk.begin_sync(target);
            disk.finish_sync(sync, SyncFate::Durable);
        }
        disk
    }

    /// Takes over the cached content of `disk`. Returns the stripes that change, each once, with their new blocks.
    pub(super) fn update(&mut self, disk: &Disk, block_size: usize) -> Vec<(usize, Block)> {
        let (mut changed, mut freed) = (Vec::new(), Vec::new());
        for name in disk.names() {
            assert!(
                name.len() <= NAME_MAX,
                "on a volume, the name `{name}` must have at most {NAME_MAX} bytes"
            );
            if !self.files.contains_key(name) {
                self.files.insert(name.to_owned(), Vec::new());
            }
        }
        for (name, extents) in self.files.iter_mut() {
            let Some(content) = disk.cached(name) else {
                freed.append(extents);
                continue;
            };
            let capacity = block_size - HEADER - name.len();
            let count = content.len().div_ceil(capacity).max(1);
            for index in 0..count {
                let data = &content[index * capacity..content.len().min((index + 1) * capacity)];
                if index == extents.len() {
                    let stripe = self.free.pop().unwrap_or(self.last_stripe + 1);
                    self.last_stripe = self.last_stripe.max(stripe);
                    extents.push(Extent { stripe, data: Vec::new(), hash: 0 });
                } else if extents[index].data == data {
                    continue;
                }
                let (stripe, block) =
                    (extents[index].stripe, encode(name, index as u32 + 1, data, block_size));
                extents[index] = Extent { stripe, data: data.to_vec(), hash: hash(0, &block) };
                changed.push((stripe, block));
            }
            freed.extend(extents.drain(count..));
        }
        self.files.retain(|_, extents| !extents.is_empty());
        for Extent { stripe, .. } in freed {
            self.free.push(stripe);
            changed.push((stripe, vec![0; block_size]));
        }
        changed
    }
}

fn encode(name: &str, number: u32, data: &[u8], block_size: usize) -> Block {
    let mut block = Vec::with_capacity(block_size);
    block.extend_from_slice(&number.to_le_bytes());
    block.extend_from_slice(&(data.len() as u16).to_le_bytes());
    block.push(name.len() as u8);
    block.extend_from_slice(name.as_bytes());
    block.extend_from_slice(data);
    block.resize(block_size, 0);
    block
}

fn decode(block: &[u8]) -> Option<(&str, u32, &[u8])> {
    let (number, rest) = block.split_first_chunk()?;
    let (data_len, rest) = rest.split_first_chunk()?;
    let (&name_len, rest) = rest.split_first()?;
    let (name, rest) = rest.split_at_checked(name_len.into())?;
    let data = rest.get(..u16::from_le_bytes(*data_len).into())?;
    Some((str::from_utf8(name).ok()?, u32::from_le_bytes(*number), data))
}
