//! Turns the measures of a run into the figures of its report.

use stormglass_availability::{BoundScope, Bounds, Measures, Scope};
use stormglass_core::figure::Figure;
use stormglass_core::time::Duration;
use stormglass_core::verdict::{Undecided, Verdict};
use stormglass_plan::plan::Plan;
use stormglass_subject::history::Outline;
use stormglass_subject::judge::WITHIN_BOUNDS;

use crate::report::OUTAGE_OF_ONE_KIND;

/// The figures that every system has: what its clients saw, and how many machines it ran on.
pub(crate) fn common(
    plan: &Plan,
    outline: &Outline,
    measures: Option<&Measures>,
    finds_losses: bool,
) -> Vec<Figure> {
    let mut figures = vec![Figure::count("machines", plan.cluster.nodes().len() as f64)];
    let Some(measures) = measures else {
        // Leaving out a run without any success would raise the mean.
        if !outline.is_empty()
            && outline.operations().iter().all(|operation| operation.outcome.ok().is_none())
        {
            figures
                .extend([Figure::share(Measures::ERRORS, 1.0), Figure::share(Measures::AVAILABILITY, 0.0)]);
        }
        return figures;
    };
    figures.append(&mut measures.service_figures());
    figures.extend(measures.recoveries().into_iter().map(|recovery| measures.recovery_figure(recovery)));
    figures.append(&mut measures.downtime_figures());
    figures.append(&mut measures.distribution_figures());
    if finds_losses || !measures.losses().is_empty() {
        figures.extend(measures.loss_figures());
    }
    figures
}

/// Adds what the bounds of the scenario have judged, and the requests that were never sent. A figure that the system reports too has the
/// tighter of both bounds. Returns the reason why an old copy is no violation, if there was one.
pub(crate) fn add_measured(
    bounds: &Bounds,
    measures: &Measures,
    figures: &mut Vec<Figure>,
) -> Option<Verdict> {
    let mut judged = bounds.figures(measures);
    judged.extend(measures.service_figures().into_iter().filter(|figure| figure.name == Measures::UNSENT));
    let (replaced, mut others): (Vec<Figure>, Vec<Figure>) =
        figures.drain(..).partition(|own| judged.iter().any(|figure| figure.name == own.name));
    for figure in &mut judged {
        let named = || replaced.iter().filter(|own| own.name == figure.name);
        let at_most = named().filter_map(|own| own.at_most).chain(figure.at_most).reduce(f64::min);
        let at_least = named().filter_map(|own| own.at_least).chain(figure.at_least).reduce(f64::max);
        let same = named().filter(|own| own.value.total_cmp(&figure.value).is_eq());
        let own = same.max_by_key(|own| own.about == figure.about).unwrap_or(figure).clone();
        *figure = Figure { at_most, at_least, ..own };
    }
    figures.append(&mut judged);
    figures.append(&mut others);
    figures.extend(outage_of_one_kind(bounds, measures));
    for late in figures.iter_mut().filter(|figure| figure.name.starts_with(Measures::RTO_OF)) {
        late.at_most = late.at_most.or(bounds.rto.map(Duration::as_secs_f64));
    }
    let (rpo, mut is_old) = (bounds.rpo?.as_secs_f64(), false);
    for age in figures.iter_mut().filter(|figure| figure.name == Measures::COPY_AGE) {
        age.at_most = Some(age.at_most.map_or(rpo, |own| own.min(rpo)));
        is_old |= age.value > rpo;
    }
    is_old.then(|| {
        Verdict::unknown(WITHIN_BOUNDS.name, "no failover happened then, which would have lost these writes")
    })
}

/// Any success ends a recovery time, so reads can hide that no write has succeeded for longer.
fn outage_of_one_kind(bounds: &Bounds, measures: &Measures) -> Option<Figure> {
    let is_bounded = bounds.of == BoundScope::EachKind && bounds.unavailable_at_most.is_some();
    let rto = bounds.rto.filter(|_| !is_bounded)?;
    let kinds = measures.measured().services.iter().filter(|it| matches!(it.scope, Scope::Kind(_)));
    let (scope, gap) =
        kinds.filter_map(|it| Some((&it.scope, it.longest.as_ref()?))).max_by_key(|it| it.1.length())?;
    let is_noticed =
        measures.interruptions().iter().chain(measures.cut_off_waits()).any(|it| it.length() > rto);
    (gap.length() > rto && !is_noticed).then(|| {
        Figure::time(OUTAGE_OF_ONE_KIND, gap.length()).about(format!(
            "no {scope} succeeded from {}; that is longer than `rto`, which any success meets",
            gap.from
        ))
    })
}

/// Whether the losses that are certain exceed a bound.
pub(super) fn exceeds_losses(plan: &Plan, measures: Option<&Result<Measures, Undecided>>) -> bool {
    let (Some(&Bounds { rpo, lost_writes, .. }), Some(Ok(measures))) = (plan.availability.as_ref(), measures)
    else {
        return false;
    };
    Bounds { rpo, lost_writes, ..Bounds::default() }.judge_run(measures).violation().is_some()
}
