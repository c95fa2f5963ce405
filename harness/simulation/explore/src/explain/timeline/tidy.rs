//! Prepares a trace for readers, as the system asks: routine records are left out, and the output of programs becomes log lines.

use stormglass_core::id::Address;
use stormglass_core::numbered::NumberMap;
use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::trace::Details;
use stormglass_core::trace::{Kind, Record};

/// Takes the records of one run in order.
#[derive(Default)]
pub(crate) struct Tidier {
    /// The last step of each host that is shown.
    last_steps: SortedMap<Address, CausalId>,
    /// For each step that is left out, the step that takes over its effects.
    replaced: NumberMap<CausalId>,
    hidden_messages: NumberMap<()>,
}

impl Tidier {
    /// The record as it is shown; `None` if it is left out. The effects of a hidden step count as those of the host's step before it, so
    /// that chains of causes stay whole.
    pub(crate) fn shown(&mut self, mut record: Record) -> Option<Record> {
        let is_step =
            matches!(record.kind, Kind::Start | Kind::Deliver | Kind::Timer | Kind::Sync | Kind::Invoke);
        let stepping = record.address.filter(|_| is_step);
        if record.details == Details::Routine {
            match stepping.and_then(|host| self.last_steps.get(&host)) {
                Some(&earlier) => *self.replaced.get_or_insert(record.id.as_u64(), earlier) = earlier,
                None => _ = self.hidden_messages.get_or_default(record.id.as_u64()),
            }
            return None;
        }
        if record.kind == Kind::Drop
            && [record.id, record.cause].iter().any(|id| self.hidden_messages.get(id.as_u64()).is_some())
        {
            return None;
        }
        self.last_steps.extend(stepping.map(|host| (host, record.id)));
        if !matches!(record.kind, Kind::Deliver | Kind::Drop) {
            record.cause = self.replaced.get(record.cause.as_u64()).copied().unwrap_or(record.cause);
        }
        output_as_log(&mut record);
        Some(record)
    }
}

/// Turns a record into a log line if it is the output of a program.
pub(crate) fn output_as_log(event: &mut Record) {
    if let Details::Output(line) = &event.details {
        (event.kind, event.text) = (Kind::Log, line.to_string());
    }
}
