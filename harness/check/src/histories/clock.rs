//! Vector clocks that share their equal parts.
//!
//! A history may have a session for each operation, so plain vectors would need quadratic memory. A clock is a tree whose leaves hold the
//! entries. A part with only zeros is absent, and a changed clock copies only the paths to its changes.

use std::array;
use std::rc::Rc;

/// The entries of a leaf, and the children of another node. Both take 128 bytes.
const ENTRIES: usize = 32;
const CHILDREN: usize = 16;

/// The maximum number of nodes in all clocks together, which is about a gibibyte.
const MAX_NODES: usize = 1 << 23;

/// A number for each session. The default has only zeros.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Clock(Option<Rc<Node>>);

#[derive(PartialEq, Eq)]
struct Node {
    content: Content,
    /// The references to this value count the nodes.
    counter: Rc<()>,
}

#[derive(PartialEq, Eq)]
enum Content {
    Entries([u32; ENTRIES]),
    Children([Clock; CHILDREN]),
}

/// The operations on the clocks of one history.
pub(crate) struct Clocks {
    /// The number of sessions that a whole tree has room for.
    width: usize,
    counter: Rc<()>,
}

impl Clocks {
    pub(crate) fn new(sessions: usize) -> Clocks {
        let mut width = ENTRIES;
        while width < sessions {
            width *= CHILDREN;
        }
        Clocks { width, counter: Rc::new(()) }
    }

    /// Fails with the reason for an unknown verdict if the clocks that exist take too much memory.
    pub(crate) fn check_size(&self) -> Result<(), String> {
        match Rc::strong_count(&self.counter) > MAX_NODES {
            true => Err("the vector clocks of the sessions need more than a gibibyte".to_owned()),
            false => Ok(()),
        }
    }

    pub(crate) fn get(&self, clock: &Clock, session: usize) -> u32 {
        let (mut part, mut width) = (clock, self.width);
        loop {
            width /= CHILDREN;
            match part.content() {
                None => return 0,
                Some(Content::Entries(entries)) => return entries[session % ENTRIES],
                Some(Content::Children(children)) => part = &children[session / width % CHILDREN],
            }
        }
    }

    /// The same clock, in which the session has at least this number.
    pub(crate) fn raised(&self, clock: &Clock, session: usize, number: u32) -> Clock {
        self.raised_part(clock, self.width, session, number)
    }

    /// The greater number of each session. It shares every part that equals a part of either clock.
    pub(crate) fn joined(&self, one: &Clock, other: &Clock) -> Clock {
        let content = match (one.content(), other.content()) {
            (None, _) => return other.clone(),
            (Some(Content::Entries(ones)), Some(Content::Entries(others))) => {
                Content::Entries(array::from_fn(|index| ones[index].max(others[index])))
            }
            (Some(Content::Children(ones)), Some(Content::Children(others))) if !one.is(other) => {
                Content::Children(array::from_fn(|index| self.joined(&ones[index], &others[index])))
            }
            _ => return one.clone(),
        };
        let is_equal = |clock: &&Clock| match (clock.content(), &content) {
            (Some(Content::Children(old)), Content::Children(new)) => {
                old.iter().zip(new).all(|(old, new)| old.is(new))
            }
            (old, new) => old == Some(new),
        };
        [one, other].into_iter().find(is_equal).cloned().unwrap_or_else(|| self.node(content))
    }

    /// The sessions whose number is greater than in `base`, in order, each with that number. Shared parts take no time.
    pub(crate) fn beyond(&self, clock: &Clock, base: &Clock) -> Vec<(usize, u32)> {
        let mut found = Vec::new();
        clock.add_beyond(base, 0, self.width, &mut found);
        found
    }

    fn raised_part(&self, part: &Clock, width: usize, session: usize, number: u32) -> Clock {
        if width == ENTRIES {
            let mut entries = array::from_fn(|index| part.entry(index));
            entries[session % ENTRIES] = number.max(entries[session % ENTRIES]);
            return self.node(Content::Entries(entries));
        }
        let mut children: [Clock; CHILDREN] = array::from_fn(|index| part.child(index).clone());
        let child = &mut children[session / (width / CHILDREN) % CHILDREN];
        *child = self.raised_part(child, width / CHILDREN, session, number);
        self.node(Content::Children(children))
    }

    fn node(&self, content: Content) -> Clock {
        Clock(Some(Rc::new(Node { content, counter: Rc::clone(&self.counter) })))
    }
}

impl Clock {
    fn content(&self) -> Option<&Content> {
        self.0.as_ref().map(|node| &node.content)
    }

    /// Whether both are the same part in memory.
    fn is(&self, other: &Clock) -> bool {
        self.0.as_ref().map(Rc::as_ptr) == other.0.as_ref().map(Rc::as_ptr)
    }

    fn entry(&self, index: usize) -> u32 {
        match self.content() {
            Some(Content::Entries(entries)) => entries[index],
            _ => 0,
        }
    }

    /// The children of an absent part are absent too.
    fn child(&self, index: usize) -> &Clock {
        match self.content() {
            Some(Content::Children(children)) => &children[index],
            _ => self,
        }
    }

    fn add_beyond(&self, base: &Clock, first: usize, width: usize, found: &mut Vec<(usize, u32)>) {
        match self.content().filter(|_| !self.is(base)) {
            None => {}
            Some(Content::Entries(entries)) => {
                let greater =
                    entries.iter().enumerate().filter(|&(index, &number)| number > base.entry(index));
                found.extend(greater.map(|(index, &number)| (first + index, number)));
            }
            Some(Content::Children(children)) => {
                let width = width / CHILDREN;
                for (index, child) in children.iter().enumerate() {
                    child.add_beyond(base.child(index), first + index * width, width, found);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::random::{CausalId, Draws, Purpose, Seed};

    use super::*;

    #[test]
    fn clocks_agree_with_plain_vectors() {
        for sessions in [1, 32, 33, 512, 513, 3000] {
            let mut draws = Draws::new(CausalId::root(Seed(1), Purpose::Workload), Purpose::Workload);
            let mut below = |limit: usize| draws.below(limit as u64) as usize;
            let clocks = Clocks::new(sessions);
            let mut all = vec![(Clock::default(), vec![0; sessions])];
            for _ in 0..300 {
                let (one, other) = (&all[all.len() - 1 - below(all.len().min(4))], &all[below(all.len())]);
                let (session, number) = (below(sessions), below(9) as u32);
                let clock = clocks.raised(&clocks.joined(&one.0, &other.0), session, number);
                let mut plain: Vec<u32> =
                    one.1.iter().zip(&other.1).map(|(one, other)| *one.max(other)).collect();
                plain[session] = plain[session].max(number);
                assert!((0..sessions).all(|session| clocks.get(&clock, session) == plain[session]));
                let greater =
                    plain.iter().copied().enumerate().filter(|&(session, number)| number > other.1[session]);
                assert_eq!(clocks.beyond(&clock, &other.0), Vec::from_iter(greater));
                all.push((clock, plain));
            }
        }
    }

    /// Each session follows all earlier ones, so plain vectors would have fifty million entries above zero.
    #[test]
    fn a_chain_of_sessions_takes_one_path_for_each() {
        let (clocks, mut all) = (Clocks::new(10_000), vec![Clock::default()]);
        for session in 0..10_000 {
            all.push(clocks.raised(&clocks.joined(&all[session / 2], &all[session]), session, 1));
        }
        assert_eq!(Rc::strong_count(&clocks.counter), 1 + 4 * 10_000);
    }
}
