//! Changes that contradict themselves, or do not fit their system.

use serde::de::DeserializeOwned;
use stormglass_core::change::Order;
use stormglass_core::cluster::Cluster;
use stormglass_core::system::System;
use toml::Table;

use super::{Addressees, Change, Changes, DEFAULT_VERSION, Rollback};
use crate::configure::{Configuration, configure};
use crate::plan::Plan;
use crate::problem::Problem;

/// Creates the version with this name, these settings and this planted bug.
type Create<'c> = dyn FnMut(&str, &Table, Option<&str>) -> Result<(), Problem> + 'c;
type CheckOrder<'c> = dyn Fn(Order<'_>, &Cluster) -> Result<(), String> + 'c;

fn invalid_version(why: String) -> Problem {
    Problem::new("params", why)
}

impl Changes {
    /// Everything that is wrong whatever the system is.
    #[must_use]
    pub fn problems(&self) -> Vec<Problem> {
        let versions: Vec<&str> = self.versions.keys().map(String::as_str).chain([DEFAULT_VERSION]).collect();
        let steps = self.steps.iter().enumerate();
        let mut problems: Vec<Problem> = steps
            .flat_map(|(index, change)| change.problems(&format!("change[{index}]"), &versions))
            .collect();
        if self.versions.contains_key(DEFAULT_VERSION) {
            let problem =
                Problem::new("versions.default", "`default` is the version with the settings of [params]");
            problems.push(problem.help("choose another name"));
        }
        if !self.versions.is_empty() && self.steps.iter().all(|change| change.restart.is_none()) {
            let problem = Problem::new("versions", "no node ever runs another version");
            problems.push(problem.help("add a [[change]] with `restart`"));
        }
        problems
    }

    /// Checks that a system can execute the changes on the nodes and in the phases of a plan.
    ///
    /// # Errors
    /// The first change for which it cannot.
    pub fn check_for<S: System>(&self, system: &S, plan: &Plan) -> Result<(), Problem> {
        if self.steps.is_empty() {
            return Ok(());
        }
        self.check_steps(&Addressees::of(system, plan), plan, &|order, cluster| {
            system.check_order(order, cluster)
        })
    }

    fn check_steps(
        &self,
        addressees: &Addressees<'_>,
        plan: &Plan,
        check_order: &CheckOrder<'_>,
    ) -> Result<(), Problem> {
        for (index, change) in self.steps.iter().enumerate() {
            addressees.stages(index, change)?;
            if change.run.is_some() {
                let checked =
                    check_order(Order::new(index, change.at, &change.words()), &plan.placed_cluster());
                checked.map_err(|why| Problem::new(format!("change[{index}].run"), why))?;
            }
        }
        Ok(())
    }
}

impl Configuration<'_> {
    /// Creates the other versions of the system that was created from it.
    ///
    /// # Errors
    /// If a version has an invalid setting, or one that cannot change during a run.
    pub fn versions_of<S: System + DeserializeOwned>(self, system: &S) -> Result<Vec<(String, S)>, Problem> {
        let mut versions = Vec::new();
        self.each_version(&mut |name, settings, bug| {
            let other = configure(settings, bug)?;
            system.check_version(&other).map_err(invalid_version)?;
            versions.push((name.to_owned(), other));
            Ok(())
        })?;
        Ok(versions)
    }

    /// The part of [`Configuration::versions_of`] that is compiled only once.
    fn each_version(self, create: &mut Create<'_>) -> Result<(), Problem> {
        self.versions.iter().try_for_each(|(name, version)| {
            create(name, &version.settings(self.params), version.bug.as_deref().or(self.bug))
                .map_err(|problem| Problem { path: format!("versions.{name}.{}", problem.path), ..problem })
        })
    }
}

impl Change {
    fn problems(&self, path: &str, versions: &[&str]) -> Vec<Problem> {
        let Change { every, run, restart, stages, rollback, .. } = self;
        let rules = [
            (run.is_some() == restart.is_some(), "", "a change needs either `run` or `restart`"),
            (run.as_ref().is_some_and(Vec::is_empty), ".run", "the command is empty"),
            (every.is_some_and(|every| every.as_nanos() == 0), ".every", "a turn must take some time"),
            (stages.is_some() && every.is_none(), ".stages", "stages need `every`, the time between them"),
            (stages.iter().flatten().any(|&nodes| nodes == 0), ".stages", "a stage needs at least one node"),
            (rollback.is_some() && restart.is_none(), ".rollback", "only a `restart` can be rolled back"),
            (
                rollback.is_some() && every.is_none(),
                ".rollback",
                "a rollback needs `every`, the time for which each turn is watched",
            ),
            (
                *rollback == Some(Rollback::default()),
                ".rollback",
                "a rollback needs a limit for `errors`, `p99` or `metrics`",
            ),
            (
                rollback.iter().flat_map(|it| it.metrics.values()).any(|limit| !limit.is_finite()),
                ".rollback.metrics",
                "a limit must be a finite number",
            ),
        ];
        let broken = rules.into_iter().filter(|&(is_broken, ..)| is_broken);
        let unknown = restart.as_deref().filter(|name| !versions.contains(name));
        broken
            .map(|(_, key, why)| Problem::new(format!("{path}{key}"), why))
            .chain(unknown.map(|name| Problem::unknown(format!("{path}.restart"), "version", name, versions)))
            .collect()
    }
}
