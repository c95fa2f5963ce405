//! The resilience report for scripts. Times are seconds.

use serde_json::{Value, json};
use stormglass_core::time::Duration;
use stormglass_explore::resilience::{Experiment, ExperimentKind, Measured};

use super::{Row, Surveyed};

impl Surveyed<'_> {
    /// The value of the field `resilience`.
    #[must_use]
    pub fn json(&self) -> Value {
        let (resilience, rows) = (self.resilience, self.rows());
        let single_points = rows.iter().filter(|row| !row.unavailable().is_empty());
        let calls = resilience.edges.iter().map(|it| json!({ "from": it.from, "to": it.to, "port": it.port, "calls": it.calls, "requests": it.requests }));
        let tests = self.tests().into_iter().map(|(name, [passed, honest, suspect, failed])| {
            json!({ "name": name, "passed": passed, "honest-error": honest, "suspect": suspect, "failed": failed })
        });
        let tries = Vec::from_iter(resilience.experiments.iter().filter(|it| it.kind == ExperimentKind::Try));
        json!({
            "single-points-of-failure": Value::from_iter(single_points.map(|row| json!({ "service": row.service, "requests": row.unavailable() }))),
            "cells": Value::from_iter(rows.iter().flat_map(|row| self.cells(row))),
            "services": Value::from_iter(resilience.services.iter().map(|(name, count)| json!({ "name": name, "containers": count }))),
            "calls": Value::from_iter(calls),
            "tests": Value::from_iter(tests),
            "tries": tries.len(),
            "tries-left-out": resilience.left_out + resilience.beyond_work,
            "failed-tries": Value::from_iter(tries.iter().filter(|it| !it.verdict.is_ok()).map(|it| self.experiment(it))),
            "not-run": resilience.planned - resilience.experiments.len(),
            "warnings": Value::from_iter(self.figures().into_iter().map(|(text, it)| json!({ "text": text, "seed": it.seed.0 }))),
            "guesses": resilience.guesses,
            "not-measured": self.gaps(),
            "experiments": resilience.names,
            "outage": seconds(resilience.outage),
            "interval": seconds(resilience.interval),
        })
    }

    fn cells(&self, row: &Row<'_>) -> Vec<Value> {
        let cell = |cell: &super::Cell<'_>| {
            let mut value = self.experiment(cell.experiment);
            value["service"] = row.service.into();
            value["fault"] = cell.fault.name().into();
            value["measured"] = cell.measured().map(|it| measured(it, cell.writes().unwrap_or(it))).into();
            value["needed"] = (!cell.is_idle).into();
            value["other-run"] = cell.other.map(|it| self.experiment(it)).into();
            value
        };
        row.cells.iter().map(cell).collect()
    }

    fn experiment(&self, it: &Experiment) -> Value {
        let story =
            it.story.iter().map(|(at, text)| json!({ "at": at.as_nanos() as f64 / 1e9, "text": text }));
        json!({ "seed": it.seed.0, "name": it.name, "title": it.title, "verdict": it.verdict, "replay": self.replay_of(it), "story": Value::from_iter(story) })
    }
}

/// `writes` is the run of the users, if the suite has supplied the requests.
fn measured(it: &Measured, writes: &Measured) -> Value {
    let errors = it
        .errors
        .iter()
        .map(|(request, error, count)| json!({ "request": request, "error": error, "count": count }));
    json!({
        "requests": it.requests,
        "failed-requests": it.failed,
        "errors": Value::from_iter(errors),
        "downtime": it.recovery.map(|_| seconds(it.downtime)),
        "recovery": it.recovery.map(seconds),
        "slowest": seconds(it.slowest),
        "delay": seconds(it.delay),
        "unavailable": it.unavailable,
        "healthy-with-errors": it.green,
        "lost-writes": writes.lost(),
        "jobs": super::jobs::json(writes),
        "writes": Value::from_iter(writes.losses.iter().map(|it| json!({ "place": it.place, "written": it.written, "lost": it.lost }))),
    })
}

fn seconds(span: Duration) -> f64 {
    span.as_millis() as f64 / 1_000.0
}
