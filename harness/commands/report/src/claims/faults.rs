//! The claims that faults happen, have an effect, and cause a failover.

use stormglass_core::evidence::Topic;
use stormglass_core::figure::Unit;
use stormglass_core::finding::Class;
use stormglass_explore::evidence::FAILOVER;
use stormglass_explore::known_entry::Target;
use stormglass_plan::effect::Effect;
use stormglass_plan::kind::{Family, Kind};
use stormglass_plan::outages::Outages;
use stormglass_plan::scenario::Scenario;

use super::Claims;
use crate::coverage::{Checked, Counts};
use crate::figures::with_unit;
use crate::result::Tally;

/// Adds a claim for each written fault.
pub(super) fn add_written(claims: &mut Claims, checked: &Checked) {
    for (fault, &Counts { judged, excused }) in &checked.faults {
        // A crash has better evidence than its targets.
        let is_counted = claims.find(Topic::Fault, fault).is_some();
        let claim = claims.entry(Topic::Fault, fault).judge(if is_counted { 0 } else { judged }, "targets");
        match (judged, excused) {
            (0, 0) => claim
                .doubt(Class::Undecided, format!("{fault} never happened, because it never had a target")),

            (0, _) => claim.doubt(
                Class::Undecided,
                format!("{fault} never happened, because the `budget` spared all its nodes"),
            ),
            (_, 0) => {
                claim.without_cases(Class::Undecided, format!("the crash of {fault} never had an effect"));
            }
            _ => claims.remark(
                Class::Idle,
                "budget",
                format!(
                    "the `budget` spared {excused} of the {} nodes that {fault} selected",
                    judged + excused
                ),
            ),
        }
    }
}

/// Adds what the faults of each kind have done.
pub(super) fn add_effects(claims: &mut Claims, scenario: &Scenario, tally: &Tally) {
    let has_script = has_script(scenario);
    let spared: Vec<&str> = tally.always_spared().map(|(kind, _)| kind.name()).collect();
    if let Some(nemesis) = &scenario.nemesis {
        let tries = tally.searched().filter(|_| has_script).map_or(0, |it| it.one_fault.tries_run);
        let claim = claims
            .push(Topic::Fault, if has_script { "faults of the script" } else { "nemesis" })
            .judge(tally.faults, "faults")
            .judge(tries, "tries");
        let is_calm =
            nemesis.faults.as_ref().map_or_else(|| nemesis.profile.kinds().next().is_none(), Vec::is_empty);
        let is_spared = |kind: &Kind| spared.contains(&kind.name());
        match nemesis.faults.as_ref().is_some_and(|kinds| !kinds.is_empty() && kinds.iter().all(is_spared)) {
            true => claim
                .without_cases(Class::Undecided, "no fault happened, because the `budget` spared every node"),
            // More seeds would only find the same violation again.
            false if has_script || is_calm || tally.violated > 0 => {
                claim.without_cases(Class::Idle, "no fault happened");
            }
            false => claim.without_cases(
                Class::Undecided,
                "no fault happened; run more seeds, or lengthen `phases.chaos`",
            ),
        }
    } else if let Some(why) = never_happened(tally, "drill").filter(|_| !scenario.faults.is_empty()) {
        claims.push(Topic::Fault, "drill").doubt(Class::Undecided, why);
    }
    if !spared.is_empty() {
        claims.remark(
            Class::Idle,
            "budget",
            format!("the `budget` spared every node from {}", spared.join(", ")),
        );
    }
    // The storm of a Compose file is ours, although it names its kinds.
    let is_own = Target::of(&scenario.name, &scenario.system, &scenario.params) != Target::ComposeFile;
    // A shortened sweep is a sample, in which one kind can be unlucky.
    let is_telling =
        tally.runs >= scenario.seeds || tally.effects.values().all(|(_, effect)| effect.is_none());
    for (&kind, &(faults, effect)) in &tally.effects {
        let is_named =
            is_own && scenario.nemesis.iter().flat_map(|it| it.faults.iter().flatten()).any(|&it| it == kind);
        let mut doubt = |class, sentence| claims.push(Topic::Fault, kind.name()).doubt(class, sentence);
        // A script has its own note for each of its faults.
        if effect.is_none() && !has_script {
            let times = if faults == 1 { "once".to_owned() } else { format!("{faults} times") };
            let needs = kind.needs().map(|needs| format!(": {needs}")).unwrap_or_default();
            let class = if is_named && is_telling {
                Class::Undecided
            } else if is_named || scenario.nemesis.is_none() {
                Class::Advice
            } else {
                Class::Idle
            };
            doubt(class, format!("{kind} was injected {times} and never had an effect{needs}"));
        }
        if scenario.nemesis.is_none()
            && tally.operations > 0
            && kind.family() == Family::Region
            && effect.overlapped == 0
        {
            doubt(
                Class::Undecided,
                format!("no request met the {kind}, so the figures say nothing about it"),
            );
        }
    }
    if let Some(why) = without_outages(tally, scenario) {
        claims.push(Topic::Fault, "outages").doubt(Class::Undecided, why);
    }
}

