//! One claim with its evidence.

use serde::{Serialize, Serializer};
use serde_json::json;
use stormglass_core::evidence::{Evidence, Finding, Topic};
use stormglass_core::finding::{Class, UNTESTED};

use crate::findings::Finding as Listed;
use crate::totals::Findings;

/// Something that a scenario claims.
#[derive(Clone, Debug)]
pub struct Claim {
    /// What it is about.
    pub topic: Topic,
    /// Its key in the scenario, the name of its check, or a few words.
    pub name: String,
    /// The bound of an objective, and the worst value that was measured.
    pub(super) bound: Option<String>,
    pub(super) worst: Option<String>,
    pub(super) judged: Vec<Cases>,
    pub(super) exempt: Vec<Cases>,
    /// What it means if it is not judged.
    pub(super) class: Class,
    /// If it stands for a note: the subject of that, and its first seed.
    pub(super) note: Option<(String, Option<u64>)>,
    /// Why it is not judged, whatever its counts are.
    doubt: Option<String>,
    pub(super) failure: Option<Failure>,
}

/// The result of a claim, from the best to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    /// It has judged cases, and none has failed.
    Held,
    /// It has no evidence, and the verdict does not need any.
    NotJudged,
    /// A run could not decide it, or the verdict needs evidence that no run has given.
    Undecided,
    /// A run has violated it.
    Violated,
}

#[derive(Clone, Debug, Serialize)]
pub(super) struct Cases {
    pub(super) count: u64,
    /// What they are, in the plural.
    cases: String,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Failure {
    status: Status,
    runs: u64,
    first_seed: Option<u64>,
}

impl Claim {
    pub(super) fn new(topic: Topic, name: &str) -> Claim {
        let (name, judged, exempt) = (name.to_owned(), Vec::new(), Vec::new());
        Claim {
            topic,
            name,
            bound: None,
            worst: None,
            judged,
            exempt,
            class: Class::Idle,
            note: None,
            doubt: None,
            failure: None,
        }
    }

    /// Its result.
    #[must_use]
    pub fn status(&self) -> Status {
        match self.failure {
            Some(failure) => failure.status,
            None if !self.is_unjudged() => Status::Held,
            None if self.class == Class::Undecided => Status::Undecided,
            None => Status::NotJudged,
        }
    }

    /// The name with its bound.
    #[must_use]
    pub fn title(&self) -> String {
        self.bound.as_ref().map_or_else(|| self.name.clone(), |bound| format!("{} {bound}", self.name))
    }

    /// The status, in capitals if it needs attention.
    #[must_use]
    pub fn word(&self) -> &'static str {
        match self.status() {
            Status::Held => "held",
            Status::Violated => "VIOLATED",
            Status::Undecided => "UNDECIDED",
            Status::NotJudged => self.class.word(),
        }
    }

    /// The keys `check` and `finding` of the entry of `known` that accepts it.
    pub(super) fn identity(&self) -> (&str, &str) {
        self.note.as_ref().map_or((UNTESTED, &self.name), |(subject, _)| (&self.name, subject))
    }

    /// `None` if runs have judged it, or if it is only idle.
    pub(super) fn finding(&self) -> Option<Listed> {
        let ((check, subject), first_seed) =
            (self.identity(), self.note.as_ref().and_then(|(_, seed)| *seed));
        let (check, subject) = match self.note.is_some() || self.class == Class::Undecided {
            true => (check, Some(subject.to_owned())),
            false => (&self.name[..], None),
        };
        (self.is_unjudged() && self.class != Class::Idle).then(|| Listed {
            finding: subject,
            first_seed,
            ..Listed::new(self.class, check, self.sentence())
        })
    }

    /// Its counts, or the reason why it has none.
    #[must_use]
    pub fn evidence(&self) -> String {
        let worst = self.worst.as_ref().map(|worst| format!("at worst {worst}"));
        let parts = match self.failure {
            Some(Failure { runs, first_seed, .. }) => {
                let first = first_seed.map(|seed| format!(", first at seed {seed}")).unwrap_or_default();
                [worst, Some(format!("in {}{first}", counted(runs, "runs"))), None]
            }
            None if self.is_unjudged() => {
                [worst.filter(|_| !self.judged.is_empty()), Some(self.reason()), None]
            }
            None => [worst, listed(&self.judged), listed(&self.exempt).map(|all| format!("exempt: {all}"))],
        };
        Vec::from_iter(parts.into_iter().flatten()).join("; ")
    }

