//! The former names of a system's checks, bugs, settings and points, so that older scenarios and plans still open, and the names
//! that it accepts although they have no effect.
//!
//! `docs/reference/settings.md` has the rules.

mod no_effect;

use stormglass_plan::fault::{Fault, Hold, Release};
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::{Expect, Scenario};
use toml::{Table, Value};

use no_effect::NoEffect;

/// What a name in a scenario or a plan refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum NameKind {
    /// A check in `checks` or `expect`.
    Check,
    /// A planted bug.
    Bug,
    /// A key of `params`. Dots separate the keys of nested tables: `raft.pre-vote`.
    Setting,
    /// The label in a fault `crash-at-point` or `hold`.
    Point,
}

/// The names that a system has given up. They apply in order, so a name can be replaced more than once.
///
/// ```
/// use stormglass_plan::scenario::Scenario;
/// use stormglass_subject::{Migrations, NameKind};
///
/// let migrations = Migrations::new()
///     .replaced(NameKind::Bug, "forgetful", "no-sync")
///     .removed(NameKind::Setting, "batch", "the log chooses the size of batches");
///
/// let mut scenario = Scenario { bug: Some("forgetful".to_owned()), ..Scenario::named("store/old") };
/// let warnings = migrations.apply_to_scenario(&mut scenario);
/// assert_eq!(scenario.bug.as_deref(), Some("no-sync"));
/// assert_eq!(warnings, ["the bug `forgetful` was replaced by `no-sync`, which this run uses"]);
/// ```
#[derive(Clone, Debug, Default)]
pub struct Migrations {
    steps: Vec<Migration>,
    no_effect: Vec<NoEffect>,
}

impl Migrations {
    /// No names were given up.
    #[must_use]
    pub fn new() -> Migrations {
        Migrations::default()
    }

    /// Declares that files which use the name `old` get `new` instead.
    #[must_use]
    pub fn replaced(mut self, kind: NameKind, old: &'static str, new: &'static str) -> Migrations {
        self.steps.push(Migration { kind, old, change: Change::Replaced(new) });
        self
    }

    /// Declares that `old` has no successor. `reason` continues the sentence "it was removed, because …".
    ///
    /// What a file expects is never relaxed: one that expects a violation of only a removed check fails. One that enables only removed
    /// checks gets all checks.
    #[must_use]
    pub fn removed(mut self, kind: NameKind, old: &'static str, reason: &'static str) -> Migrations {
        self.steps.push(Migration { kind, old, change: Change::Removed(reason) });
        self
    }

    /// Declares that the system accepts a name which changes no run. Files that use it stay as they are, and get a warning. `reason`
    /// continues the sentence "it has no effect, because …".
    #[must_use]
    pub fn without_effect(mut self, kind: NameKind, name: &str, reason: &str) -> Migrations {
        self.no_effect.push(NoEffect::new(kind, name, format!(", because {reason}"), None));
        self
    }

    /// Declares that `setting` has an effect only if `has_effect` accepts the value of the setting `other`. That value is `None` if the
    /// file does not set it, so seeds must not draw it.
    #[must_use]
    pub fn depends_on(
        mut self,
        setting: &str,
        other: &str,
        has_effect: fn(Option<&Value>) -> bool,
    ) -> Migrations {
        let (reason, condition) = (format!(" with this value of `{other}`"), (other.to_owned(), has_effect));
        self.no_effect.push(NoEffect::new(NameKind::Setting, setting, reason, Some(condition)));
        self
    }

    /// Whether the setting with this path never has an effect.
    #[must_use]
    pub fn is_without_effect(&self, setting: &str) -> bool {
        self.no_effect.iter().any(|name| name.is_setting(setting))
    }

    /// Whether a check of this name was removed. Files may still name it.
    #[must_use]
    pub fn is_removed_check(&self, name: &str) -> bool {
        self.steps
            .iter()
            .any(|step| step.kind == NameKind::Check && step.old == name && step.successor().is_none())
    }

    /// Updates a scenario, and returns a warning for each name in it that is a former one or has no effect.
    #[must_use = "the user must see what was changed"]
    pub fn apply_to_scenario(&self, scenario: &mut Scenario) -> Vec<String> {
        let Scenario { bug, params, checks, expect, faults, .. } = scenario;
        let points = faults.iter_mut().filter_map(|fault| point(&mut fault.inject)).collect();
        self.apply(Names { bug, params, checks, expect: Some(expect), points })
    }

    /// Updates a plan, and returns a warning for each name in it that is a former one or has no effect.
    #[must_use = "the user must see what was changed"]
    pub fn apply_to_plan(&self, plan: &mut Plan) -> Vec<String> {
        let Plan { bug, params, checks, expect, faults, .. } = plan;
        let points = faults.iter_mut().filter_map(|fault| point(&mut fault.inject)).collect();
        self.apply(Names { bug, params, checks, expect: expect.as_mut(), points })
    }

