//! What a scenario claims, and what its runs have shown about each claim. [`Claims::outcome`] makes the verdict of a sweep from this list.
//!
//! A claim begins as not judged, and only evidence changes that. So an option that silences a check shows in the list by itself.

mod checks;
mod claim;
mod faults;
mod objectives;
mod table;

use serde::Serialize;
use stormglass_core::evidence::{EACH_CLIENT, Finding, Topic};
use stormglass_explore::evidence::{FAILOVER, REQUESTS};
use stormglass_plan::scenario::{Expect, Scenario};

use crate::coverage::Checked;
use crate::reach::Reached;
use crate::result::{Outcome, Tally};
use claim::Weight;
pub use claim::{Claim, Status};
pub(crate) use faults::{never_happened, without_outages};

/// The claims of a sweep, in the order of their topics.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(transparent)]
pub struct Claims(Vec<Claim>);

impl Claims {
    pub(crate) fn of(scenario: &Scenario, tally: &Tally) -> Claims {
        let (mut claims, checked) = (Claims::default(), tally.checked());
        let evidence = || tally.totals.evidence.iter();
        // A calculation has no evidence, and neither have the stored results of earlier releases.
        let has_evidence = evidence().any(|(it, _)| (it.topic, &it.claim[..]) == (Topic::Run, REQUESTS));
        if has_evidence {
            objectives::list(&mut claims, scenario);
        }
        for (it, counts) in evidence() {
            claims.entry(it.topic, &it.claim).add(it, counts);
        }
        let unserved =
            evidence().find(|(it, _)| (&it.claim[..], it.finding) == (EACH_CLIENT, Finding::Lacking));
        claims.add_unserved(unserved.map_or(0, |(_, counts)| counts.runs));
        claims.add_checked(&checked, Some(scenario));
        objectives::add_figures(&mut claims, scenario, tally);
        faults::add_effects(&mut claims, scenario, tally);
        faults::add_blocks(&mut claims, scenario, tally);
        faults::add_failover(&mut claims, scenario, &checked);
        checks::add_exemptions(&mut claims, scenario, tally, &checked);
        claims.add_reach(scenario, &Reached::of(scenario, tally));
        // The history does not record the requests of a script.
        if faults::has_script(scenario) {
            claims.0.retain(|it| (it.topic, &it.name[..]) != (Topic::Run, REQUESTS) || !it.is_unjudged());
        }
        claims.add_runs(tally);
        claims.0.sort_by_key(|claim| claim.topic);
        claims
    }

    /// The claims that the counts of checks alone decide.
    pub(crate) fn of_checked(checked: &Checked, scenario: Option<&Scenario>) -> Claims {
        let mut claims = Claims::default();
        claims.add_checked(checked, scenario);
        claims
    }

    /// The verdict, compared with what the scenario expects.
    #[must_use]
    pub fn outcome(&self, expect: &Expect, tally: &Tally) -> Outcome {
        match (expect, self.iter().map(Claim::status).max()) {
            (Expect::Ok, Some(Status::Violated)) => Outcome::Violated,
            (Expect::Ok, Some(Status::Undecided)) => Outcome::Unknown,
            (Expect::Ok, _) => Outcome::Ok,
            _ if tally.found.is_some() => Outcome::Found,
            _ if tally.skipped > 0 => Outcome::Unknown,
            _ => Outcome::NotFound,
        }
    }

    /// All claims.
    pub fn iter(&self) -> impl Iterator<Item = &Claim> {
        self.0.iter()
    }

    /// Why the sweep is undecided even if all its runs are ok. A fault that did not happen comes first, because it explains the rest.
    #[must_use]
    pub fn missing(&self) -> Option<String> {
        self.unjudged(Weight::Required).min_by_key(|it| it.topic != Topic::Fault).map(Claim::sentence)
    }

    /// The claims that keep a pass from being fully checked.
    pub fn omissions(&self) -> impl Iterator<Item = &Claim> {
        self.unjudged(Weight::Expected)
    }

    /// A sentence for each claim that has tested less than it seems to, and for each omission.
    #[must_use]
    pub fn warnings(&self) -> Vec<String> {
        let untested = self
            .iter()
            .filter(|it| it.is_unjudged() && it.weight > Weight::Optional && it.topic != Topic::Check);
        untested.map(Claim::sentence).collect()
    }

