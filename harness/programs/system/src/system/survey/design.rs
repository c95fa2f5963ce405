//! Runs a stack without faults, and derives its experiments from what it has done.

use stormglass_core::finding::Note;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Verdict;
use stormglass_explore::Report;
use stormglass_explore::resilience::{Resilience, ServiceFault};
use stormglass_files::programs::rehearsed::Rehearsed;
use stormglass_files::programs::{Settings, Stack};
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::{Network, Plan};

use super::Notes;
use super::observed::Observed;
use super::plans::{Driver, Setting};
use super::{cells, map, tries};
use crate::system::clients::users::check;

/// Containers on one machine are this far apart.
const LATENCY: Duration = Duration::from_micros(100);
/// A local SSD takes this long. PostgreSQL syncs a thousand files after a crash, so its recovery depends on that.
const SYNC: Duration = Duration::from_micros(300);
const SECOND: Duration = Duration::from_secs(1);
/// The calm run of test commands starts them for this long.
const COMMANDS: Duration = Duration::from_secs(6);

type Run<'r> = &'r dyn Fn(&Plan, Time) -> (Report, Option<Observed>);

pub(super) struct Design {
    pub(super) calm: Plan,
    pub(super) overview: Resilience,
    pub(super) settings: Vec<Setting>,
    /// The experiments that have run already, by their indexes.
    pub(super) calm_runs: Vec<(usize, Report, Option<Observed>)>,
}

impl Design {
    pub(super) fn new(mut calm: Plan, notes: Notes, run: Run<'_>) -> Option<Design> {
        let settings = Settings::read(&calm.params).ok()?;
        let (stack, rehearsed) = settings.stack.as_ref().zip(settings.set_up.stack.as_ref())?;
        if calm.topology.is_none() && !settings.set_up.has_own_network {
            (calm.network, calm.disk.sync) = (Network::default(), Latency::Constant(SYNC));
            calm.network.link.latency = Latency::Constant(LATENCY);
        }
        let (guesses, gaps) = (notes.guesses, notes.untested.iter().map(Note::sentence).collect());
        let overview = Resilience {
            guesses,
            gaps,
            outage: stack.outage,
            interval: rehearsed.interval,
            ..Resilience::default()
        };
        let mut design = Design { calm, overview, settings: Vec::new(), calm_runs: Vec::new() };
        let rushes = if rehearsed.has_users() { design.add_users(stack, rehearsed, run) } else { Vec::new() };
        if let Some(suite) = &rehearsed.suite {
            design.add_suite(stack, suite.repeats, run);
        }
        if !settings.set_up.commands.is_empty() {
            let (warm_up, title) = (design.calm.timeline.warm_up, "the test commands run without a fault");
            if let Some(calm) =
                design.add_calm(Setting::calm(title, Driver::Commands, warm_up + COMMANDS), run)
            {
                design.add_tries(tries::all(&calm, Driver::Commands, &(warm_up..warm_up + COMMANDS)), stack);
            }
        }
        design.add_tries(rushes, stack);
        let runs = Vec::from_iter(design.calm_runs.iter().filter_map(|(.., observed)| observed.as_ref()));
        let Observed { member, services, .. } = runs.first()?;
        let service = |&group: &usize| {
            (member.settings.groups[group].name.to_owned(), member.layout.nodes_of(group).len())
        };
        design.overview.services = services.iter().map(service).collect();
        design.overview.edges = map::edges(&runs, design.calm.timeline.warm_up);
        if let Some(calm) = runs.first().filter(|_| !rehearsed.requests.is_empty()) {
            let edges = map::edges(&[calm], design.calm.timeline.warm_up);
            let is_database = |name: &String| rehearsed.databases.iter().any(|it| it.service == *name);
            let is_used = |name: &String| {
                edges
                    .iter()
                    .any(|it| it.to == *name && it.from != *name || it.from == *name && it.to != *name)
            };
            let idle = design
                .overview
                .services
                .iter()
                .map(|(name, _)| name)
                .filter(|name| is_database(name) && !is_used(name));
            design.overview.gaps.extend(idle.map(|name| {
                format!("no request of the users has reached `{name}`, so its cells cannot show what they would see; add one under `requests`")
            }));
        }
        design.overview.planned = design.settings.len();
        design.overview.until_last_cell = design.overview.until_last_cell.max(1);
        Some(design)
    }

