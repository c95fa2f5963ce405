//! The command line.

use std::path::PathBuf;

pub(crate) const USAGE: &str = "usage: stormglass-store --id INDEX --nodes HOST:PORT,… --data FOLDER \
                                [--bug missing-sync|stale-read|wall-clock-lease]";

pub(crate) struct Options {
    /// The position of this node in `nodes`, from 0.
    pub(crate) id: usize,
    /// The addresses of all nodes, in the same order on each.
    pub(crate) nodes: Vec<String>,
    /// The folder of the log. It must exist.
    pub(crate) data: PathBuf,
    pub(crate) bug: Option<Bug>,
}

/// A planted bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Bug {
    /// A node acknowledges entries that are only in the page cache.
    MissingSync,
    /// The leader answers reads without confirming that it still leads.
    StaleRead,
    /// The leader answers reads alone during a lease, which it measures with the wall clock.
    WallClockLease,
}

impl Options {
    pub(crate) fn parse(mut arguments: impl Iterator<Item = String>) -> Result<Options, String> {
        let (mut id, mut nodes, mut data, mut bug) = (None, Vec::new(), None, None);
        while let Some(flag) = arguments.next() {
            let mut value = || arguments.next().ok_or_else(|| format!("`{flag}` needs a value"));
            match flag.as_str() {
                "--id" => id = Some(value()?.parse().map_err(|_| "`--id` needs a number")?),
                "--nodes" => nodes = value()?.split(',').map(str::to_owned).collect(),
                "--data" => data = Some(value()?.into()),
                "--bug" => bug = Some(Bug::parse(&value()?)?),
                _ => return Err(format!("`{flag}` is not an option")),
            }
        }
        let id = id.filter(|&id| id < nodes.len()).ok_or("`--id` must be a position in `--nodes`")?;
        Ok(Options { id, nodes, data: data.ok_or("`--data` is missing")?, bug })
    }
}

impl Bug {
    fn parse(name: &str) -> Result<Bug, String> {
        match name {
            "missing-sync" => Ok(Bug::MissingSync),
            "stale-read" => Ok(Bug::StaleRead),
            "wall-clock-lease" => Ok(Bug::WallClockLease),
            _ => Err(format!("`{name}` is not a bug")),
        }
    }
}
