//! Gives a running world another plan, which has agreed with its own so far.

use std::sync::Arc;

use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_plan::plan::Plan;
use stormglass_plan::points::follows_steps;
use stormglass_plan::problem::Problem;

use super::World;
use crate::hosts::turn_on_points;
use crate::planned_events::{is_planned_from, planned_events};
use crate::schedule::ControlEvent;

impl<S: System> World<S> {
    /// Replaces the events that the present plan has scheduled by those of the other one, from where they differ.
    pub(crate) fn continue_with(&mut self, plan: Arc<Plan>) -> Result<(), Problem> {
        let is_changed = self.schedule.is_forked() || self.faults.are_cancelled();
        let from = first_difference(&self.plan, &plan, self.now(), is_changed)?;
        let old = std::mem::replace(&mut self.plan, plan);
        let mut next_operation = old.operations.len() as u32;
        self.schedule.remove_controls(old.cluster.len(), &mut |event| match event {
            ControlEvent::Operation { index } => {
                next_operation = index;
                true
            }
            other => is_planned_from(&old, from, other),
        });
        planned_events(&self.plan, Some(from), &mut |at, id, event| {
            self.schedule.push_control(at, id, event);
        });
        self.schedule_operation(next_operation);
        self.faults.resize(self.plan.faults.len());
        self.faults.script = crate::script::ScriptState::of(&self.plan);
        turn_on_points(self.hosts.reach(), &self.system.buggify_points(), &self.plan);
        if !S::COSTLY && !follows_steps(&self.plan) {
            self.exchanges = None;
        }
        Ok(())
    }
}

fn first_difference(old: &Plan, new: &Plan, now: Time, is_changed: bool) -> Result<Time, Problem> {
    match old.agrees_until(new) {
        _ if is_changed => {
            Err(Problem::new("", "a run that was forked, or whose faults were cancelled, follows no plan"))
        }
        until if until <= now => {
            Err(Problem::new("", format!("the plans differ from {until} on, and the run is at {now}")))
        }
        until => Ok(until),
    }
}