    /// Whether more seeds could add evidence that the verdict needs.
    #[must_use]
    pub fn lacks_evidence(&self) -> bool {
        self.omissions().next().is_some() || self.missing().is_some()
    }

    /// What the last line of a report must say about a sweep that was idle.
    pub fn idleness(&self) -> impl Iterator<Item = &'static str> {
        [(Topic::Run, REQUESTS, NO_REQUEST), (Topic::Failover, FAILOVER, "no failover happened")]
            .into_iter()
            .filter_map(|(topic, name, words)| self.find(topic, name)?.is_unjudged().then_some(words))
    }

    /// Whether no run has sent a request.
    #[must_use]
    pub fn lacks_requests(&self) -> bool {
        self.find(Topic::Run, REQUESTS).is_some_and(Claim::is_unjudged)
    }

    fn unjudged(&self, weight: Weight) -> impl Iterator<Item = &Claim> {
        self.iter().filter(move |it| it.is_unjudged() && it.weight == weight)
    }

    fn find(&self, topic: Topic, name: &str) -> Option<&Claim> {
        self.iter().find(|it| it.topic == topic && it.name == name)
    }

    /// The claim with this name. A new one is not judged.
    fn entry(&mut self, topic: Topic, name: &str) -> &mut Claim {
        match self.0.iter().rposition(|it| it.topic == topic && it.name == name) {
            Some(index) => &mut self.0[index],
            None => self.push(topic, name),
        }
    }

    fn push(&mut self, topic: Topic, name: &str) -> &mut Claim {
        self.0.push(Claim::new(topic, name));
        self.0.last_mut().expect("it has just been added")
    }

    /// Adds a limit of the runs that belongs to no other claim.
    fn warn(&mut self, sentence: impl Into<String>) {
        self.push(Topic::Run, claim::WARNING).doubt(Weight::Notable, sentence);
    }

    fn add_checked(&mut self, checked: &Checked, scenario: Option<&Scenario>) {
        faults::add_written(self, checked, scenario.is_some_and(|it| it.nemesis.is_none()));
        checks::add(self, checked, scenario);
    }

    /// A few runs in which all clients came back must not hide that most runs ended with one that did not.
    fn add_unserved(&mut self, runs: u64) {
        let judged = self.find(Topic::Recovery, EACH_CLIENT).and_then(|it| it.judged.first());
        if let Some(served) = judged.map(|it| it.count).filter(|&served| served < runs) {
            let sentence = format!(
                "{runs} of {} runs ended before each client was served again, and too early to call that a failure; lengthen \
                 `phases.settle` or `phases.finish`",
                runs + served
            );
            self.entry(Topic::Recovery, EACH_CLIENT).doubt(Weight::Expected, sentence);
        }
    }

    fn add_reach(&mut self, scenario: &Scenario, reached: &Reached) {
        // A drill is not meant to reach the conditions of its system. Those of programs are written in the scenario.
        let is_claimed = scenario.nemesis.is_some() || scenario.params.contains_key("program");
        for (name, runs) in reached.counts().filter(|_| is_claimed) {
            self.push(Topic::Reach, &name)
                .judge(runs, "runs")
                .without_cases(Weight::Optional, "NEVER reached");
        }
        reached.warnings().into_iter().for_each(|warning| self.warn(warning));
    }

    /// Every failed run counts, also if it has left no evidence, as after an abort.
    fn add_runs(&mut self, tally: &Tally) {
        if self.find(Topic::Run, REQUESTS).is_some() {
            self.entry(Topic::Run, REQUESTS).without_cases(Weight::Optional, NO_REQUEST);
        }
        let failed = [
            (Status::Violated, tally.violated, tally.first_violation()),
            (Status::Undecided, tally.unknown + tally.skipped, tally.first_unknown.as_ref()),
        ];
        for (status, runs, first) in failed {
            if runs > 0 && self.iter().all(|it| it.status() != status) {
                let name = first.map_or("seeds that did not end", |report| report.verdict.check());
                self.push(Topic::Check, name).fail(status, runs, first.map(|report| report.seed.0));
            }
        }
    }
}

/// The words for a sweep without traffic.
const NO_REQUEST: &str = "no request was sent";
