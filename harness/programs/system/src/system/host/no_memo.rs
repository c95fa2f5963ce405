//! Without the files of scenarios there are only tests in Rust, of which nothing is remembered.

use std::convert::Infallible;

use stormglass_plan::plan::Plan;

use crate::system::settings::system::SystemSettings;

pub(crate) struct Memo<'s>(&'s Infallible);

impl<'s> Memo<'s> {
    pub(crate) const fn of(_: &str, _: &Plan, _: &'s SystemSettings) -> Option<Memo<'s>> {
        None
    }

    pub(crate) const fn read<T>(&self) -> Option<T> {
        match *self.0 {}
    }

    pub(crate) const fn write<T>(&self, _: &T) -> Option<()> {
        match *self.0 {}
    }
}
