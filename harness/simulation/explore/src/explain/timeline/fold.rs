//! Fits a timeline into a number of lines: folds repeated events, then removes the most frequent ones.

use std::cmp::Reverse;

use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Duration;

use super::item::{Importance, Item, Subject};

/// Equal events that occur at least this often are always folded.
const OFTEN: usize = 3;
/// Equal events of several nodes within this time share a line.
const TOGETHER: Duration = Duration::from_millis(20);

/// Returns at most `lines` items in order of time, or `most` if more are needed. All that are part of the violation stay.
pub(super) fn fit(items: Vec<Item>, lines: usize, most: usize) -> Vec<Item> {
    let items = joined(items);
    // Needed items never crowd out all other events, and lost messages crowd out none.
    let count = |is: fn(&Item) -> bool| items.iter().filter(|item| item.needed && is(item)).count();
    let lines = (lines + count(|it| matches!(it.subject, Subject::Message { is_lost: true, .. })))
        .max(count(|_| true) + lines / 4)
        .min(most);
    let repeated = counted(&items, |item| item.text.clone());
    let mut items = folded(items, &|item| repeated[&item.text] >= OFTEN, &|item| &item.text);
    // Fold the most frequent events first, and those about the subject of the violation last.
    let counts = counted(&items, |item| (item.about, item.shape.clone()));
    let mut shapes: Vec<((bool, String), usize)> = counts.into_iter().collect();
    sort_by_key(&mut shapes, |((about, _), count)| (*about, Reverse(*count)));
    for ((about, shape), _) in shapes.iter().filter(|(_, count)| *count > 1) {
        if items.len() <= lines {
            return items;
        }
        items = folded(items, &|item| item.about == *about && item.shape == *shape, &|item| &item.shape);
    }
    for ((about, shape), _) in &shapes {
        if items.len() <= lines {
            return items;
        }
        items.retain(|item| item.needed || item.about != *about || item.shape != *shape);
    }
    // Only needed items are left. Of equally important ones, the oldest explain least.
    let mut surplus = items.len().saturating_sub(most);
    for importance in [Importance::Detail, Importance::Cause, Importance::Turn] {
        items.retain(|item| {
            let goes = surplus > 0 && item.importance == importance && !item.conflicting && !item.named;
            surplus -= usize::from(goes);
            !goes
        });
    }
    items
}

/// Counts the items that are not needed, by key.
fn counted<K: Ord>(items: &[Item], key: impl Fn(&Item) -> K) -> SortedMap<K, usize> {
    let mut counts = SortedMap::new();
    for item in items.iter().filter(|item| !item.needed) {
        *counts.entry(key(item)).or_default() += item.count;
    }
    counts
}

/// Merges equal events of several nodes at nearly the same time.
fn joined(items: Vec<Item>) -> Vec<Item> {
    let mut joined: Vec<Item> = Vec::with_capacity(items.len());
    for item in items {
        let is_near = |earlier: &&mut Item| item.at.since(earlier.at) <= TOGETHER && !earlier.conflicting;
        let same = |earlier: &&mut Item| {
            earlier.text == item.text
                && earlier.needed == item.needed
                && earlier.is_event()
                && !earlier.subject.hosts().iter().any(|node| item.subject.hosts().contains(node))
        };
        match joined.iter_mut().rev().take_while(is_near).find(same) {
            Some(earlier) if item.is_event() && !item.conflicting => earlier.join(&item),
            _ => joined.push(item),
        }
    }
    joined
}

/// Folds selected items with equal keys, unless a needed item is between them. Events of different nodes are folded
/// too.
fn folded(items: Vec<Item>, folds: &dyn Fn(&Item) -> bool, key: &dyn Fn(&Item) -> &String) -> Vec<Item> {
    let mut folded: Vec<Item> = Vec::with_capacity(items.len());
    let mut open: SortedMap<(Subject, String), usize> = SortedMap::new();
    for item in items {
        if item.needed {
            open.clear();
        } else if folds(&item) {
            let subject = if item.is_event() { Subject::Run } else { item.subject.clone() };
            let index = *open.entry((subject, key(&item).clone())).or_insert(folded.len());
            if let Some(earlier) = folded.get_mut(index) {
                earlier.repeat(item);
                continue;
            }
        }
        folded.push(item);
    }
    folded
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::NodeId;
    use stormglass_core::time::Time;

    use super::*;

    fn event(millis: u64, node: u32, text: &str) -> Item {
        Item::new(Time::ZERO + Duration::from_millis(millis), Subject::Hosts(vec![NodeId(node).into()]), text)
    }

    fn lines(items: Vec<Item>, lines: usize) -> Vec<String> {
        fit(items, lines, lines).iter().map(|item| item.words(&Default::default())).collect()
    }

    /// A run that fits is shown completely, with equal events of several nodes on one line.
    #[test]
    fn a_short_run_is_shown_completely() {
        let items = vec![
            event(1, 2, "entered term 1"),
            event(2, 1, "entered term 1"),
            event(3, 2, "became leader of term 1"),
            event(90, 3, "entered term 1"),
        ];
        assert_eq!(
            lines(items, 4),
            ["n1 n2  entered term 1", "n2  became leader of term 1", "n3  entered term 1"]
        );
    }

    /// Repeated events are folded, but never across a needed one. Then the most frequent events are removed.
    #[test]
    fn frequent_events_are_folded_and_removed_before_rare_ones() {
        let mut items: Vec<Item> =
            (1..=41).map(|index| event(index * 30, 2, &format!("committed {index}"))).collect();
        items.push(event(1_300, 2, "stepped down"));
        let folded = ["n2  committed 1 to 41   (41 times until 1.230s)", "n2  stepped down"];
        assert_eq!(lines(items.clone(), 4), folded);
        assert_eq!(lines(items.clone(), 1), ["n2  stepped down"]);
        items[20].needed = true;
        let split = [
            "n2  committed 1 to 20   (20 times until 0.600s)",
            "n2  committed 21",
            "n2  committed 22 to 41   (20 times until 1.230s)",
            "n2  stepped down",
        ];
        assert_eq!(lines(items, 4), split);
    }

    /// Items that are part of the violation always stay, and those about its subject are removed last.
    #[test]
    fn items_of_the_violation_stay() {
        let mut items: Vec<Item> =
            (0..9).map(|lock| event(lock * 30, 1, &format!("granted lock {lock}"))).collect();
        items[3].about = true;
        assert_eq!(lines(items.clone(), 1), ["n1  granted lock 3"]);
        items.iter_mut().for_each(|item| (item.conflicting, item.needed) = (true, true));
        assert_eq!(lines(items, 1).len(), 9);
    }
}
