//! The values that an application shows as the state of a host.

use std::fmt::{Debug, DebugStruct};
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::Weak;

use stormglass_threads::panics;

pub(crate) type Value = Weak<dyn Debug + Send + Sync>;

#[derive(Clone, Default)]
pub(crate) struct Shown(Vec<(&'static str, Value)>);

impl Shown {
    pub(crate) fn add(&mut self, name: &'static str, value: Value) {
        self.0.retain(|(_, old)| old.strong_count() > 0 && !old.ptr_eq(&value));
        self.0.push((name, value));
    }

    /// Adds the values that still exist as fields.
    pub(crate) fn add_to(&self, state: &mut DebugStruct<'_, '_>) {
        for (name, value) in &self.0 {
            if let Some(value) = value.upgrade() {
                // One value that panics must not hide the others.
                state.field(name, &format_args!("{}", panics::format(format_args!("{value:#?}"))));
            }
        }
    }
}

// The values are only printed.
impl UnwindSafe for Shown {}
impl RefUnwindSafe for Shown {}
