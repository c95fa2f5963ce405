//! The changes of roles that a timeline shows.

use stormglass_core::sorted::SortedMap;
use stormglass_core::system::Role;
use stormglass_core::trace::{Kind, Note, Record};

use super::wording;

/// The last this many are shown.
const SHOWN: usize = 6;
/// Nodes change between these all the time.
const ROUTINE: [Role; 3] = [Role::MEMBER, Role::FOLLOWER, Role::CANDIDATE];

/// The indexes of the records that tell them: an event that names the role, or else the kernel's own record.
pub(super) fn changes(records: &[Record]) -> Vec<usize> {
    let (mut is_special, mut changes) = (SortedMap::new(), Vec::new());
    for (index, record) in records.iter().enumerate() {
        if record.kind == Kind::Start {
            is_special.remove(&record.address);
        }
        let Some(Note::NewRole(role)) = record.note() else { continue };
        let is = ROUTINE.iter().all(|routine| routine.0 != role);
        if is_special.insert(record.address, is).unwrap_or(false) || is {
            let mut step = (0..index).rev().take_while(|&earlier| records[earlier].at == record.at);
            let tells = |it: &Record| {
                (it.kind, it.cause) == (Kind::Event, record.cause) && wording::event(&it.text).contains(role)
            };
            changes.push(step.find(|&earlier| tells(&records[earlier])).unwrap_or(index));
        }
    }
    changes.split_off(changes.len().saturating_sub(SHOWN))
}
