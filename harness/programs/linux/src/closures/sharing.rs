//! Notices when a closure changes memory that looks as if other parts of its test shared it. Each process has its own copy, so they would see nothing.

use std::rc::Rc;

use stormglass_tracer::Memory;

use super::blocks::used_len;
use crate::interface::Failure;
use crate::os::Os;

/// Of a larger value, only this many bytes are compared.
const MOST_BYTES: u64 = 1 << 20;
/// So many of them are compared after each step of the machine. The others are compared after this many first steps, and then at this interval.
const FIRST_BYTES: usize = 4_096;
const STEPS: u32 = 64;
/// Its first use changes a lazy static this often: when that begins, and when it ends.
const INITIALISING: u32 = 2;

/// Memory that a closure must not change.
#[derive(Clone, Debug)]
pub struct LooksShared {
    /// How an error names it.
    pub name: String,
    /// Where it is.
    pub place: Place,
    /// The number of its bytes.
    pub len: u64,
}

/// Where such memory is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// The word at the first offset among the captures of the closure points to it, and it begins this many bytes later. With a second offset,
    /// that word points to a list or a box, which has the pointer there.
    Captured((u64, Option<u64>), u64),
    /// It is a whole block of the allocator, to which such a word points. The word may only fill a gap, so it counts if the block is in use and as long.
    Block((u64, Option<u64>)),
    /// It is a static with this address in the file.
    Static(u64),
    /// The same for one that its first use initialises.
    LazyStatic(u64),
}

#[derive(Clone, Debug)]
pub(super) struct Watched {
    name: String,
    address: u64,
    bytes: Rc<[u8]>,
    allowed_changes: u32,
}

/// Remembers the memory as the set-up has left it.
pub(super) fn begin(os: &mut Os, captures: u64) {
    let (Some((process, bias)), Some(config)) = (os.closure.running, &os.config.host.closure) else { return };
    let memory = os.tasks.thread(process).real.memory();
    let word = |address: u64| memory.words::<1>(address).ok().map(|it| it[0]);
    let pointer = |(first, second): (u64, Option<u64>)| {
        second.into_iter().try_fold(word(captures + first)?, |list, it| word(list.wrapping_add(it)))
    };
    let watched = config.shared.iter().filter_map(|LooksShared { name, place, len }| {
        let mut len = *len;
        let (address, allowed_changes) = match *place {
            Place::Captured(path, later) => (pointer(path)?.wrapping_add(later), 0),
            Place::Block(path) => {
                let block = pointer(path)?;
                len = used_len(&word, block).filter(|&own| is_as_long(own, len))?;
                (block, 0)
            }
            Place::Static(address) => (address.wrapping_add(bias), 0),
            Place::LazyStatic(address) => (address.wrapping_add(bias), INITIALISING),
        };
        let bytes = read(memory, address, len.min(MOST_BYTES) as usize)?;
        Some(Watched { name: name.clone(), address, bytes: bytes.into(), allowed_changes })
    });
    os.closure.shared = watched.collect();
}

/// Fails if the process has changed any of it.
pub(crate) fn check(os: &mut Os) -> Result<(), Failure> {
    let Some(thread) = os.closure.running.and_then(|(process, _)| os.tasks.threads.get(&process)) else {
        return Ok(());
    };
    let (memory, step) = (thread.real.memory(), os.closure.comparisons);
    os.closure.comparisons = step.wrapping_add(1);
    let most = if step < STEPS || step.is_multiple_of(STEPS) { usize::MAX } else { FIRST_BYTES };
    for watched in &mut os.closure.shared {
        let now = read(memory, watched.address, watched.bytes.len().min(most));
        if now.is_none_or(|now| watched.bytes.starts_with(&now)) {
            continue;
        }
        if watched.allowed_changes == 0 {
            return Err(Failure::new(format!(
                "the closure changes {}, but each closure runs in a process of its own, so no other part of the test would see that\n\
                 to count or compare, use `emit` and a monitor; if the state belongs to one host, create it inside its closure",
                watched.name
            )));
        }
        watched.bytes = read(memory, watched.address, watched.bytes.len()).unwrap_or_default().into();
        watched.allowed_changes -= 1;
    }
    Ok(())
}

/// The allocator adds a rest that is too small for a block of its own, and it rounds a large block up to pages if it maps one.
const fn is_as_long(own: u64, other: u64) -> bool {
    own.abs_diff(other) <= if other < 1 << 17 { 16 } else { 4_096 }
}

fn read(memory: Memory, address: u64, len: usize) -> Option<Vec<u8>> {
    let mut bytes = vec![0; len];
    memory.read(address, &mut bytes).ok().map(|()| bytes)
}
