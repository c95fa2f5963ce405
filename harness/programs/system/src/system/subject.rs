//! The system as a registry holds it.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;
use std::sync::Arc;

use stormglass_core::bug::Bug;
use stormglass_core::disk::Disk;
use stormglass_core::history::OperationId;
use stormglass_core::settings::DrawnSetting;
use stormglass_core::system::Role;
use stormglass_core::time::Time;
use stormglass_core::trace::Record;
use stormglass_core::verdict::Verdict;
use stormglass_explore::Subject;
use stormglass_plan::operation::Op;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::trigger::without_reserved;
use stormglass_subject::{
    AnySystem, CheckInfo, ClientHistory, ConfiguredSystem, Detail, EngineSet, linearizable_kv,
};

use super::monitors::LIMITS;
use super::programs::Programs;
use super::progress::{ABOUT_EVERY_KIND, EVERY_KIND, every_kind_recovers};
use super::{event, inputs};
use crate::requirement::{PLATFORM, Requirement};

/// The system `programs`, for a registry. Its clients use a key-value store, which must be linearizable.
#[must_use]
pub fn subject() -> Box<dyn Subject> {
    let judged =
        linearizable_kv::<Programs>().run_judged_by(EVERY_KIND, ABOUT_EVERY_KIND, every_kind_recovers);
    let system: Arc<dyn AnySystem> = Arc::new(WithRealFiles(judged.erased()));
    system.into()
}

/// Tests whether this computer can run programs.
#[must_use]
pub fn requirements() -> Vec<Requirement> {
    let of_model = stormglass_linux::requirements().into_iter().filter(|it| it.name != PLATFORM);
    let of_model = of_model.map(|it| Requirement { name: it.name, missing: it.missing });
    [Requirement { name: PLATFORM, missing: None }].into_iter().chain(of_model).collect()
}

/// Copies the files on the disk of a node into an empty folder: `data/…` and `var/…`.
///
/// # Errors
/// If a file cannot be written.
pub fn save_files(disk: &Disk, folder: &Path) -> io::Result<()> {
    stormglass_linux::save_files(disk, folder)
}

/// Adds to the system what follows from its use of real files and its logs.
struct WithRealFiles(Arc<dyn AnySystem>);

impl AnySystem for WithRealFiles {
    /// An error of `serde` has lost its place, so invalid settings are read again directly.
    fn configure(
        &self,
        params: &toml::Table,
        bug: Option<&str>,
    ) -> Result<Arc<dyn ConfiguredSystem>, Problem> {
        let with_place = |problem| Programs::read(&without_reserved(params)).err().unwrap_or(problem);
        self.0.configure(params, bug).map_err(with_place)
    }

    fn detail<'r>(&self, record: &'r Record) -> Detail<'r> {
        event::detail(record)
    }

    fn record_inputs(&self, plan: &mut Plan) -> Result<(), Problem> {
        inputs::record(Programs::read(&plan.settings())?, plan);
        Ok(())
    }

    fn changed_inputs(&self, plan: &Plan) -> Option<String> {
        inputs::differences(&Programs::read(&plan.settings()).ok()?, plan)
    }

    /// Every run has limits, so their monitor is no check of this system.
    fn checks(&self) -> Vec<CheckInfo> {
        self.0.checks().into_iter().filter(|check| check.name != LIMITS).collect()
    }

    fn name(&self) -> &'static str {
        self.0.name()
    }

    fn bugs(&self) -> &'static [Bug] {
        self.0.bugs()
    }

    fn roles(&self) -> &'static [Role] {
        self.0.roles()
    }

    fn workload(&self) -> &'static str {
        self.0.workload()
    }

    fn settings(&self) -> toml::Table {
        self.0.settings()
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.0.drawn_settings()
    }

    fn engines(&self) -> &EngineSet {
        self.0.engines()
    }

    fn read_operation(&self, op: &Op, path: &str) -> Result<Op, Problem> {
        self.0.read_operation(op, path)
    }

    fn judge(&self, history: &dyn ClientHistory, wanted: &dyn Fn(&str) -> bool) -> Vec<Verdict> {
        self.0.judge(history, wanted)
    }

    fn judges(&self) -> Vec<&'static str> {
        self.0.judges()
    }

    fn finds_losses(&self) -> bool {
        self.0.finds_losses()
    }

    fn lost_writes(&self, history: &dyn ClientHistory, settled: Time) -> BTreeSet<OperationId> {
        self.0.lost_writes(history, settled)
    }
}
