//! Dependencies between transactions over registers. Only certain ones:
//!
//! * wr: the writer of a version comes before its readers;
//! * rw: a reader of a version comes before a transaction that read and then replaced it; and a reader of the empty
//!   initial version comes before all writers of the key;
//! * ww, inferred: a transaction that replaced the initial version comes before all writers that did not read its version.

use super::{BLIND, OPEN, Registers};
use crate::isolation::anomaly::Anomaly;
use crate::isolation::common::ReadKind;
use crate::isolation::findings::Findings;
use crate::isolation::graph::{GraphBuilder, Kind};

impl Registers<'_> {
    /// Adds the edges. Reports lost updates and cyclic versions.
    pub(crate) fn add_dependencies(&mut self, builder: &mut GraphBuilder, findings: &mut Findings) {
        let mut replaced = self.replaced();
        let cyclic = self.cyclic_keys(&replaced, findings);
        for (write, replaced) in self.writes.iter().zip(&mut replaced) {
            if cyclic.binary_search(&write.key).is_ok() {
                *replaced = BLIND;
            }
        }
        let lost = self.add_reads(&cyclic, builder, findings);
        let mut without = [&cyclic[..], &lost[..]].concat();
        without.sort_unstable();
        self.blocks = self.blocks(&replaced, &without);
        self.add_first_blocks(builder);
        self.add_realtime_versions(builder);
    }

    /// The version that each write replaced, if its transaction had read it.
    fn replaced(&self) -> Vec<u32> {
        let mut replaced = vec![BLIND; self.writes.len()];
        for read in self.first_reads().filter(|read| read.updates && self.is_installed(read.version)) {
            let first = self.starts[read.transaction as usize] as usize;
            let writes = self.writes_of(read.transaction).iter().enumerate();
            for (index, _) in writes.filter(|(_, write)| write.key == read.key && write.is_final) {
                replaced[first + index] = read.version;
            }
        }
        replaced
    }

    /// Adds the dependencies of reads, except for cyclic keys. Returns the keys with lost updates, sorted.
    fn add_reads(&self, cyclic: &[u32], builder: &mut GraphBuilder, findings: &mut Findings) -> Vec<u32> {
        let installed = self.installed();
        // Sorted so that reads of one version are together, in order of transactions, with first reads before later
        // ones.
        let telling = self.reads.iter().filter(|read| read.kind != ReadKind::Repeated);
        let mut reads: Vec<(u32, u32, u32, ReadKind, bool)> =
            telling.map(|read| (read.key, read.version, read.transaction, read.kind, read.updates)).collect();
        reads.sort_unstable();
        let (mut readers, mut updaters, mut lost) = (Vec::new(), Vec::new(), Vec::new());
        for same in reads.chunk_by(|one, other| (one.0, one.1) == (other.0, other.1)) {
            let (key, version) = (same[0].0, same[0].1);
            if cyclic.binary_search(&key).is_ok() {
                continue;
            }
            updaters.clear();
            updaters.extend(same.iter().filter(|read| read.4).map(|read| read.2));
            updaters.dedup();
            if let &[first, second, ..] = &updaters[..] {
                self.lost_update((key, version), (first, second), updaters.len(), findings);
                lost.push(key);
            }
            let is_first = |read: &&(u32, u32, u32, ReadKind, bool)| read.3 == ReadKind::First;
            for read in same.iter().filter(|read| !is_first(read)) {
                self.writer(version)
                    .iter()
                    .for_each(|&writer| builder.add(writer, read.2, Kind::WriteReadLater));
            }
            readers.clear();
            readers.extend(same.iter().filter(is_first).map(|read| read.2));
            updaters.clear();
            updaters.extend(same.iter().filter(is_first).filter(|read| read.4).map(|read| read.2));
            if let Some(writer) = self.writer(version) {
                readers.iter().for_each(|&reader| builder.add(writer, reader, Kind::WriteRead));
                builder.add_all_pairs(&readers, &updaters, Kind::ReadWrite);
                continue;
            }
            let first = installed.partition_point(|pair| pair.0 < key);
            let writers: Vec<u32> =
                installed[first..].iter().take_while(|pair| pair.0 == key).map(|pair| pair.1).collect();
            builder.add_all_pairs(&readers, &writers, Kind::ReadWrite);
        }
        lost
    }

    /// Writers in the block of the initial version come before all other blocks, unless an update was lost.
    fn add_first_blocks(&self, builder: &mut GraphBuilder) {
        for blocks in self.blocks.all.chunk_by(|one, other| one.key == other.key) {
            let Some(first) = blocks.iter().find(|block| block.root.is_none()) else { continue };
            let writers = self.blocks.members(first).iter().filter(|member| member.is_writer);
            let writers: Vec<u32> = writers.map(|member| member.transaction).collect();
            let mut roots: Vec<u32> = blocks.iter().filter_map(|block| block.root).collect();
            roots.sort_unstable();
            builder.add_all_pairs(&writers, &roots, Kind::WriteWriteInferred);
        }
    }

    fn lost_update(
        &self,
        (key, version): (u32, u32),
        (first, second): (u32, u32),
        count: usize,
        findings: &mut Findings,
    ) {
        findings.add(Anomaly::LostUpdate, &[first, second], || {
            let value = self.show(version);
            let key = self.keys.name(key);
            let more = match count - 2 {
                0 => String::new(),
                more => format!(", as did {more} more"),
            };
            vec![
                format!("T1 read {value} from key {key} and wrote it"),
                format!("T2 read {value} from key {key} and wrote it too{more}"),
                "each must come before the other, whose write it did not observe: a contradiction".to_owned(),
            ]
        });
    }

    /// The value of a version, for messages.
    pub(super) fn show(&self, version: u32) -> String {
        self.writes.get(version as usize).map_or("nothing".to_owned(), |write| write.value.to_string())
    }

    /// The keys whose versions form a cycle, sorted.
    fn cyclic_keys(&self, replaced: &[u32], findings: &mut Findings) -> Vec<u32> {
        let mut cyclic = Vec::new();
        // The walk that last visited each write. Each write has one predecessor, so all walks together take linear
        // time.
        let mut walks = vec![OPEN; self.writes.len()];
        for start in 0..self.writes.len() as u32 {
            let mut at = start;
            while walks.get(at as usize) == Some(&OPEN) {
                walks[at as usize] = start;
                at = replaced[at as usize];
            }
            if walks.get(at as usize) == Some(&start) {
                cyclic.push(self.writes[at as usize].key);
                self.cyclic_versions(at, replaced, findings);
            }
        }
        cyclic.sort_unstable();
        cyclic.dedup();
        cyclic
    }

    fn cyclic_versions(&self, start: u32, replaced: &[u32], findings: &mut Findings) {
        let versions: Vec<u32> = std::iter::successors(Some(start), |&version| {
            Some(replaced[version as usize]).filter(|&before| before != start)
        })
        .collect();
        let transactions: Vec<u32> = versions.iter().filter_map(|&version| self.writer(version)).collect();
        findings.add(Anomaly::CyclicVersions, &transactions, || {
            let key = self.keys.name(self.writes[start as usize].key);
            let count = versions.len();
            (0..count)
                .map(|index| {
                    let (new, old) = (self.show(versions[index]), self.show(versions[(index + 1) % count]));
                    let end = if index + 1 == count { ": a contradiction" } else { "" };
                    format!("T{} read {old} from key {key} and replaced it by {new}{end}", index + 1)
                })
                .collect()
        });
    }
}