    fn apply(&self, mut names: Names<'_>) -> Vec<String> {
        let mut warnings: Vec<String> = self.steps.iter().filter_map(|step| step.apply(&mut names)).collect();
        warnings.extend(self.no_effect.iter().filter_map(|name| name.warning(&names)));
        if let Some(checks) = names.checks
            && !checks.is_empty()
            && checks.iter().all(|check| self.is_removed_check(check))
        {
            *names.checks = None;
            warnings.push("`checks` names only removed checks, so this run uses all checks".to_owned());
        }
        warnings
    }
}

/// The parts of a scenario or a plan that contain names of its system.
struct Names<'f> {
    bug: &'f mut Option<String>,
    params: &'f mut Table,
    checks: &'f mut Option<Vec<String>>,
    expect: Option<&'f mut Expect>,
    points: Vec<&'f mut String>,
}

#[derive(Clone, Copy, Debug)]
struct Migration {
    kind: NameKind,
    old: &'static str,
    change: Change,
}

#[derive(Clone, Copy, Debug)]
enum Change {
    /// The new name.
    Replaced(&'static str),
    /// The reason.
    Removed(&'static str),
}

impl Migration {
    fn successor(&self) -> Option<&'static str> {
        match self.change {
            Change::Replaced(new) => Some(new),
            Change::Removed(_) => None,
        }
    }

    /// Returns the warning, if the file uses the former name.
    fn apply(&self, names: &mut Names<'_>) -> Option<String> {
        match self.kind {
            NameKind::Check => {
                let expected = match &mut names.expect {
                    Some(Expect::ViolatedBy(checks)) => &mut checks[..],
                    _ => &mut [],
                };
                let used = self.rename(names.checks.iter_mut().flatten().chain(expected));
                used.then(|| self.warning("check", "no run can violate it"))
            }
            NameKind::Bug => {
                names.bug.take_if(|bug| bug == self.old)?;
                *names.bug = self.successor().map(str::to_owned);
                Some(self.warning("bug", "this run has no planted bug"))
            }
            NameKind::Setting => {
                let value = take(names.params, self.old)?;
                Some(match self.successor() {
                    Some(new) if !insert(names.params, new, value) => {
                        format!(
                            "the setting `{}` is ignored, because its successor `{new}` is set too",
                            self.old
                        )
                    }
                    _ => self.warning("setting", "its value is ignored"),
                })
            }
            NameKind::Point => {
                let used = self.rename(names.points.iter_mut().map(|point| &mut **point));
                used.then(|| self.warning("point", "no node crashes there"))
            }
        }
    }

    /// Replaces the former name if it has a successor. Returns whether it is among `names`.
    fn rename<'n>(&self, names: impl Iterator<Item = &'n mut String>) -> bool {
        let mut used = false;
        for name in names.filter(|name| *name == self.old) {
            self.successor().unwrap_or(self.old).clone_into(name);
            used = true;
        }
        used
    }

    fn warning(&self, noun: &str, if_removed: &str) -> String {
        let old = self.old;
        match self.change {
            Change::Replaced(new) => {
                format!("the {noun} `{old}` was replaced by `{new}`, which this run uses")
            }
            Change::Removed(reason) => {
                format!("the {noun} `{old}` was removed, because {reason}; {if_removed}")
            }
        }
    }
}

fn point(fault: &mut Fault) -> Option<&mut String> {
    match fault {
        Fault::CrashAtPoint(crash) => crash.point.as_mut(),
        Fault::Hold(Hold { until: Release::Point(point), .. }) => Some(point),
        _ => None,
    }
}

/// Removes the value at a dotted path, and the tables that contained nothing else.
fn take(table: &mut Table, path: &str) -> Option<Value> {
    let Some((key, rest)) = path.split_once('.') else { return table.remove(path) };
    let inner = table.get_mut(key)?.as_table_mut()?;
    let value = take(inner, rest)?;
    if inner.is_empty() {
        table.remove(key);
    }
    Some(value)
}

/// Inserts a value at a dotted path. Returns `false` if another value is in its place.
fn insert(table: &mut Table, path: &str, value: Value) -> bool {
    match path.split_once('.') {
        Some((key, rest)) => {
            let inner = table.entry(key).or_insert_with(|| Table::new().into());
            inner.as_table_mut().is_some_and(|inner| insert(inner, rest, value))
        }
        None => !table.contains_key(path) && table.insert(path.to_owned(), value).is_none(),
    }
}
