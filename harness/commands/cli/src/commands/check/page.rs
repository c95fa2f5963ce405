//! The result of a check as text and as JSON.

use std::fmt::Write;

use serde_json::{Value, json};
use stormglass_core::verdict::Verdict;
use stormglass_formats::printable;

use super::result::CheckResult;

/// The result as text, without a newline at the end.
pub(super) fn text(result: &CheckResult) -> String {
    let mut page = String::new();
    match &result.judged.verdict {
        Verdict::Ok => page.push_str("ok        the history is valid\n"),
        Verdict::Unknown(undecided) => {
            line(&mut page, &format!("UNDECIDED {}", undecided.check));
            line(&mut page, &format!("          {}", undecided.reason));
        }
        Verdict::Violated(violation) => {
            let subject = violation.subject.as_ref().map(|subject| format!(" · {subject}"));
            line(&mut page, &format!("VIOLATED  {}{}", violation.check, subject.unwrap_or_default()));
            line(&mut page, &format!("          {}", violation.summary));
            if !violation.evidence.is_empty() {
                page.push('\n');
            }
            for evidence in &violation.evidence {
                line(&mut page, &format!("   {evidence}"));
            }
            page.push('\n');
        }
    }
    for (name, value) in &result.judged.facts {
        line(&mut page, &format!("{name:<9} {value}"));
    }
    for assumed in &result.judged.assumed {
        line(&mut page, &format!("assumed   {assumed}"));
    }
    let CheckResult { ok, fail, info, of_nemesis, other_lines, .. } = result;
    let all = ok + fail + info;
    write!(page, "{all} operations: {ok} ok, {fail} failed, {info} of unknown outcome").expect(INFALLIBLE);
    if *of_nemesis > 0 {
        write!(page, "; {of_nemesis} events of the nemesis ignored").expect(INFALLIBLE);
    }
    if *other_lines > 0 {
        write!(page, "; {other_lines} lines without an event ignored").expect(INFALLIBLE);
    }
    page
}

/// Adds one line. Control characters from the file are escaped.
fn line(page: &mut String, text: &str) {
    page.push_str(&printable(text.trim_end()));
    page.push('\n');
}

/// The result as one JSON object.
///
/// `verdict` is `ok`, `unknown` or `violated`. Depending on the verdict there are `check`, `reason`, `summary`, `subject`, `at`,
/// `evidence` and `operations`. Times are nanoseconds. `assumed` lists how unclear parts of the file were read.
pub(super) fn json(result: &CheckResult) -> String {
    let mut object = match &result.judged.verdict {
        Verdict::Ok => json!({ "verdict": "ok" }),
        Verdict::Unknown(undecided) => {
            json!({ "verdict": "unknown", "check": undecided.check, "reason": undecided.reason })
        }
        Verdict::Violated(violation) => json!({
            "verdict": "violated",
            "check": violation.check,
            "summary": violation.summary,
            "subject": violation.subject,
            "at": violation.at.map(stormglass_core::time::Time::as_nanos),
            "evidence": violation.evidence,
            "operations": result.judged.operations.iter().map(|one| json!({
                "process": one.process,
                "operation": one.words,
                "invoked": one.invoked,
                "completed": one.completed,
            })).collect::<Vec<_>>(),
        }),
    };
    let facts = result.judged.facts.iter().map(|(name, value)| (name.clone(), Value::from(value.as_str())));
    object["facts"] = facts.collect::<serde_json::Map<_, _>>().into();
    object["assumed"] = result.judged.assumed.clone().into();
    object["counts"] = json!({
        "ok": result.ok,
        "fail": result.fail,
        "info": result.info,
        "skipped": result.of_nemesis + result.other_lines,
    });
    object.to_string()
}

const INFALLIBLE: &str = "writing to a string cannot fail";