    /// Returns what it has seen, if it passes. Otherwise each further experiment would show the same failure.
    fn add_calm(&mut self, setting: Setting, run: Run<'_>) -> Option<Observed> {
        let (report, observed) = run(&setting.plan(&self.calm), setting.shared(&self.calm));
        // Faults can still show something about the requests that work.
        let is_partial = |it: &Observed| {
            let mut failed = report.verdicts.iter().filter(|it| !it.is_ok()).map(Verdict::check);
            let has_worked = it.visits.len() > 0 && it.visits.first_failure().is_none();
            failed.all(|name| name == check::WORKS && has_worked)
        };
        let passed = observed.clone().filter(|it| report.verdict.is_ok() || is_partial(it));
        if passed.is_none() {
            self.overview
                .gaps
                .push(format!("no fault was tried, because the stack fails when {}", setting.title));
        }
        self.calm_runs.push((self.settings.len(), report, observed));
        self.settings.push(setting);
        passed
    }

    /// Returns the rushes, which cost most and so come last.
    fn add_users(&mut self, stack: &Stack, rehearsed: &Rehearsed, run: Run<'_>) -> Vec<Setting> {
        let (driver, round) = (
            Driver::Users(rehearsed.interval),
            (rehearsed.interval * rehearsed.requests.len() as u64).max(SECOND),
        );
        let start = self.calm.timeline.warm_up + round + SECOND / 2;
        let window = start..start + round * 2;
        // A stack that wears out by itself does so here, and no fault gets the blame.
        let until = window.end + stack.outage + rehearsed.patience / 2;
        let Some(calm) =
            self.add_calm(Setting::calm("users send requests without a fault", driver, until), run)
        else {
            return Vec::new();
        };
        self.settings.extend(cells::all(&calm, driver, &window, stack.outage));
        self.overview.until_last_cell = self.settings.len();
        self.add_tries(tries::all(&calm, driver, &window), stack);
        tries::rushes(&calm, rehearsed.interval, &window)
    }

    fn add_suite(&mut self, stack: &Stack, repeats: bool, run: Run<'_>) {
        let warm_up = self.calm.timeline.warm_up;
        let Some(calm) =
            self.add_calm(Setting::calm("the suite runs without a fault", Driver::Suite, warm_up), run)
        else {
            return;
        };
        let ended = calm.state.suite.passes.first().and_then(|pass| pass.ended).unwrap_or(warm_up);
        // Each service goes away once. A suite that cannot run twice then has its only pass.
        let (driver, at) = if repeats {
            (Driver::Suite, warm_up + ended.since(warm_up) / 2)
        } else {
            (Driver::Idle, warm_up + SECOND)
        };
        for &group in &calm.services {
            let host = calm.member.layout.nodes_of(group)[0].into();
            for fault in [ServiceFault::Killed, ServiceFault::PowerLoss] {
                let title = format!("`{}` is {}", calm.member.name_of(host), fault.words());
                let mut setting = Setting::new(title, driver, at, SECOND * 2, cells::inject(fault, &[host]));
                setting.recover.tests_again = true;
                self.settings.push(setting);
            }
        }
        self.add_tries(tries::all(&calm, Driver::Suite, &(warm_up..ended)), stack);
    }

    /// The best ones run in the order of their times, so that they share their copies.
    fn add_tries(&mut self, mut tries: Vec<Setting>, stack: &Stack) {
        self.overview.left_out += tries.len().saturating_sub(stack.tries.into());
        tries.truncate((stack.tries as usize).min(9_000_usize.saturating_sub(self.settings.len())));
        tries.sort_by_key(|setting| setting.fault.as_ref().map(|fault| fault.at));
        self.settings.extend(tries);
    }
}