/// A block of a script asks for faults, so it must get some.
pub(super) fn add_blocks(claims: &mut Claims, scenario: &Scenario, tally: &Tally) {
    if !tally.totals.has_block {
        return;
    }
    let is_off = || scenario.nemesis.as_ref().is_some_and(|nemesis| nemesis.tries == Some(0));
    let why = match tally.searched() {
        Some(counts) if counts.one_fault.tries == 0 => {
            "they have no point at which a kind of fault of the nemesis fits"
        }
        None if is_off() => "`nemesis.tries` is 0",
        _ => return,
    };
    let sentence = format!("no fault was tried in the blocks of the script, because {why}");
    claims.push(Topic::Fault, "blocks").doubt(Class::Undecided, sentence);
}

/// Without a leader, any new role counts as a failover. A storm should cause one if the roles can change.
pub(super) fn add_failover(claims: &mut Claims, scenario: &Scenario, checked: &Checked) {
    // Other roles of a system in Rust may be mere phases of its start.
    let has_roles =
        claims.find(Topic::Failover, FAILOVER).is_some() || scenario.params.contains_key("program");
    let class = if has_roles { Class::Undecided } else { Class::Idle };
    let claim = match (claims.find(Topic::Failover, FAILOVER), checked.role_changes) {
        (Some(_), _) => claims.entry(Topic::Failover, FAILOVER),
        (None, Some(changes)) => {
            claims.push(Topic::Failover, FAILOVER).judge(changes.judged, "changes of roles")
        }
        (None, None) => return,
    };
    match scenario.nemesis.is_some() && !has_script(scenario) && checked.role_changes.is_some() {
        true => claim.without_cases(class, "no role moved to another node, so no failover was tested; faults must outlast the timeouts of the system"),
        false => claim.without_cases(Class::Idle, "no role moved to another node"),
    }
}

/// The script of real programs is among their settings.
pub(super) fn has_script(scenario: &Scenario) -> bool {
    scenario.params.contains_key("program") && scenario.params.contains_key("script")
        || scenario.script.is_some()
}

/// The doubt about a scenario with random outages, if no run had one.
pub(crate) fn without_outages(tally: &Tally, scenario: &Scenario) -> Option<String> {
    let Outages { mtbf, .. } = scenario.outages?;
    let [mtbf, chaos] =
        [mtbf, scenario.phases.chaos].map(|span| with_unit(span.as_secs_f64(), Unit::Seconds));
    (tally.figures.0.get(Outages::DRAWN)?.max == 0.0).then(|| {
            format!(
                "[outages] drew no outage in any run, so the figures say nothing about outages: `mtbf` is {mtbf}, and the chaos phase \
                 lasts {chaos}; for rare outages, write one as a [[fault]] and give its rate to `model downtime`"
            )
        })
}

/// Names a crash that never came, or a fault of a disk or a process that did nothing while no other one destroyed anything. A cut of the
/// network has happened even if no message tried to cross it.
pub(crate) fn never_happened(tally: &Tally, of: &str) -> Option<String> {
    let effects = &tally.effects;
    let is_mild = |it: &Effect| it.dropped + it.downs + it.bytes + it.syncs + it.accesses == 0;
    let are_mild = effects.values().all(|(_, effect)| is_mild(effect));
    let (kind, _) = effects.iter().filter(|(_, (_, effect))| effect.is_none()).find(|(kind, _)| {
        matches!(kind, Kind::Crash | Kind::CrashAtPoint | Kind::CrashInRecovery)
            || are_mild && matches!(kind.family(), Family::Process | Family::Disk)
    })?;
    Some(format!("the {kind} of this {of} never had an effect"))
}
