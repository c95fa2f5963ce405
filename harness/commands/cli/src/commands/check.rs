//! `check`: judges a history from a file. It runs nothing.

mod arguments;
mod file;
mod judges;
mod needs;
mod objects;
mod page;
mod registers;
mod result;
mod transactions;

use std::io::Write;

use stormglass_core::verdict::Verdict;

use crate::app::App;
use crate::exit::{ExitStatus, UsageError};
use crate::output::print;

pub(crate) use arguments::Check;

impl Check {
    pub(crate) fn execute(&self, _app: &App, out: &mut dyn Write) -> Result<ExitStatus, UsageError> {
        self.check_options()?;
        let result = judges::judge(self)?;
        print(out, &if self.json { page::json(&result) } else { page::text(&result) })?;
        Ok(match result.judged.verdict {
            Verdict::Ok => ExitStatus::Ok,
            Verdict::Unknown(_) => ExitStatus::Undecided,
            Verdict::Violated(_) => ExitStatus::Violated,
        })
    }
}
