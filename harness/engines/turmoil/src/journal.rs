//! A journal on a host's disk: an ordered log of records that survives crashes.
//!
//! ```text
//!  | length | checksum | bytes … | length | checksum | bytes … | an incomplete record after a crash is removed
//! ```
//!
//! A crash can tear unsynced records, so every record has a checksum, and reading stops at the first invalid record. After a failed sync
//! the content of the file is unknown, and another sync would not help (Rebello et al., *Can Applications Recover from fsync
//! Failures?*, ATC 2020). So all valid records are written to a new file, which then replaces the old one.

use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_core::disk::{DiskError, FileId};
use stormglass_engine_driver::{Application, ServerHost};

const HEADER: usize = 12;
/// The delay before a failed disk access is retried.
const RETRY_DELAY: Duration = Duration::from_millis(10);

/// An open journal of records of one type. It names three crash points, at which the file is in an intermediate state: `journal-read`,
/// `journal-synced` and `journal-rewritten`.
pub struct Journal<A: Application> {
    host: ServerHost<A>,
    name: &'static str,
    file: FileId,
}

impl<A: Application> Journal<A> {
    /// Opens the journal with this name and reads its records, which are then durable. Retries until the disk works.
    pub async fn open<R: DeserializeOwned>(host: ServerHost<A>, name: &'static str) -> (Journal<A>, Vec<R>) {
        loop {
            if let Ok((file, records)) = recover(&host, name).await {
                return (Journal { host, name, file }, records);
            }
            tokio::time::sleep(RETRY_DELAY).await;
        }
    }

    /// Appends a record. It is durable after the next [`sync`](Journal::sync).
    ///
    /// # Errors
    /// If the disk fails. Then [`replace`](Journal::replace) the records.
    pub fn append<R: Serialize>(&self, record: &R) -> Result<(), DiskError> {
        self.host.disk().with(|disk| disk.append(self.file, &encode_record(record)).map(drop))
    }

    /// Makes all appended records durable.
    ///
    /// # Errors
    /// If the disk fails. Then [`replace`](Journal::replace) the records.
    pub fn sync(&self) -> impl Future<Output = Result<(), DiskError>> + Send + use<A> {
        let (host, syncing) = (self.host.clone(), self.host.disk().sync(self.file));
        async move {
            let synced = syncing.await;
            host.point("journal-synced").await;
            synced
        }
    }

    /// Replaces all records durably. Retries until the disk works.
    pub async fn replace<R: Serialize>(&mut self, records: &[R]) {
        let bytes: Vec<u8> = records.iter().flat_map(encode_record).collect();
        loop {
            if let Ok(file) = write_new_file(&self.host, self.name, &bytes).await {
                self.file = file;
                return;
            }
            tokio::time::sleep(RETRY_DELAY).await;
        }
    }
}

async fn recover<A: Application, R: DeserializeOwned>(
    host: &ServerHost<A>,
    name: &str,
) -> Result<(FileId, Vec<R>), DiskError> {
    let disk = host.disk();
    let (file, bytes) = disk.with(|disk| {
        let file = disk.open(name)?;
        Ok((file, disk.read(file)?.to_vec()))
    })?;
    let (records, valid_length) = parse_records(&bytes);
    // Truncate invalid bytes, so that they do not reappear after new records. Write the valid bytes again: they may be only in the page cache, and
    // after a failed sync, another sync would not write them.
    disk.with(|disk| {
        disk.set_len(file, valid_length as u64)?;
        disk.write(file, 0, &bytes[..valid_length])
    })?;
    host.point("journal-read").await;
    disk.sync(file).await?;
    disk.sync_directory().await?;
    Ok((file, records))
}

async fn write_new_file<A: Application>(
    host: &ServerHost<A>,
    name: &str,
    bytes: &[u8],
) -> Result<FileId, DiskError> {
    let disk = host.disk();
    let new = format!("{name}.new");
    let file = disk.with(|disk| {
        if disk.exists(&new) {
            disk.remove(&new)?;
        }
        let file = disk.open(&new)?;
        disk.write(file, 0, bytes)?;
        Ok(file)
    })?;
    disk.sync(file).await?;
    host.point("journal-rewritten").await;
    disk.with(|disk| disk.rename(&new, name))?;
    disk.sync_directory().await?;
    Ok(file)
}

fn encode_record<R: Serialize>(record: &R) -> Vec<u8> {
    let bytes = postcard::to_stdvec(record).expect("records can always be encoded");
    let mut encoded = (bytes.len() as u32).to_le_bytes().to_vec();
    encoded.extend(checksum(&bytes).to_le_bytes());
    encoded.extend(bytes);
    encoded
}

/// Parses records up to the first invalid one. Also returns their length in bytes.
fn parse_records<R: DeserializeOwned>(bytes: &[u8]) -> (Vec<R>, usize) {
    let (mut records, mut valid_length) = (Vec::new(), 0);
    while let Some((record, rest)) = parse_first(&bytes[valid_length..]) {
        records.push(record);
        valid_length = bytes.len() - rest;
    }
    (records, valid_length)
}

/// Parses the first record. Also returns how many bytes follow it.
fn parse_first<R: DeserializeOwned>(bytes: &[u8]) -> Option<(R, usize)> {
    let (header, rest) = bytes.split_at_checked(HEADER)?;
    let length = u32::from_le_bytes(header[..4].try_into().ok()?) as usize;
    let (record, rest) = rest.split_at_checked(length)?;
    let valid = checksum(record).to_le_bytes() == header[4..];
    // Unwritten space contains zeros, which are not a record.
    let record = postcard::from_bytes(record).ok().filter(|_| valid && length > 0)?;
    Some((record, rest.len()))
}

/// FNV-1a, 64 bits.
pub(crate) fn checksum(bytes: &[u8]) -> u64 {
    bytes
        .iter()
        .fold(0xcbf2_9ce4_8422_2325, |hash, &byte| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_torn_record_is_removed_and_earlier_records_are_kept() {
        let mut bytes = encode_record(&(1u64, 7u64));
        let whole = bytes.len();
        bytes.extend(encode_record(&(2u64, 8u64)));
        for torn in whole..bytes.len() {
            assert_eq!(parse_records::<(u64, u64)>(&bytes[..torn]), (vec![(1, 7)], whole), "{torn}");
        }
        assert_eq!(parse_records::<(u64, u64)>(&bytes).0.len(), 2);
        bytes[whole + HEADER] ^= 1;
        assert_eq!(parse_records::<(u64, u64)>(&bytes).0.len(), 1);
        assert_eq!(parse_records::<(u64, u64)>(&[0; 64]).0.len(), 0);
    }
}
