//! Judges the passes that have met the faults. Only a pass that was held until the recovery can show a wrong result.

use stormglass_core::finding::Sign;
use stormglass_core::time::Time;
use stormglass_explore::resilience::TestResult;

use super::super::causes::{between_ends, failed_for_suite};
use super::super::findings::{FailedPass, Findings, check};
use super::super::visits::Step;
use super::errors::{Explanation, explain, place_of_hold, places_of_abort, unusual_error};
use super::naming::{assertion, culprit, note_tests};
use super::traffic::is_as_rehearsed;
use crate::system::host::calls::{Call, Ending};
use crate::system::host::stack_state::StackState;
use crate::system::host::suite::Pass;
use crate::system::workloads::stack::{Hold, Recover};

const SUCCEEDED: &str = "all requests have succeeded";

pub(in super::super) fn judge_first_passes(
    state: &StackState,
    settings: &Recover,
    step: &Step<'_>,
    findings: &mut Findings,
) {
    for (index, pass) in state.suite.passes.iter().enumerate() {
        if pass.has_passed() || pass.has_passed_enough() {
            note_tests(pass, TestResult::Passed, step, findings);
            findings.judged(check::RESULTS, 1);
            if settings.is_patient && state.suite.hold_of(pass).is_some() {
                findings.note(Sign::LateResult.note("suite", "the suite passes if it waits longer"));
            }
        } else if index == 0 || !is_as_rehearsed(pass, state, step) {
            findings.leads.aborts.extend(places_of_abort(pass, state, step));
            if pass.exit.is_some() {
                let result = judge_failure((pass, index == 0), state, settings, step, findings);
                note_tests(pass, result, step, findings);
                findings.judged(check::RESULTS, usize::from(result != TestResult::Suspect));
            }
        }
    }
}

fn judge_failure(
    (pass, is_first): (&Pass, bool),
    state: &StackState,
    settings: &Recover,
    step: &Step<'_>,
    findings: &mut Findings,
) -> TestResult {
    let test = culprit(pass, step);
    if settings.is_calm {
        let summary = format!("{test} fails without any fault, although it has passed in another run");
        findings.violated(check::RESULTS, "the suite is flaky".to_owned(), summary, pass.complaints());
        return TestResult::Failed;
    }
    let explanation = explain(pass, state, step);
    if is_first {
        findings.first_pass = Some(match explanation {
            Some(Explanation::Error(call)) => FailedPass::Explained { began: call.began },
            Some(Explanation::MissedName) => FailedPass::Explained { began: Time::MAX },
            Some(Explanation::Unread(_) | Explanation::LoggedOut(_)) | None => FailedPass::Unexplained,
        });
    }
    match explanation {
        Some(Explanation::Error(_) | Explanation::MissedName) => return TestResult::HonestError,
        Some(Explanation::LoggedOut(call)) => findings.undecided(check::RESULTS, format!(
            "the suite loses its session{}; `{}` gets {}, so store sessions durably, or accept that users must log in again",
            settings.cause(), call.class(), call.error().unwrap_or_default()
        )),
        Some(Explanation::Unread(call)) => findings.undecided(check::RESULTS, format!(
            "{test} fails after the recovery, and the answer from port {} cannot be read; it may only report a broken connection, so let the test retry errors, or print their status",
            call.port
        )),
        None if let Some(held) = state.suite.hold_of(pass) => {
            let cause = cause_of((pass, held.end), state, settings, step);
            let has_errors = unusual_error(pass, state, step).is_some();
            let although = if has_errors { "the stack has had time to recover" } else { SUCCEEDED };
            let summary = format!("{test} fails{cause}, although {although}");
            findings.violated(check::RESULTS, rule(pass, &cause), summary, pass.complaints());
            return TestResult::Failed;
        }
        // A control whose hold has not begun must not confirm the failure by repeating it.
        None if state.suite.held.is_none() && !settings.is_patient => {
            let hold = place_of_hold(pass, state, step);
            let cause = cause_of((pass, hold.map_or(pass.began, Hold::at)), state, settings, step);
            let when = if settings.is_storm { " during a storm" } else { &cause };
            let summary = format!("{test} fails{when}, although {SUCCEEDED}");
            match hold {
                // The last call may be that of another test. A cell still has its hold at the fault.
                Some(Hold::BeforeLastCall(_)) if !settings.is_storm && pass.span_of_failure().is_none() => {}
                Some(hold) => findings.suspect(rule(pass, &cause), summary, pass.complaints(), hold),
                None if settings.is_storm => {
                    let text = format!("{summary}; it has not got past its first call, so no write is lost");
                    findings.note(Sign::LateResult.note("suite", text));
                }
                None => {}
            }
        }
        None => {}
    }
    TestResult::Suspect
}

fn rule(pass: &Pass, cause: &str) -> String {
    format!("the suite gets a wrong result ({}){cause}", assertion(pass))
}

/// Any fault of a service that makes one of its calls fail shows the same bug. A fault at one call has named it already, and a storm has too many.
fn cause_of(
    (pass, released): (&Pass, Time),
    state: &StackState,
    settings: &Recover,
    step: &Step<'_>,
) -> String {
    let mut calls = state.wiretap.calls_since(pass.began);
    calls.retain(|it| it.began < released);
    let is_victim = |host| settings.hit == format!("of `{}`", step.member.service_of(host));
    let is_hit =
        |call: &&Call| is_victim(call.callee) || is_victim(call.caller) && call.ending != Ending::Answered;
    match failed_for_suite(&calls, step.member).filter(is_hit) {
        Some(call) => format!(" after a fault {}", between_ends(call, step.member)),
        None => settings.cause(),
    }
}
