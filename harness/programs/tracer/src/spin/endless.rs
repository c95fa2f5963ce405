//! Proves that a loop never ends by itself although its state never repeats: nothing that changes reaches a branch or an address.

use std::collections::BTreeSet;

use super::counters::{Snapshot, parts};
use super::survey::Survey;
use crate::arch::{Counting, Effects, OVERFLOW_FLAGS, Place};
use crate::error::Error;
use crate::thread::Thread;

/// The comparison of a checked addition follows it within this many instructions.
const CHECKED_WITHIN: usize = 3;

/// What can differ from round to round.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Varying {
    places: BTreeSet<Place>,
    flags: u32,
    vectors: bool,
}

impl Thread {
    /// If the thread is in a loop of `len` instructions that only others can end, returns one of them. Which one does not depend on
    /// where in the loop the thread is.
    pub(super) fn endless_loop(&mut self, len: usize) -> Result<Option<u64>, Error> {
        let mut survey = Survey::default();
        let Some(round) = self.effects(len, &mut survey)? else { return Ok(None) };
        let before = Snapshot::of(self, &round);
        if self.effects(len, &mut survey)?.as_ref() != Some(&round) {
            return Ok(None);
        }
        let Some((changed, vectors)) = before.changes(&Snapshot::of(self, &round)) else { return Ok(None) };
        let varying = Varying { places: changed.iter().flat_map(parts).collect(), flags: 0, vectors };
        Ok(survey.outermost().filter(|_| never_steers(varying, &round)))
    }

    /// Executes this many instructions, and returns their effects.
    fn effects(&mut self, len: usize, survey: &mut Survey) -> Result<Option<Vec<Effects>>, Error> {
        let mut effects = Vec::new();
        while effects.len() < len
            && let Some(next) = Effects::of_next(*self.registers(), self.memory())
            && self.step_in_loop()?
        {
            survey.count(self.registers());
            effects.push(next);
        }
        Ok((effects.len() == len).then_some(effects))
    }
}

/// Whether all rounds execute the same instructions on the same addresses. What one round leaves varying may vary at the start of any.
fn never_steers(mut start: Varying, round: &[Effects]) -> bool {
    loop {
        let Some(mut end) = after(start.clone(), round) else { return false };
        end.places.extend(&start.places);
        end.flags |= start.flags;
        if end == start {
            return true;
        }
        start = end;
    }
}

/// What varies after a round. `None` if it steers the round.
fn after(mut varying: Varying, round: &[Effects]) -> Option<Varying> {
    // Compilers put flags and booleans into the lowest byte of a register, and leave the rest of it as it was.
    let mut fixed_bytes = BTreeSet::new();
    for (index, effects) in round.iter().enumerate() {
        let lowest_byte = |place: &Place| effects.lowest_bytes.iter().find(|(register, _)| register == place);
        let is_fixed = |place: &Place| {
            !varying.places.contains(place)
                || lowest_byte(place).is_some_and(|(_, is_read)| !is_read || fixed_bytes.contains(place))
        };
        let varies = !effects.reads.iter().flat_map(parts).all(|place| is_fixed(&place))
            || effects.flags_read & varying.flags != 0
            || effects.uses_vectors && varying.vectors;
        if varies && effects.steers || effects.addressing.iter().any(|it| varying.places.contains(it)) {
            return None;
        }
        varying.flags &= !effects.flags_written;
        if varies {
            varying.flags |= effects.flags_written & !constant_flags(round, index);
            varying.vectors |= effects.uses_vectors;
        }
        for written @ (whole, size) in &effects.writes {
            let is_byte = *size == 1 && lowest_byte(whole).is_some();
            for place in parts(written) {
                fixed_bytes.remove(&place);
                _ = match (varies, is_byte) {
                    (true, _) => varying.places.insert(place),
                    (false, true) => fixed_bytes.insert(place),
                    (false, false) => varying.places.remove(&place),
                };
            }
        }
    }
    Some(varying)
}

/// The flags with which an instruction checks a wide counter for an overflow, which no run lives to see.
fn constant_flags(round: &[Effects], index: usize) -> u32 {
    let earlier = |distance| &round[(index + CHECKED_WITHIN * round.len() - distance) % round.len()];
    match round[index].counting {
        Some(Counting::Adds(_)) => OVERFLOW_FLAGS,
        Some(Counting::Compares(step))
            if (1..=CHECKED_WITHIN)
                .any(|distance| earlier(distance).counting == Some(Counting::Adds(step))) =>
        {
            u32::MAX
        }
        _ => 0,
    }
}
