//! The transfer of trimmed records to a region that has lost its disks.
//!
//! The records are gone, so the region gets what they have done. This is too large for one entry of its log, so it is encoded and cut
//! into pieces. Each piece is the copy of an operation of [`LOADER`], whose sequence number says how many pieces follow.

use serde::{Deserialize, Serialize};
use stormglass_core::id::ClientId;
use stormglass_kit::bytes_as_records;

use crate::state::Data;
use crate::stream::Stream;
use crate::{Epoch, RegionCommand, RegionState};

/// The client under whose name the pieces are logged.
pub(crate) const LOADER: ClientId = ClientId(u32::MAX - 2);

/// The state of a region just after its last trimmed record. It can also have the records that follow.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Base {
    pub(crate) streams: Vec<Stream>,
    pub(crate) data: Data,
}

impl Base {
    pub(crate) fn of(state: &RegionState) -> Base {
        let mut stream = state.own_stream().clone();
        stream.truncate(stream.trimmed);
        Base { streams: vec![stream], data: state.base.clone() }
    }

    /// With all records of all streams.
    pub(crate) fn whole(state: &RegionState) -> Base {
        Base { streams: state.streams.clone(), data: state.base.clone() }
    }

    /// Whether it has records that a region lacks.
    pub(crate) fn is_ahead_of(&self, state: &RegionState) -> bool {
        self.streams.iter().zip(&state.streams).any(|(stream, own)| stream.len() > own.len())
    }

    /// Adds the commands that load this base, which a region has sent in this epoch.
    pub(crate) fn add_pieces(&self, epoch: Epoch, commands: &mut Vec<RegionCommand>) {
        let pieces =
            bytes_as_records(0, &postcard::to_extend(self, Vec::new()).expect("a base has only numbers"));
        commands.push(RegionCommand::Follow { epoch, after: 0, previous: Epoch(0) });
        for (sequence, [_, key, expect, value]) in (0..pieces.len() as u64).rev().zip(pieces) {
            commands.push(RegionCommand::Copy { client: LOADER, sequence, version: 0 });
            commands.push(RegionCommand::Cas { key, expect, value });
        }
    }
}

/// The pieces of a base that a region has applied so far.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Pieces(Vec<u8>);

impl Pieces {
    /// Returns the base if no more pieces follow.
    pub(crate) fn add(&mut self, piece: [u64; 3], following: u64) -> Option<Base> {
        self.0.extend(piece.into_iter().flat_map(u64::to_le_bytes));
        let bytes = (following == 0).then(|| std::mem::take(&mut self.0))?;
        postcard::from_bytes(&bytes).ok()
    }
}
