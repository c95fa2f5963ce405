//! Finds the keys with contradicting clusters, and these clusters.

use super::clusters::{Cluster, NEVER};
use super::{Answer, KeyInfo};

/// Marks the illegal keys, and returns their clusters that contradict another one or themselves, without their
/// operations.
pub(super) fn judge(clusters: &[Cluster], keys: &mut [KeyInfo], moments: usize) -> Vec<Cluster> {
    let mut zones = Zones { clusters, keys, begins: vec![NEVER; moments + 1] };
    zones.enter();
    if !zones.find_illegal() {
        return Vec::new();
    }
    zones.conflicting()
}

struct Zones<'a> {
    clusters: &'a [Cluster],
    keys: &'a mut [KeyInfo],
    /// The cluster whose zone begins at each moment, except those that begin with the history.
    begins: Vec<u32>,
}

impl Zones<'_> {
    /// Stores every zone at its beginning.
    fn enter(&mut self) {
        for (index, cluster) in self.clusters.iter().enumerate() {
            if cluster.written != 0 && cluster.first != NEVER {
                self.begins[cluster.first.min(cluster.last) as usize] = index as u32;
            }
        }
    }

    /// For each key, the end of the zone of its initial value.
    fn first_ends(&self) -> Vec<u32> {
        let mut ends = vec![0; self.keys.len()];
        for cluster in self.clusters.iter().filter(|cluster| cluster.written == 0) {
            ends[cluster.key as usize] = cluster.last;
        }
        ends
    }

    /// Marks the illegal keys, and returns whether there are any.
    fn find_illegal(&mut self) -> bool {
        let mut any = false;
        let mut illegal = |keys: &mut [KeyInfo], key: u32| {
            let answer = &mut keys[key as usize].answer;
            if *answer == Answer::Legal {
                *answer = Answer::Illegal;
                any = true;
            }
        };
        for cluster in self.clusters.iter().filter(|cluster| cluster.contradicts_itself()) {
            illegal(self.keys, cluster.key);
        }
        // The end of the last forward zone of each key.
        let mut ends = self.first_ends();
        for &index in &self.begins {
            let Some(&Cluster { key, first, last, .. }) = self.clusters.get(index as usize) else { continue };
            let end = &mut ends[key as usize];
            if first < *end {
                illegal(self.keys, key);
            }
            if first < last {
                *end = last.max(*end);
            }
        }
        any
    }

    /// The clusters of illegal keys that contradict another one or themselves.
    fn conflicting(&self) -> Vec<Cluster> {
        let is_illegal = |cluster: &Cluster| self.keys[cluster.key as usize].answer == Answer::Illegal;
        let mut conflicting: Vec<bool> =
            self.clusters.iter().map(|cluster| cluster.contradicts_itself() && is_illegal(cluster)).collect();
        // A zone that begins inside a forward zone and contradicts it.
        let mut ends = self.first_ends();
        for &index in &self.begins {
            let Some(&Cluster { key, first, last, .. }) = self.clusters.get(index as usize) else { continue };
            let end = &mut ends[key as usize];
            conflicting[index as usize] |= first < *end;
            if first < last {
                *end = last.max(*end);
            }
        }
        // A forward zone in which such a zone begins.
        let mut firsts = vec![NEVER; self.keys.len()];
        for &index in self.begins.iter().rev() {
            let Some(&Cluster { key, first, last, .. }) = self.clusters.get(index as usize) else { continue };
            let least = &mut firsts[key as usize];
            conflicting[index as usize] |= first < last && *least < last;
            *least = first.min(*least);
        }
        let mut all = Vec::new();
        for (cluster, conflicting) in self.clusters.iter().zip(conflicting) {
            let begins_all = cluster.written == 0 && firsts[cluster.key as usize] < cluster.last;
            if is_illegal(cluster) && (conflicting || begins_all) {
                all.push(cluster.emptied());
            }
        }
        all
    }
}