    /// Why it is not judged, as a sentence that stands alone.
    #[must_use]
    pub fn sentence(&self) -> String {
        self.doubt.clone().unwrap_or_else(|| format!("nothing judged `{}`: {}", self.name, self.reason()))
    }

    fn reason(&self) -> String {
        let remedy = match self.topic {
            Topic::Data => "; use more `workload.kv.keys`, more reads or more seeds",
            Topic::Recovery if self.class == Class::Undecided => {
                "; lengthen `phases.finish`, or use more seeds"
            }
            _ => "",
        };
        let counts =
            || listed(&self.exempt).map_or_else(|| "no run had a case".to_owned(), |all| all + remedy);
        self.doubt.clone().unwrap_or_else(counts)
    }

    pub(super) const fn is_unjudged(&self) -> bool {
        self.failure.is_none() && (self.doubt.is_some() || self.judged.is_empty())
    }

    /// Adds the evidence of all runs.
    pub(super) fn add(
        &mut self,
        evidence: &Evidence,
        &Findings { runs, cases: total, first_seed: seed }: &Findings,
    ) {
        match evidence.finding {
            Finding::Judged => _ = self.judge(total, &evidence.cases),
            Finding::Exempt => _ = self.excuse(total, &evidence.cases),
            Finding::Lacking => self.excuse(total, &evidence.cases).class = Class::Undecided,
            Finding::Violated => self.fail(Status::Violated, runs, seed),
            Finding::Undecided => self.fail(Status::Undecided, runs, seed),
        }
    }

    pub(super) fn judge(&mut self, count: u64, cases: &str) -> &mut Claim {
        add_to(&mut self.judged, count, cases);
        self
    }

    pub(super) fn excuse(&mut self, count: u64, cases: &str) -> &mut Claim {
        add_to(&mut self.exempt, count, cases);
        self
    }

    /// It is not judged, for the reason in this sentence.
    pub(super) fn doubt(&mut self, class: Class, sentence: impl Into<String>) {
        (self.class, self.doubt) = (class, Some(sentence.into()));
    }

    /// The same if it has no judged case.
    pub(super) fn without_cases(&mut self, class: Class, sentence: impl Into<String>) {
        if self.judged.is_empty() {
            self.doubt(class, sentence);
        }
    }

    pub(super) fn fail(&mut self, status: Status, runs: u64, first_seed: Option<u64>) {
        if self.failure.is_none_or(|earlier| earlier.status < status) {
            self.failure = Some(Failure { status, runs, first_seed });
        }
    }
}

impl Serialize for Claim {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        json!({
            "topic": self.topic,
            "name": self.name,
            "status": self.status(),
            "bound": self.bound,
            "worst": self.worst,
            "judged": self.judged,
            "exempt": self.exempt,
            "reason": self.is_unjudged().then(|| self.reason()),
            "failed-runs": self.failure.map_or(0, |it| it.runs),
            "first-seed": self.failure.and_then(|it| it.first_seed),
        })
        .serialize(serializer)
    }
}

fn add_to(all: &mut Vec<Cases>, count: u64, cases: &str) {
    match all.iter_mut().find(|it| it.cases == cases) {
        Some(same) => same.count += count,
        None => all.extend((count > 0).then(|| Cases { count, cases: cases.to_owned() })),
    }
}

fn listed(all: &[Cases]) -> Option<String> {
    (!all.is_empty()).then(|| Vec::from_iter(all.iter().map(|it| counted(it.count, &it.cases))).join(", "))
}

/// A number with its cases. For one case, their first noun is in the singular.
pub(super) fn counted(count: u64, cases: &str) -> String {
    let endings = [("sses", "ss"), ("shes", "sh"), ("ies", "y"), ("s", "")];
    let singular = |word: &str| {
        endings.iter().find_map(|(plural, one)| {
            Some(cases.replacen(word, &[word.strip_suffix(plural)?, one].concat(), 1))
        })
    };
    let one = cases.split(' ').take(2).find_map(singular).filter(|_| count == 1);
    format!("{count} {}", one.as_deref().unwrap_or(cases))
}
