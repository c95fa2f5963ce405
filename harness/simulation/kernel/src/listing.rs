//! Groups the points of a run into [classes](stormglass_plan::classes). Its size does not grow with the run.

use stormglass_core::disk::Paths;
use stormglass_core::random::mix;
use stormglass_core::sorted::SortedMap;
use stormglass_core::system::Role;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::classes::{Block, Class, ClassKind, POINTS_IN_BLOCK, Sighting};
use stormglass_plan::trigger::NodeEvent;

/// Later classes are left out.
const MOST_CLASSES: usize = 600;
/// Lines that follow each other this closely tell of one moment.
const ONE_MOMENT: Duration = Duration::from_millis(5);

#[derive(Clone, Debug, Default)]
pub(crate) struct Listing {
    pub(crate) from: Time,
    pub(crate) classes: Vec<Class>,
    indexes: SortedMap<u64, usize>,
    /// For each kind of event: when a node had the last one, when one came before that, and how many there were at the last time.
    latest: SortedMap<u8, (Time, Time, u32)>,
    /// The checksum of the file or line that the next event is about.
    pub(crate) words: u32,
    /// The id of the operation that was acknowledged last.
    pub(crate) acknowledged: u64,
    /// By node: its paths when they were last needed, and whether it had an unsynced write at its last reply.
    pub(crate) paths: SortedMap<usize, Paths>,
    pub(crate) replied_unsynced: SortedMap<usize, bool>,
}

/// A point, before it has a class.
#[derive(Clone, Copy)]
pub(crate) struct Seen<'n> {
    pub(crate) kind: ClassKind,
    pub(crate) name: &'n str,
    pub(crate) host: usize,
    pub(crate) role: Option<Role>,
    pub(crate) peer: Option<(usize, Option<Role>)>,
    pub(crate) is_unsynced: bool,
    /// What else tells it from other classes.
    pub(crate) detail: u64,
    /// As [`Sighting::number`].
    pub(crate) number: u64,
}

impl Listing {
    pub(crate) fn new(from: Time) -> Listing {
        Listing { from, ..Listing::default() }
    }

    /// A block of the script ends.
    pub(crate) fn end_block(&mut self, number: u64, now: Time) {
        let blocks = self.classes.iter_mut().filter_map(|class| class.block.as_mut());
        blocks.filter(|block| block.number == number).for_each(|block| block.end = block.end.min(now));
    }

    /// Each block of a script has classes of its own.
    pub(crate) fn add(&mut self, seen: Seen<'_>, at: Time, block: Option<u64>) {
        let Seen { kind, name, host, role, peer, is_unsynced, detail, number } = seen;
        let code = match kind {
            ClassKind::Event(event) => event as u8,
            ClassKind::Message => u8::MAX,
            ClassKind::Emitted => u8::MAX - 1,
            ClassKind::FragileSync => u8::MAX - 2,
        };
        let (last, previous, nth) = self.latest.entry(code).or_default();
        if kind == ClassKind::Event(NodeEvent::UnusualLine) && at < *last + ONE_MOMENT {
            *last = at;
            return;
        }
        if role.is_some() {
            (*previous, *nth) = if *last == at { (*previous, *nth + 1) } else { (*last, 1) };
            *last = at;
        }
        let sighting =
            Sighting { at, host, peer: peer.map(|it| it.0), previous: *previous, nth: *nth, number };
        let texts = [name, role.map_or("", |it| it.0), peer.and_then(|it| it.1).map_or("", |it| it.0)];
        let key =
            texts.into_iter().fold(mix(detail, u64::from(code) * 2 + u64::from(is_unsynced)), with_text);
        let key = block.map_or(key, |block| mix(key, block));
        if !self.indexes.contains_key(&key) && self.classes.len() < MOST_CLASSES {
            self.indexes.insert(key, self.classes.len());
            let (name, sightings) = (name.to_owned(), Vec::new());
            let block = block.map(|number| Block { number, end: Time::MAX });
            self.classes.push(Class { key, kind, name, role, is_unsynced, count: 0, sightings, block });
        }
        if let Some(&index) = self.indexes.get(&key) {
            let class = &mut self.classes[index];
            class.count += 1;
            let is_kept = match block {
                Some(_) => class.sightings.len() < POINTS_IN_BLOCK,
                None => class.count.is_power_of_two(),
            };
            class.sightings.extend(is_kept.then_some(sighting));
        } else if let (Some(_), Some(last)) = (block, self.classes.last_mut()) {
            // So the report counts it among the points that are left out.
            last.count += 1;
        }
    }
}

pub(crate) fn with_text(hash: u64, text: &str) -> u64 {
    mix(
        text.bytes().fold(hash, |hash, byte| hash.wrapping_mul(31).wrapping_add(byte.into())),
        text.len() as u64,
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_point_of_many_blocks_is_counted() {
        let (kind, mut listing) = (ClassKind::Message, Listing::default());
        let seen = Seen {
            kind,
            name: "",
            host: 0,
            role: None,
            peer: None,
            is_unsynced: false,
            detail: 0,
            number: 0,
        };
        (0..7_000).for_each(|point| listing.add(seen, Time::ZERO, Some(point / 10)));
        let sum = |of: fn(&Class) -> usize| listing.classes.iter().map(of).sum::<usize>();
        assert_eq!(sum(|it| it.count as usize), 7_000);
        assert_eq!(sum(|it| it.sightings.len()), MOST_CLASSES * POINTS_IN_BLOCK);
    }
}
