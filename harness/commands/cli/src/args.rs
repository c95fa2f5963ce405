//! Arguments that several commands share.

use std::ffi::OsStr;
use std::num::{NonZero, ParseIntError};
use std::str::FromStr;
use std::thread;

use clap::builder::TypedValueParser;
use clap::{Arg, Args, Command};
use stormglass_core::time::Duration;
use stormglass_files::Override;
pub use stormglass_runner::seeds::seeds;

/// The run that a command is about: one seed of a scenario, or a saved plan.
#[derive(Debug, Args)]
pub(crate) struct RunId {
    /// Name a scenario, or give the path of a scenario file, a Compose file or a saved plan
    pub(crate) scenario: String,
    /// Select this seed. A scenario needs one, and a saved plan contains its own
    #[arg(long, value_name = "SEED", allow_negative_numbers = true, value_parser = number::<u64>(), help_heading = "Scenario options")]
    pub(crate) seed: Option<u64>,
    /// Select the experiment of a resilience report that has this name, such as db/killed
    #[arg(long, value_name = "NAME", conflicts_with = "seed", help_heading = "Scenario options")]
    pub(crate) experiment: Option<String>,
    /// Change a value of the scenario, such as cluster.nodes=5. You can repeat this option
    #[arg(long, value_name = "KEY=VALUE", help_heading = "Scenario options")]
    pub(crate) set: Vec<Override>,
}

/// How many seeds run in parallel.
#[derive(Clone, Copy, Debug, Default, Args)]
pub(crate) struct Jobs {
    /// Run this many seeds in parallel [default: the number of cores]
    #[arg(long, short, value_name = "N", value_parser = Grouped(clap::value_parser!(u16).range(1..=1024)), help_heading = "Execution options")]
    jobs: Option<u16>,
}

impl Jobs {
    pub(crate) fn get(self) -> usize {
        self.jobs.map_or_else(cores, usize::from)
    }
}

/// A parser of numbers that also accepts underscores between digits: `1_000`.
#[derive(Clone)]
pub(crate) struct Grouped<P>(pub(crate) P);

impl<P: TypedValueParser> TypedValueParser for Grouped<P> {
    type Value = P::Value;

    fn parse_ref(
        &self,
        command: &Command,
        arg: Option<&Arg>,
        value: &OsStr,
    ) -> Result<P::Value, clap::Error> {
        let is_number = |text: &&str| {
            let digits = |group: &str| !group.is_empty() && group.bytes().all(|byte| byte.is_ascii_digit());
            text.trim_start_matches('-').split('_').all(digits)
        };
        let digits = value.to_str().filter(is_number).map(|text| text.replace('_', ""));
        self.0.parse_ref(command, arg, digits.as_deref().map_or(value, OsStr::new))
    }
}

/// Parses any whole number of a type, such as `1_000`.
pub(crate) fn number<N>() -> impl TypedValueParser<Value = N>
where
    N: FromStr<Err = ParseIntError> + Clone + Send + Sync + 'static,
{
    Grouped(str::parse::<N>)
}

/// The number of cores.
pub(crate) fn cores() -> usize {
    thread::available_parallelism().map_or(1, NonZero::get)
}

/// Parses a limit of real time.
pub(crate) fn time(text: &str) -> Result<Duration, String> {
    let time = text.parse::<Duration>().map_err(|error| error.to_string())?;
    if time.is_zero() { Err("this needs some time".to_owned()) } else { Ok(time) }
}
