//! *Weather* is a mild fault that lasts while others come and go. It widens the windows in which they can do harm.

use stormglass_core::random::{Draws, Ratio};
use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::{Delay, Duplicate, Fault, Hold, Loss, Only, Release, SlowDisk, Target};
use stormglass_plan::latency::Latency;
use stormglass_plan::log_uniform_span;
use stormglass_plan::plan::{Plan, PlannedFault};

use super::fork::{Fork, received};
use super::ground::Ground;
use super::theme::Theme;

impl Fork {
    /// Continues most of the weather of the parent, and may add to it.
    pub(super) fn add_weather(
        &self,
        plan: &mut Plan,
        (from, until): (Time, Time),
        (long, theme): (Duration, Theme),
        added: u64,
        draws: &mut Draws,
    ) -> Vec<Fault> {
        let mut weather = self.branch.weather.clone();
        weather.retain(|_| draws.below(8) > 0);
        let is_slow = added > 0 && (theme == Theme::Disks && draws.below(4) > 0 || draws.below(8) == 0);
        let added = if theme == Theme::Disks { added / 3 } else { added };
        weather.extend((0..added).filter_map(|_| self.draw_weather(long, draws)));
        if is_slow {
            let target = draws
                .pick(&[Target::All, Target::All, Target::Minority, Target::Majority])
                .cloned()
                .unwrap_or(Target::All);
            let max = log_uniform_span(draws, long / 16, long);
            weather.retain(|it| !matches!(it, Fault::SlowDisk(_)));
            weather.push(SlowDisk { target, sync: Latency::Uniform { min: max / 4, max } }.into());
        }
        weather.retain(|it| {
            self.branch.weather.contains(it) || self.branch.root.ground.kinds.contains(&it.unlimited().kind())
        });
        weather.drain(..weather.len().saturating_sub(8));
        for inject in &weather {
            let at =
                plan.faults.iter().filter(|it| it.inject == *inject).map(|it| it.until).fold(from, Time::max);
            let id = Ground::next_id(plan);
            plan.faults.extend((at < until).then(|| PlannedFault::new(id, at, until, inject.clone())));
        }
        weather
    }

    /// One kind of messages suffers on all links. A rare kind is as likely as a frequent one.
    fn draw_weather(&self, long: Duration, draws: &mut Draws) -> Option<Fault> {
        let (ground, rate) = (&self.branch.root.ground, Ratio::from_percent(*draws.pick(&[25, 50, 50, 90])?));
        let (from, to, up_to) =
            (Target::All, Target::All, |max| Latency::Uniform { min: Duration::ZERO, max });
        let own =
            [received(&self.step), self.step.sent][draws.below(2) as usize].filter(|_| draws.below(2) == 0);
        let name = own.map_or(draws.pick(&self.names).map(|it| it.1.clone()), |it| Some(self.name(Some(it))));
        let of_kind = |fault: Fault| {
            name.filter(|it| !it.is_empty()).map(|name| Fault::from(Only::message(name, fault)))
        };
        match draws.below(10) {
            0..=5 => of_kind(
                Delay { add: up_to(log_uniform_span(draws, long / 2, long * 3)), rate, from, to }.into(),
            ),
            6 | 7 if ground.has_leaders => of_kind(Hold { rate, until: Release::Leader, from, to }.into()),
            8 => of_kind(Loss { rate, from, to }.into()),
            _ => Some(Duplicate { rate, from, to }.into()),
        }
    }
}
