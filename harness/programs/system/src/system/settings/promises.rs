//! The workload of a scenario or plan, and what the programs promise about it.

use std::collections::BTreeMap;

use stormglass_check::isolation::Level;
use stormglass_core::id::NodeId;
use stormglass_core::time::Duration;
use stormglass_files::programs::{Program, Settings};
use stormglass_plan::problem::{Part, Problem};

use super::group::has_assertions;
use crate::system::workloads::kind::WorkloadKind;

/// The settings that decide which judges a run has.
#[derive(Clone, Debug)]
pub(crate) struct Promises {
    pub(crate) workload: WorkloadKind,
    pub(crate) isolation: Level,
    pub(crate) is_eventual: bool,
    pub(crate) lease: Option<Duration>,
    pub(crate) weights: BTreeMap<NodeId, u32>,
    pub(crate) is_exactly_once: bool,
    pub(crate) is_ordered: bool,
    pub(crate) accounts: u64,
    pub(crate) has_checker: bool,
    /// Whether nodes know of each other outside of the network. Other runs have none of the steps that this takes.
    pub(crate) shares_state: bool,
}

impl Default for Promises {
    fn default() -> Promises {
        Promises {
            workload: WorkloadKind::Kv,
            isolation: Level::StrictSerializable,
            is_eventual: false,
            lease: None,
            weights: BTreeMap::new(),
            is_exactly_once: false,
            is_ordered: false,
            accounts: 0,
            has_checker: false,
            shares_state: false,
        }
    }
}

impl Promises {
    /// A promise that no judge of the workload reads is an error.
    pub(crate) fn new(settings: &Settings) -> Result<Promises, Problem> {
        let name = settings.workload.as_deref().unwrap_or("kv");
        let workload: WorkloadKind = toml::Value::from(name)
            .try_into()
            .map_err(|_| Problem::new("params.workload", format!("programs have no workload `{name}`")))?;
        for (key, is_set, applies) in [
            (
                "isolation",
                settings.isolation.is_some(),
                matches!(workload, WorkloadKind::ListAppend | WorkloadKind::RwRegister),
            ),
            ("exactly-once", settings.exactly_once, workload == WorkloadKind::Queue),
            ("ordered", settings.ordered, workload == WorkloadKind::Queue),
            ("checker", settings.checker.is_some(), settings.client.is_some()),
            ("eventual", settings.eventual, matches!(workload, WorkloadKind::Set | WorkloadKind::Counter)),
            ("lease", settings.lease.is_some(), workload == WorkloadKind::Lock),
        ] {
            if is_set && !applies {
                let message = format!("`{key}` has no effect on the workload `{name}`");
                return Err(Problem {
                    part: Part::Key,
                    ..Problem::new(format!("params.{key}"), message).help("remove it")
                });
            }
        }
        let has_program = settings.client.as_ref().is_some_and(|client| client.command.is_some());
        if !settings.weights.is_empty() && !has_program {
            return Err(Problem::new(
                "params.weights",
                "only a client program can name the node that has served it",
            )
            .help("give [client] a `command`"));
        }
        if !settings.weights.is_empty() && settings.weights.values().filter(|&&weight| weight > 0).count() < 2
        {
            return Err(Problem::new("params.weights", "there is nothing to balance")
                .expected("two nodes with a weight above 0"));
        }
        let level = |name: &String| {
            name.parse().map_err(|_| {
                Problem::unknown("params.isolation", "isolation level", name, &Level::ALL.map(Level::name))
            })
        };
        let groups = || settings.program.values();
        let is_driven = settings.script.is_some() || settings.test.is_some();
        let judges_itself = is_driven
            || settings.stack.is_some()
            || !settings.roles.is_empty()
            || groups().any(|it| it.image.is_some() || it.health.is_some() || has_assertions(it));
        let has_order = |it: &Program| {
            it.restart.is_some() || it.spared.is_some() || it.depends_on.len() + it.once_ready.len() > 0
        };
        let shares = |it: &Program| it.volumes.values().any(|volume| volume.shared.is_some());
        Ok(Promises {
            workload: if judges_itself && settings.client.is_none() && workload == WorkloadKind::Kv {
                WorkloadKind::Nothing
            } else {
                workload
            },
            is_exactly_once: settings.exactly_once,
            is_ordered: settings.ordered,
            accounts: settings.accounts,
            has_checker: settings.checker.is_some(),
            shares_state: is_driven
                || settings.stack.is_some()
                || groups().any(|it| {
                    it.image.is_some()
                        || it.health.is_some()
                        || has_assertions(it)
                        || has_order(it)
                        || shares(it)
                }),
            isolation: settings.isolation.as_ref().map_or(Ok(Level::StrictSerializable), level)?,
            is_eventual: settings.eventual,
            lease: settings.lease,
            weights: settings.weights.clone(),
        })
    }

    /// Promises that have all checks between them.
    pub(crate) fn of_every_kind() -> Vec<Promises> {
        use WorkloadKind::{Bank, Commands, Counter, Echo, Kv, ListAppend, Lock, Log, Queue, Set, UniqueIds};
        let with = |workload, is_eventual| Promises {
            workload,
            is_eventual,
            lease: Some(Duration::MAX),
            weights: BTreeMap::from([(NodeId(1), 1)]),
            is_ordered: true,
            has_checker: true,
            shares_state: true,
            ..Promises::default()
        };
        let all = [Kv, Lock, ListAppend, Set, Counter, Echo, UniqueIds, Bank, Queue, Log, Commands]
            .map(|workload| with(workload, false));
        all.into_iter().chain([with(Set, true)]).collect()
    }
}
