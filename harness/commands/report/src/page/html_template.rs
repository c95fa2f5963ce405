//! Fills `page/page.html`.

use stormglass_core::verdict::{Undecided, Verdict};
use stormglass_explore::Report;
use stormglass_explore::blame::Blame;
use stormglass_explore::shrink::EndReason;

use super::html::{Html, ToHtml, each, html, when};
use super::outages::measured;
use super::{Page, STYLE};
use crate::availability::availability_page;
use crate::blame::needs;
use crate::coverage::Checked;
use crate::failure::doubts;
use crate::failure::{Failure, other_verdicts};
use crate::figures::{all_figures, figure_rows};
use crate::needs::{beyond_in, known_entries};
use crate::result::Tally;

/// The scripts in the order in which the page contains them. They share one scope.
const SCRIPTS: [(&str, &str); 21] = [
    ("format", include_str!("../../page/format.js")),
    ("data", include_str!("../../page/data.js")),
    ("view", include_str!("../../page/view.js")),
    ("lanes", include_str!("../../page/lanes.js")),
    ("backdrop", include_str!("../../page/backdrop.js")),
    ("traffic", include_str!("../../page/traffic.js")),
    ("operations", include_str!("../../page/operations.js")),
    ("diagram", include_str!("../../page/diagram.js")),
    ("overview", include_str!("../../page/overview.js")),
    ("charts", include_str!("../../page/charts.js")),
    ("panel", include_str!("../../page/panel.js")),
    ("filters", include_str!("../../page/filters.js")),
    ("list", include_str!("../../page/list.js")),
    ("logs", include_str!("../../page/logs.js")),
    ("excerpts", include_str!("../../page/excerpts.js")),
    ("incident-chart", include_str!("../../page/incident-chart.js")),
    ("incident", include_str!("../../page/incident.js")),
    ("timeline", include_str!("../../page/timeline.js")),
    ("keys", include_str!("../../page/keys.js")),
    ("address", include_str!("../../page/address.js")),
    ("main", include_str!("../../page/main.js")),
];

