//! The script of a run. Its program asks for steps on its own host, and the stage carries them out after each event of the run.
//!
//! `docs/reference/scripts.md` describes the steps.

mod disk;
mod names;
mod process;
mod stage;
mod step;
mod waits;

pub(crate) use stage::Stage;
