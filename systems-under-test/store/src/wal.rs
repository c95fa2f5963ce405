//! The write-ahead log: one file, in which each line is a checksum and a record in JSON.

use std::fs::File;
use std::io::{self, Write};
use std::path::Path;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use tokio::fs;
use tokio::io::AsyncWriteExt;

use crate::options::Bug;
use crate::raft::Entry;

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Record {
    /// The current term, and the vote in it.
    Term(u64, Option<usize>),
    /// An entry with its index, from 1. It replaces all entries from this index on.
    Entry(usize, Entry),
}

/// The state that survives a crash.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Saved {
    pub(crate) term: u64,
    pub(crate) vote: Option<usize>,
    pub(crate) entries: Vec<Entry>,
}

pub(crate) struct Wal {
    file: Arc<File>,
    bug: Option<Bug>,
}

impl Wal {
    /// Reads the log up to its first damaged record, and replaces it with a synced copy.
    ///
    /// Syncing the old file would not be enough. After a failed sync, the page cache shows bytes that it will never write.
    pub(crate) async fn recover(folder: &Path, bug: Option<Bug>) -> io::Result<(Wal, Saved)> {
        let (path, draft) = (folder.join("wal"), folder.join("wal.new"));
        let bytes = allow_missing(fs::read(&path).await)?;
        let (saved, intact) = replay(&bytes);
        if intact < bytes.len() {
            crate::log(&format!("dropping {} bytes of a torn write", bytes.len() - intact));
        }
        allow_missing(fs::remove_file(&draft).await)?;
        let mut file = fs::File::create_new(&draft).await?;
        file.write_all(&bytes[..intact]).await?;
        // Tokio writes in the background, and only `flush` reports an error of the last write.
        file.flush().await?;
        file.sync_all().await?;
        fs::rename(&draft, &path).await?;
        fs::File::open(folder).await?.sync_all().await?;
        Ok((Wal { file: Arc::new(file.into_std().await), bug }, saved))
    }

    /// Makes records durable. After an error the end of the file is unknown, so the node must exit.
    pub(crate) async fn append(&self, records: &[Record]) -> io::Result<()> {
        let lines: String = records.iter().map(encode).collect();
        let (file, bug) = (self.file.clone(), self.bug);
        let write = move || {
            (&*file).write_all(lines.as_bytes())?;
            if bug == Some(Bug::MissingSync) { Ok(()) } else { file.sync_data() }
        };
        tokio::task::spawn_blocking(write).await?
    }
}

fn allow_missing<T: Default>(result: io::Result<T>) -> io::Result<T> {
    result
        .or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(T::default()) } else { Err(error) })
}

fn encode(record: &Record) -> String {
    let json = serde_json::to_string(record).expect("a record contains only numbers and strings");
    format!("{:08x} {json}\n", crc32fast::hash(json.as_bytes()))
}

fn decode(line: &[u8]) -> Option<Record> {
    let (checksum, json) = str::from_utf8(line).ok()?.strip_suffix('\n')?.split_once(' ')?;
    let is_intact = u32::from_str_radix(checksum, 16) == Ok(crc32fast::hash(json.as_bytes()));
    is_intact.then(|| serde_json::from_str(json).ok())?
}

/// The state after the intact records at the start of a log, and their length in bytes.
fn replay(bytes: &[u8]) -> (Saved, usize) {
    let (mut saved, mut intact) = (Saved::default(), 0);
    for line in bytes.split_inclusive(|&byte| byte == b'\n') {
        match decode(line) {
            Some(Record::Term(term, vote)) => (saved.term, saved.vote) = (term, vote),
            Some(Record::Entry(index, entry)) => {
                saved.entries.truncate(index - 1);
                saved.entries.push(entry);
            }
            None => break,
        }
        intact += line.len();
    }
    (saved, intact)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(term: u64) -> Entry {
        Entry { term, put: None }
    }

    #[test]
    fn an_entry_replaces_those_from_its_index_on() {
        let entries = [(1, 1), (2, 1), (3, 1), (2, 2)].map(|(index, term)| Record::Entry(index, entry(term)));
        let log: String = entries.iter().map(encode).collect();
        assert_eq!(replay(log.as_bytes()).0.entries, [entry(1), entry(2)]);
    }

    #[test]
    fn a_damaged_record_ends_the_log() {
        let lines = [1, 2, 3].map(|term| encode(&Record::Term(term, Some(0))));
        let first = (Saved { term: 1, vote: Some(0), entries: Vec::new() }, lines[0].len());
        for position in lines[0].len()..lines[0].len() + lines[1].len() {
            let mut log = lines.concat().into_bytes();
            assert_eq!(replay(&log[..position]), first);
            log[position] ^= 1;
            assert_eq!(replay(&log), first);
        }
    }
}