/// The whole page. `data` is JSON that is safe inside a script element.
pub(super) fn filled(page: &Page<'_>, data: String) -> Html {
    let (failure, report) = (&page.failure, &page.recording.report);
    let shown = failure.minimized.map_or(failure.report, |minimized| &minimized.report);
    let names = &shown.host_names;
    let shown = &Report { verdict: failure.shown_verdict(), ..shown.clone() };
    let (checked, violation) = (Checked::in_run(report), shown.verdict.violation());
    let lacks_alerts = failure.scenario.alerts.is_some() && !shown.alerts_checked;
    let (word, summary) = verdict(shown, &checked, lacks_alerts);
    let missing = Tally::of_faults(shown)
        .missing(failure.scenario)
        .map(|reason| format!("No check failed, but {reason}."));
    let summary = missing.as_deref().filter(|_| word == "OK").unwrap_or(summary);
    let doubt = doubts(failure.scenario, shown).into_iter().next().filter(|_| shown.verdict.is_ok());
    let (word, summary) = doubt.as_ref().map_or((word, summary), |it| ("UNDECIDED", &it.text));
    let is_partial = word != "UNDECIDED" && (lacks_alerts || missing.is_some());
    let badge = match shown.verdict.is_ok() && is_partial {
        _ if ["KNOWN", "BEYOND"].contains(&word) => html!(r#"<span class="badge partial">{}</span>"#, word),
        true => html!(r#"<span class="badge partial">OK, NOT FULLY CHECKED</span>"#),
        false => html!(r#"<span class="badge {}">{}</span>"#, word.to_lowercase(), word),
    };
    let subject = each(violation.and_then(|it| it.subject.as_ref()), |subject| html!(" · {}", subject));
    let (check, stats) = (shown.verdict.check(), &report.stats);
    let table = |title: &str, text: String| {
        html!("<details><summary>{}</summary><pre>{}</pre></details>", title, text)
    };
    html!(
        include_str!("../../page/page.html"),
        word = word,
        badge = badge,
        scenario = failure.scenario.name,
        about = failure.scenario.about,
        seed = failure.report.seed.0,
        one_of = when(failure.seeds > 1, html!(" <small>(one of {})</small>", failure.seeds)),
        check = when(!check.is_empty(), html!(r#"<span class="check">{}{}</span>"#, check, subject)),
        overview = each(failure.overview, |file| html!(r#"<a href="./{}">Overview</a>"#, file)),
        at = each(violation.and_then(|it| it.at), |at| html!(
            r##"<a href="#diagram" id="violation-at">{}</a> "##,
            at.to_string()
        )),
        summary = summary,
        evidence = evidence(failure, shown),
        facts =
            html!("{}{}", each(names.legend(), |it| html!("<dt>nodes</dt><dd>{}</dd>", it)), facts(failure)),
        counts = format!(
            "{} events, {} messages ({} lost), {} of {} operations ok",
            stats.events, stats.sent, stats.dropped, report.succeeded, report.invoked
        ),
        digest = report.digest.to_string(),
        timeline = timeline(shown),
        figures = figures(report, shown.verdict.is_ok()),
        needed = each(page.blame, needed),
        tables = html!(
            "{}{}",
            when(!checked.is_empty(), table("Checks", checked.table())),
            each(measured(report), |measured| table(
                "Availability",
                names.text(&availability_page(measured))
            ))
        ),
        data = Html(data),
        licence = include_str!("../../vendor/uplot/LICENSE"),
        charts_style = Html(include_str!("../../vendor/uplot/uPlot.min.css").to_owned()),
        style = Html(STYLE.to_owned()),
        charts = Html(include_str!("../../vendor/uplot/uPlot.iife.min.js").to_owned()),
        scripts = each(SCRIPTS, |(name, script)| Html(format!("// ---- {name}\n{script}\n"))),
    )
}

/// The verdict as a word, and as a sentence.
fn verdict<'r>(shown: &'r Report, checked: &Checked, lacks_alerts: bool) -> (&'static str, &'r str) {
    let passed = match &shown.verdict {
        Verdict::Unknown(Undecided { reason, .. }) => return ("UNDECIDED", reason),
        Verdict::Violated(violation) => return ("VIOLATED", &violation.summary),
        Verdict::Ok if beyond_in(shown).is_some() => {
            return ("BEYOND", "This seed fails only beyond the promise.");
        }
        Verdict::Ok if !checked.known_shown().is_empty() => {
            return ("KNOWN", "A known failure has occurred. No other check failed.");
        }
        Verdict::Ok if lacks_alerts => "Alerts were not checked. All other checks passed.",
        Verdict::Ok if shown.expected_loss.is_some() => {
            "Faults exceeded the budget, so the loss of data was expected."
        }
        Verdict::Ok if !checked.idle().is_empty() => "No check failed. Some judged nothing: see Checks.",
        Verdict::Ok if !(checked.all_excused().is_empty() && checked.not_injected().is_empty()) => {
            "No check failed, but one excused its cases, or a fault had no target."
        }
        Verdict::Ok => "All checks passed.",
    };
    ("OK", passed)
}

/// The evidence of the verdict, and the other checks that did not pass.
fn evidence(failure: &Failure<'_>, shown: &Report) -> Html {
    let lines = match &shown.verdict {
        Verdict::Violated(violation) => &violation.evidence[..],
        Verdict::Ok => shown.expected_loss.as_slice(),
        Verdict::Unknown(_) => &[],
    };
    html!(
        "{}{}",
        when(
            !lines.is_empty(),
            html!(r#"<pre class="evidence">{}</pre>"#, each(lines, |line| html!("{}\n", line)))
        ),
        each(other_verdicts(failure.report, shown), |other| html!(
            r#"<p class="evidence">also {}</p>"#,
            other
        ))
    )
}

/// The result of minimizing, similar seeds, and the commands.
fn facts(failure: &Failure<'_>) -> Html {
    let minimized = each(failure.minimized, |minimized| {
        let best = if minimized.ended == EndReason::Minimal { "" } else { " (best result so far)" };
        html!("<dt>minimized</dt><dd>{}{}</dd>", minimized.change.to_string(), best)
    });
    let (count, seeds) = failure.similar;
    let names: Vec<String> = seeds.iter().map(ToString::to_string).collect();
    let rest = if count > seeds.len() as u64 { ", …" } else { "" };
    let similar =
        when(count > 0, html!("<dt>similar</dt><dd>{} more: seeds {}{}</dd>", count, names.join(", "), rest));
    let copy = |line: &str| html!(r#"<button type="button" class="copy" data-copy="{}">copy</button>"#, line);
    let replay = html!(
        r#"<dt>replay</dt><dd><code id="replay">{}</code> {}</dd>"#,
        failure.replay,
        copy(failure.replay)
    );
    let keep = each(failure.keep, |keep| html!("<dt>keep</dt><dd><code>{}</code> {}</dd>", keep, copy(keep)));
    let known = each(Checked::in_run(failure.report).known_shown(), |name| {
        html!("<dt>listed as</dt><dd>{}</dd>", name)
    });
    let shown = failure.minimized.map_or(failure.report, |minimized| &minimized.report);
    let diagnosis = html!(
        "{}{}{}",
        each(beyond_in(shown), |lines| html!(
            "<dt>beyond</dt><dd>{}</dd>",
            each(lines, |it| html!("{}<br>", it))
        )),
        each(crate::needs::text(failure.report, shown), |text| html!("<dt>needs</dt><dd>{}</dd>", text)),
        each(known_entries(failure.report), |text| html!(
            "<dt>accept</dt><dd><code>{}</code> {}</dd>",
            each(text.lines(), |it| html!("{}<br>", it.replace("  ", "\u{a0}\u{a0}"))),
            copy(&text)
        ))
    );
    html!("{}{}{}{}{}{}", diagnosis, known, minimized, similar, replay, keep)
}

fn timeline(shown: &Report) -> Html {
    let lines = each(&shown.timeline, |line| {
        html!(
            "<li class=\"{}{}\"><button type=\"button\" data-at=\"{}\"><time>{}</time><span>{}</span></button></li>\n",
            if line.conflicting { "conflicting" } else { "" },
            if line.is_fault { " fault" } else { "" },
            line.at.as_nanos(),
            line.at.to_string(),
            line.text
        )
    });
    when(!shown.timeline.is_empty(), html!(r#"<ol class="timeline" aria-label="Timeline">{}</ol>"#, lines))
}

fn figures(report: &Report, is_open: bool) -> Html {
    let mut figures = all_figures(report);
    // The table scrolls, so the promises of the system come first.
    stormglass_core::numbered::sort_by_key(&mut figures, |it| {
        (it.at_least.or(it.at_most).is_none(), it.predicted.is_none())
    });
    let rows =
        each(figure_rows(&figures), |row| html!("<tr>{}</tr>", each(row, |cell| html!("<td>{}</td>", cell))));
    let table = html!(
        r#"<details id="figures"{}><summary>Figures</summary><div tabindex="0"><table>
    <thead><tr><th>figure</th><th>measured</th><th>bound</th><th>predicted</th><th>details</th></tr></thead>
    <tbody>{}</tbody>
  </table></div></details>"#,
        if is_open { " open" } else { "" },
        rows
    );
    when(!figures.is_empty(), table)
}

/// Which faults the failure needs, and what blame has left out.
fn needed(blame: &Blame) -> Html {
    let rows = each(&blame.faults, |fault| {
        html!(
            r#"<tr><td class="word {word}">{word}</td><td>{what}</td><td>without it, {fails} of {runs} runs fail</td></tr>"#,
            word = needs(&fault.without),
            what = fault.what,
            fails = fault.without.fails,
            runs = fault.without.runs
        )
    });
    let table = html!(
        r#"<table class="plain"><caption>Which faults the failure needs</caption><tbody>{}</tbody></table>"#,
        rows
    );
    let rest = html!(
        "<p>The limit of effort was reached. Not tested: {}. The command <code>blame --effort more</code> continues.</p>",
        blame.unfinished.join(", ")
    );
    html!("{}{}", when(!blame.faults.is_empty(), table), when(!blame.unfinished.is_empty(), rest))
}
