//! The file of a kept failure: a saved plan, followed by the tables `kept`.
//!
//! The key `kept-format` comes before the plan's lists, and the list of forms comes last. So a file that is cut off anywhere is rejected.

use serde::{Deserialize, Serialize};
use stormglass_core::time::{Duration, Time};
use stormglass_files::plan_file::SavePlanError;
use stormglass_files::plan_file::{write_line, write_list};
use stormglass_files::{Diagnostics, Source};
use stormglass_plan::problem::Problem;

use super::evidence::{FormName, Measured, RUNS};
use super::form::{Form, REPETITIONS};

/// The format of the tables `kept`. The exact plan has a format of its own.
const FORMAT: i64 = 1;
/// The limits of a form, far beyond what `keep` writes.
const SLACK: Duration = Duration::from_secs(100 * 24 * 3600);
const CLIENTS: u32 = 100_000;

/// Where the scenario of a kept failure is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Origin {
    /// Its name or its path.
    pub scenario: String,
    /// The values that `--set` has changed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub set: Vec<String>,
    /// The name of its experiment, if it is one. Tests run that in the place of forms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub experiment: Option<String>,
}

/// What a file has beside its exact plan.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct KeptFile {
    /// The digest of the exact run, if it failed when the file was written.
    pub digest: Option<String>,
    /// Its scenario, if that is known.
    pub origin: Option<Origin>,
    pub(super) follows: Option<toml::Table>,
    /// Whether an entry of `[[known]]` in the scenario accepts this very failure.
    #[serde(default)]
    pub(super) is_known: bool,
    pub(super) points: Option<Form>,
    pub(super) storm: Option<Form>,
    pub(super) tests: Tests,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) struct Tests {
    /// How many runs of real programs share a boot. Default: all.
    pub(super) runs_per_boot: Option<std::num::NonZeroU32>,
    pub(super) forms: Vec<Measured>,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Document<K> {
    kept_format: Option<i64>,
    kept: Option<K>,
}

impl KeptFile {
    /// `None` if the file has only a plan.
    ///
    /// # Errors
    /// If it is damaged, or newer than this program.
    pub fn read(source: &Source) -> Result<Option<KeptFile>, Diagnostics> {
        if !source.text.contains("kept") {
            return Ok(None);
        }
        let Document::<serde::de::IgnoredAny> { kept_format, kept } = source.parse()?;
        let restore = "restore the file from version control";
        let problem = match (kept_format, kept) {
            (None, None) => return Ok(None),
            (Some(FORMAT), Some(_)) => {
                let file = source.parse::<Document<KeptFile>>()?.kept;
                let Some(problem) = file.as_ref().and_then(KeptFile::problem) else { return Ok(file) };
                problem
            }
            (Some(FORMAT), None) => {
                Problem::new("kept-format", "the file is cut off: it has no table `kept`").help(restore)
            }
            (None, Some(_)) => {
                Problem::new("kept", "the file is incomplete: `kept-format` is missing").help(restore)
            }
            (Some(other), _) => Problem::new(
                "kept-format",
                format!("this kept failure has format {other}, which this program cannot read"),
            )
            .expected(format!("format {FORMAT}"))
            .help(if other > FORMAT {
                "a newer Stormglass has written it, so upgrade this one"
            } else {
                restore
            }),
        };
        Err(source.diagnose(&problem).into())
    }

    /// Whether tests run more than its exact plan.
    #[must_use]
    pub fn has_forms(&self) -> bool {
        !self.tests.forms.is_empty() || self.experiment().is_some()
    }

    fn problem(&self) -> Option<Problem> {
        for (index, it) in self.tests.forms.iter().enumerate() {
            let at = |key: &str, what: &str| Problem::new(format!("kept.tests.forms[{index}].{key}"), what);
            if self.tests.forms[..index].iter().any(|earlier| earlier.form == it.form) {
                return Some(at("form", "this form is listed twice"));
            } else if matches!(it.form, FormName::Points | FormName::Storm) && self.form(it.form).is_none() {
                return Some(at("form", "the file has no table for this form"));
            } else if it.runs > RUNS {
                return Some(at("runs", "these are too many runs").expected(format!("at most {RUNS}")));
            } else if !(it.occurred.max(1)..=RUNS).contains(&it.measured) || it.failed > Some(it.occurred) {
                return Some(
                    at("measured", "these counts are impossible")
                        .expected(format!("failed ≤ occurred ≤ measured ≤ {RUNS}")),
                );
            }
        }
        let forms = [("points", &self.points), ("storm", &self.storm)];
        forms.into_iter().find_map(|(name, form)| Some(inside(name, problem_of(form.as_ref()?)?)))
    }

    pub(super) fn experiment(&self) -> Option<&str> {
        self.origin.as_ref()?.experiment.as_deref()
    }

    pub(super) const fn form(&self, name: FormName) -> Option<&Form> {
        match name {
            FormName::Nearby | FormName::Seeds => None,
            FormName::Points => self.points.as_ref(),
            FormName::Storm => self.storm.as_ref(),
        }
    }

    pub(super) fn set_form(&mut self, name: FormName, form: Form) {
        match name {
            FormName::Nearby | FormName::Seeds => {}
            FormName::Points => self.points = Some(form),
            FormName::Storm => self.storm = Some(form),
        }
    }

    /// The whole file, from the text of its exact plan.
    pub(super) fn text(&self, plan: &str) -> Result<String, SavePlanError> {
        let mut whole = plan.replacen("\nscenario = ", &format!("\nkept-format = {FORMAT}\nscenario = "), 1);
        let text = &mut whole;
        text.push_str(match self.experiment() {
            Some(_) => "\n# Tests run the plan above, and then its experiment in the present stack.\n[kept]\n",
            None => "\n# Tests run the plan above, and then the forms below, each time with another seed and other times.\n[kept]\n",
        });

        optional(text, "digest", self.digest.as_ref())?;
        optional(text, "origin", self.origin.as_ref())?;
        optional(text, "is-known", self.is_known.then_some(&true))?;
        if let Some(checksums) = &self.follows {
            text.push_str("# Tests take each setting from the scenario that no longer has this checksum. Remove the line to keep those above.\n");
            write_line(text, "follows", checksums)?;
        }
        let forms = [
            ("\n# The same failure at points and roles.\n[kept.points]\n", &self.points),
            ("\n# A narrow storm around it.\n[kept.storm]\n", &self.storm),
        ];
        for (head, form) in forms {
            if let Some(form) = form {
                text.push_str(head);
                write_form(text, form)?;
            }
        }
        text.push_str(
            "\n# How often tests run each form, and what its runs showed when it was kept.\n[kept.tests]\n",
        );
        optional(text, "runs-per-boot", self.tests.runs_per_boot.as_ref())?;
        match &self.tests.forms[..] {
            [] => text.push_str("forms = []\n"),
            forms => write_list(text, "forms", forms)?,
        }
        Ok(whole)
    }
}

/// A problem of the form with this name, with its path in the file.
pub(super) fn inside(form: &str, problem: Problem) -> Problem {
    Problem { path: format!("kept.{form}.{}", problem.path), ..problem }
}

/// What is wrong with a form, as far as its plans would not show it.
fn problem_of(form: &Form) -> Option<Problem> {
    if form.seeds_with.is_some() {
        let has_more = *form != Form { seeds_with: form.seeds_with.clone(), ..Form::default() };
        return has_more.then(|| Problem::new("seeds-with", "seeds of the scenario take no other key"));
    }
    let Some(timeline) = form.timeline else {
        return Some(Problem::new("timeline", "`timeline` is missing"));
    };
    let shortest = timeline.chaos.since(Time::ZERO) / REPETITIONS / 100;
    if let Some(index) = form.repeated.iter().position(|it| it.every <= shortest) {
        return Some(
            Problem::new(format!("repeated[{index}].every"), "this is too short")
                .expected(format!("more than {shortest}")),
        );
    }
    let limits = [
        ("slack", form.slack > SLACK, format!("at most {SLACK}")),
        ("clients", form.clients > Some(CLIENTS), format!("at most {CLIENTS}")),
        (
            "operations",
            form.workload.is_some() && !form.operations.is_empty(),
            "none beside a `workload`".to_owned(),
        ),
    ];
    limits
        .into_iter()
        .find(|it| it.1)
        .map(|(key, _, limit)| Problem::new(key, "this is too much").expected(limit))
}

fn write_form(text: &mut String, form: &Form) -> Result<(), SavePlanError> {
    let Form {
        seeds_with,
        slack,
        stretch,
        timeline,
        clients,
        network,
        disk,
        workload,
        names,
        order,
        repeated,
        faults,
        operations,
    } = form;
    optional(text, "seeds-with", seeds_with.as_ref())?;
    optional(text, "slack", Some(slack).filter(|it| !it.is_zero()))?;
    optional(text, "stretch", stretch.as_ref())?;
    optional(text, "timeline", timeline.as_ref())?;
    optional(text, "clients", clients.as_ref())?;
    optional(text, "network", network.as_ref())?;
    optional(text, "disk", disk.as_ref())?;
    optional(text, "workload", workload.as_ref())?;
    optional(text, "names", Some(names).filter(|it| !it.is_empty()))?;
    optional(text, "order", Some(order).filter(|it| !it.is_empty()))?;
    write_list(text, "repeated", repeated)?;
    write_list(text, "faults", faults)?;
    write_list(text, "operations", operations)
}

fn optional(text: &mut String, name: &str, value: Option<&impl Serialize>) -> Result<(), SavePlanError> {
    value.map_or(Ok(()), |value| write_line(text, name, value))
}
