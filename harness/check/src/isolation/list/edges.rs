//! Dependencies between transactions over lists.
//!
//! * ww: of two consecutive kept appends, the first comes before the second;
//! * wr: the append of the last element of a read comes before the reader;
//! * rw: a reader comes before the first append that its read does not contain.
//!
//! Committed appends that were never read come after all others, and after the transactions that read all others.

use std::collections::BTreeMap;

use super::{ABORTED, ExternalRead, Lists, NONE};
use crate::isolation::anomaly::Anomaly;
use crate::isolation::common::{CommitStatus, ReadKind, returned};
use crate::isolation::findings::Findings;
use crate::isolation::graph::{GraphBuilder, Kind};

/// For each version (key and length) that several transactions read and then appended to: the position of the first
/// later append by any other transaction.
type Rivals = BTreeMap<(u32, u32), u32>;

impl Lists<'_> {
    /// Adds the edges and reports lost updates. A lost update adds no edges between its transactions.
    pub(crate) fn add_dependencies(&self, builder: &mut GraphBuilder, findings: &mut Findings) {
        let rivals = self.rivals(findings);
        for order in &self.orders {
            for pair in order.kept.windows(2) {
                builder.add(self.writer(pair[0]), self.writer(pair[1]), Kind::WriteWrite);
            }
        }
        // Transactions that read the complete known list of a key.
        let mut complete: Vec<(u32, u32)> = Vec::new();
        for read in &self.reads {
            let kept = &self.orders[read.key as usize].kept;
            let kind = match read.kind {
                ReadKind::First => Kind::WriteRead,
                ReadKind::Repeated => continue,
                ReadKind::Contradictory => Kind::WriteReadLater,
            };
            if let Some(&last) = kept.get((read.length as usize).wrapping_sub(1)) {
                builder.add(self.writer(last), read.transaction, kind);
            }
            if read.kind != ReadKind::First {
                continue;
            }
            match kept.get(read.length as usize) {
                Some(_) => self.add_overwritten(read, &rivals, builder),
                None => complete.push((read.key, read.transaction)),
            }
        }
        self.add_unread(complete, builder);
    }

    fn writer(&self, append: u32) -> u32 {
        self.appends[append as usize].transaction
    }

    /// The reader comes before the writer of the next append, except for its own appends and those of a lost update.
    fn add_overwritten(&self, read: &ExternalRead, rivals: &Rivals, builder: &mut GraphBuilder) {
        let kept = &self.orders[read.key as usize].kept;
        let rivals = rivals.get(&(read.key, read.length)).filter(|_| read.updates);
        let mut next = rivals.copied().unwrap_or(read.length) as usize;
        if let Some(half_read) = self.half_read(read) {
            // The remaining appends of a partly read transaction are no later version. That is an intermediate read.
            while kept.get(next).is_some_and(|&append| self.writer(append) == half_read) {
                next += 1;
            }
        }
        if let Some(&append) = kept.get(next) {
            builder.add(read.transaction, self.writer(append), Kind::ReadWrite);
        }
    }

    /// The transaction that this read shows only in part: it contains an append of it, but not the last one.
    fn half_read(&self, read: &ExternalRead) -> Option<u32> {
        let last = self.orders[read.key as usize].kept.get((read.length as usize).wrapping_sub(1))?;
        let append = &self.appends[*last as usize];
        (!append.is_final).then_some(append.transaction)
    }

    /// For each key, orders the appends that were never read after the others.
    fn add_unread(&self, mut complete: Vec<(u32, u32)>, builder: &mut GraphBuilder) {
        let mut unread: Vec<(u32, u32)> = self
            .appends
            .iter()
            .filter(|append| {
                append.is_final
                    && append.place == NONE
                    && self.statuses[append.transaction as usize] == CommitStatus::Committed
                    && !self.orders[append.key as usize].is_disputed
            })
            .map(|append| (append.key, append.transaction))
            .collect();
        unread.sort_unstable();
        unread.dedup();
        complete.sort_unstable();
        let (mut targets, mut sources) = (Vec::new(), Vec::new());
        for unread in unread.chunk_by(|one, other| one.0 == other.0) {
            let key = unread[0].0;
            let last = self.orders[key as usize].kept.last().map(|&last| &self.appends[last as usize]);
            let last_writer = last.map(|last| last.transaction);
            let half_read = last.filter(|last| !last.is_final).and(last_writer);
            targets.clear();
            targets.extend(unread.iter().map(|pair| pair.1));
            if let Some(writer) = last_writer {
                targets.iter().for_each(|&target| builder.add(writer, target, Kind::WriteWrite));
            }
            targets.retain(|&target| Some(target) != half_read);
            let first = complete.partition_point(|pair| pair.0 < key);
            let readers = complete[first..].iter().take_while(|pair| pair.0 == key);
            sources.clear();
            sources.extend(readers.map(|pair| pair.1));
            builder.add_all_pairs(&sources, &targets, Kind::ReadWrite);
            let updates = |reader: &&u32| targets.binary_search(reader).is_ok();
            let mut updating = sources.iter().filter(updates);
            if let (Some(&first), None) = (updating.next(), updating.next()) {
                targets.iter().for_each(|&target| builder.add(first, target, Kind::WriteWriteInferred));
            }
            if targets.len() > 1 {
                let mut group = targets.clone();
                group.sort_by_key(|&writer| (returned(&self.operations[writer as usize]), writer));
                builder.unordered.push(group);
            }
        }
    }

    /// Finds all lost updates, by key and length of the version that was read.
    fn rivals(&self, findings: &mut Findings) -> Rivals {
        let mut updates: Vec<(u32, u32, u32)> = self
            .reads
            .iter()
            .filter(|read| read.updates)
            .map(|read| (read.key, read.length, read.transaction))
            .collect();
        updates.sort_unstable();
        updates.dedup();
        let mut rivals = BTreeMap::new();
        for same in updates.chunk_by(|one, other| (one.0, one.1) == (other.0, other.1)) {
            let &[(key, length, first), (_, _, second), ..] = same else { continue };
            let transactions: Vec<u32> = same.iter().map(|update| update.2).collect();
            let kept = &self.orders[key as usize].kept;
            let is_other = |append: &&u32| transactions.binary_search(&self.writer(**append)).is_err();
            let next =
                length + kept[length as usize..].iter().take_while(|append| !is_other(append)).count() as u32;
            let count = transactions.len();
            rivals.insert((key, length), next);
            findings.add(Anomaly::LostUpdate, &[first, second], || {
                let version = match length.checked_sub(1) {
                    Some(last) => format!("ending in {}", self.appends[kept[last as usize] as usize].value),
                    None => "empty".to_owned(),
                };
                let key = self.keys.name(key);
                let more = match count - 2 {
                    0 => String::new(),
                    more => format!(", as did {more} more"),
                };
                vec![
                    format!("T1 read the list of key {key}, {version}, and appended to it"),
                    format!("T2 read the same list, {version}, and appended to it too{more}"),
                    "each must come before the other, whose append it did not observe: a contradiction"
                        .to_owned(),
                ]
            });
        }
        rivals
    }

    /// Whether the append is in the order of its key.
    pub(super) fn is_kept(place: u32) -> bool {
        place < ABORTED
    }
}
