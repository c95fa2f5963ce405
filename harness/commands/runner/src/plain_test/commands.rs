//! `replay` and `keep` for a test that is built without the command line.

use std::io;

use stormglass_core::random::Seed;
use stormglass_explore::shrink::Effort;
use stormglass_plan::engine::Tracing;

use super::PlainTest;
use crate::exit::{ExitStatus, UsageError};
use crate::invocation::quoted;
use crate::keep::Keeping;
use crate::keep::forms::Keeper;
use crate::minimizing::Minimizer;
use crate::output::Output;
use crate::replay::{self, Shown};
use crate::single_run::SingleRun;
use crate::{kept, plan_file, seeds};

const USAGE: &str = "the packages `stormglass-sim` and `stormglass-hosts` have only these commands, also when they are renamed to `stormglass`:
  replay PLAN|SCENARIO [--seed SEED] [--trace] [--shrink [--effort EFFORT]]
  keep PLAN|SCENARIO [--seed SEED] [--name NAME] [--effort EFFORT]
  keep --renew [FILE] [--effort EFFORT]
  run --kept";

#[derive(Debug, Default, PartialEq)]
struct Arguments {
    keeps: bool,
    renews: bool,
    /// The name of the scenario, or the path of a plan.
    target: String,
    seed: Option<u64>,
    traces: bool,
    shrinks: bool,
    effort: Option<Effort>,
    name: Option<String>,
}

/// Executes `replay` or `keep` with their most common options, and prints the result.
///
/// # Errors
/// If the words are another command or have another option, or what they name is invalid.
pub fn execute_basic(test: &PlainTest, words: Vec<String>) -> Result<ExitStatus, UsageError> {
    let arguments = parse(words).map_err(|why| UsageError::new(format!("{why}\n{USAGE}")))?;
    let out = &mut Output::new(io::stdout());
    let jobs = std::thread::available_parallelism().map_or(1, usize::from);
    let minimizer = Minimizer { caller: &test.caller, effort: arguments.effort.unwrap_or_default(), jobs };
    let keeper = Keeper { registry: &test.registry, find: &|_| test.case(), origin: None };
    if arguments.renews {
        let files = if arguments.target.is_empty() {
            kept::plans_in(&test.kept)?
        } else {
            vec![arguments.target.into()]
        };
        return keeper.renew(minimizer, &files, out);
    }
    let mut run = find(test, &arguments)?;
    if arguments.keeps {
        let keeping = Keeping {
            minimizer,
            folder: &test.kept,
            name: arguments.name.as_deref(),
            check: None,
            variant: "",
        };
        return keeper.keep(&keeping, &run, out);
    }
    let minimized = if arguments.shrinks {
        replay::minimize(&test.registry, minimizer, &mut run, None, true)?
    } else {
        None
    };
    let shown = Shown { console: test.console(), find: keeper.find, run, minimized, can_be_minimized: true };
    if arguments.traces {
        replay::print_events(&shown.run, Tracing::On, &[], out)?;
    }
    shown.print(None, out)
}

fn parse(words: Vec<String>) -> Result<Arguments, String> {
    let mut words = words.into_iter();
    let command = words.next().unwrap_or_default();
    if command != "replay" && command != "keep" {
        return Err(format!("`{command}` is not in this build"));
    }
    let mut it = Arguments { keeps: command == "keep", ..Arguments::default() };
    while let Some(word) = words.next() {
        let (option, attached) =
            word.split_once('=').map_or((&word[..], None), |(option, value)| (option, Some(value)));
        let mut value = || {
            attached.map(str::to_owned).or_else(|| words.next()).ok_or(format!("`{option}` needs a value"))
        };
        match option {
            "--seed" => {
                it.seed = Some(value().and_then(|seed| seeds::seeds(&format!("{seed}..={seed}")))?.start);
            }
            "--effort" => it.effort = Some(value()?.parse()?),
            "--name" if it.keeps => it.name = Some(value()?),
            "--renew" if it.keeps && attached.is_none() => it.renews = true,
            "--trace" if !it.keeps && attached.is_none() => it.traces = true,
            "--shrink" if !it.keeps && attached.is_none() => it.shrinks = true,
            _ if it.target.is_empty() && !word.starts_with('-') => it.target = word,
            _ => return Err(format!("`{word}` is no argument of `{command}` in this build")),
        }
    }
    if it.renews && (it.seed.is_some() || it.name.is_some()) {
        return Err("`--renew` takes neither `--seed` nor `--name`".to_owned());
    }
    match it.effort.is_some() && !it.keeps && !it.shrinks {
        true => Err("`--effort` needs `--shrink`".to_owned()),
        false => Ok(it),
    }
}

fn find(test: &PlainTest, Arguments { target, seed, .. }: &Arguments) -> Result<SingleRun, UsageError> {
    let error = |why: &str| Err(UsageError::new(format!("`{target}` {why}")));
    match (plan_file::open(target)?, *seed) {
        (Some(source), None) => SingleRun::saved(test.console(), target, &source),
        (Some(_), Some(_)) => error("is a saved plan, which contains its seed: remove --seed"),
        (None, _) if *target != test.scenario.name => {
            error("is neither a saved plan nor the scenario of this test")
        }
        (None, None) => error("has many seeds: add --seed"),
        (None, Some(seed)) => {
            let case = test.case()?;
            Ok(SingleRun::of_seed(&test.caller, test.scenario.clone(), &quoted(target), case, Seed(seed)))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(line: &str) -> Result<Arguments, String> {
        parse(shlex::split(line).unwrap())
    }

    #[test]
    fn options_stand_anywhere_with_or_without_an_equals_sign() {
        let target = "a=b.toml".to_owned();
        let expected = Arguments {
            target,
            seed: Some(1_000),
            shrinks: true,
            effort: Effort::times(10),
            ..Arguments::default()
        };
        assert_eq!(parsed("replay --seed=1_000 a=b.toml --effort more --shrink"), Ok(expected));
    }

    #[test]
    fn nothing_is_ignored() {
        for line in [
            "blame a",
            "replay a b",
            "replay a --log info",
            "keep a --trace",
            "replay a --name b",
            "replay a --seed",
            "replay a --effort 2",
        ] {
            assert!(parsed(line).is_err(), "{line}");
        }
    }
}
