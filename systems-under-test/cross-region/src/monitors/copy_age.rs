//! The age of the newest copy in another place: for how long a region has acknowledged writes that only it has.
//!
//! The loss of the region would lose these writes. After a failover, the survivor may have no other place to copy to, so that time has a figure
//! of its own.

use std::collections::VecDeque;

use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_subject::Measures;

use crate::{Acknowledgement, Mode, RecordId, Region, Request, StoreEvent, StoreSettings};

/// The figure for the time from a failover until the survivor has a copy elsewhere again.
const AFTER_FAILOVER: &str = "copy age after a failover";

/// Measures the age of the copies from the events of the store.
#[derive(Clone)]
pub struct CopyAge {
    mode: Mode,
    /// An active region that has not answered for this long is lost.
    silence: Duration,
    regions: SortedMap<Region, Exposure>,
    /// The region that answered each client last.
    served_by: SortedMap<ClientId, Region>,
    primary: Region,
    /// Whether a region has ever stored a record of another one.
    replicates: bool,
}

/// What only one region has.
#[derive(Clone, Default)]
struct Exposure {
    /// Its acknowledged writes without a copy, in order.
    writes: VecDeque<(Time, RecordId)>,
    /// The latest record of which there is a copy.
    copied: RecordId,
    answered: Time,
    /// The region that a client has last left for this one, and when, while it is open whether that region is lost.
    relieved: Option<(Region, Time)>,
    /// The writes before this time follow a failover to this region. If regions replicate, only a replica ends that time.
    survivor_until: Time,
    /// The times of the oldest write without a copy, and of the latest one after it.
    current: (Time, Time),
    /// The longest such spans, without and after a failover.
    longest: [(Time, Time); 2],
}

impl Exposure {
    fn copy(&mut self, at: Time, is_copied: impl Fn(&(Time, RecordId)) -> bool) {
        if self.writes.front().is_some_and(&is_copied) {
            self.longest = self.longest_so_far();
            self.current = Default::default();
            self.survivor_until = self.survivor_until.min(at);
            while self.writes.pop_front_if(|write| is_copied(write)).is_some() {}
        }
    }

    fn longest_so_far(&self) -> [(Time, Time); 2] {
        let mut longest = self.longest;
        let own = &mut longest[usize::from(self.current.0 < self.survivor_until)];
        *own = std::cmp::max_by_key(*own, self.current, age);
        longest
    }
}

fn age(&(oldest, latest): &(Time, Time)) -> Duration {
    latest.since(oldest)
}

impl CopyAge {
    /// No write has been acknowledged yet.
    #[must_use]
    pub fn new(settings: &StoreSettings) -> CopyAge {
        let (regions, served_by) = (SortedMap::new(), SortedMap::new());
        CopyAge {
            mode: settings.mode,
            silence: settings.link_timeout,
            regions,
            served_by,
            primary: 0,
            replicates: false,
        }
    }

    /// Takes an event of the store. After a write, returns the age of the newest copy of its region.
    pub fn observe(&mut self, at: Time, event: &StoreEvent) -> Duration {
        match *event {
            StoreEvent::Acknowledged(ref ack) => return self.on_answer(at, ack),
            StoreEvent::Stored { region, origin, last, .. } if region != origin => {
                self.replicates = true;
                let exposure = self.regions.entry(origin).or_default();
                exposure.copied = exposure.copied.max(last);
                exposure.copy(at, |&(_, record)| record <= last);
            }
            StoreEvent::Serving(appointment, _) if appointment.primary != self.primary => {
                let replaced = std::mem::replace(&mut self.primary, appointment.primary);
                self.fail_over(at, replaced, appointment.primary);
            }
            _ => {}
        }
        Duration::ZERO
    }

    /// A backup in another place has all that a region had at the time `cut`.
    pub fn backed_up(&mut self, at: Time, region: Region, cut: Time) {
        let exposure = self.regions.entry(region).or_default();
        let survivor_until = exposure.survivor_until;
        exposure.copy(at, |&(acknowledged, _)| acknowledged <= cut);
        if self.replicates {
            exposure.survivor_until = survivor_until;
        }
    }

    /// The figure `copy age`, and that after a failover if there was one.
    #[must_use]
    pub fn figures(&self) -> Vec<Figure> {
        let figure = |index: usize, name| {
            let all = self.regions.values().map(|exposure| exposure.longest_so_far()[index]);
            let span = all.max_by_key(age).unwrap_or_default();
            let about = format!("only one region had the writes from {} to {}", span.0, span.1);
            Figure::time(name, age(&span)).about(if age(&span).is_zero() { String::new() } else { about })
        };
        let later = Some(figure(1, AFTER_FAILOVER)).filter(|figure| figure.value > 0.0);
        [figure(0, Measures::COPY_AGE)].into_iter().chain(later).collect()
    }

    /// What only the lost region has now counts as lost writes, so it does not age until that region returns.
    fn fail_over(&mut self, at: Time, lost: Region, survivor: Region) {
        self.regions.entry(lost).or_default().copy(at, |_| true);
        self.regions.entry(survivor).or_default().survivor_until = Time::MAX;
    }

    fn on_answer(&mut self, at: Time, ack: &Acknowledgement) -> Duration {
        let is_user = self.mode == Mode::ActiveActive && ack.request.client.0 < Request::FIRST_PROBE;
        let before = is_user.then(|| self.served_by.insert(ack.request.client, ack.region)).flatten();
        let earlier = self.regions.get(&ack.region).and_then(|own| own.relieved);
        let relieved = before.filter(|&left| left != ack.region).map(|left| (left, at)).or(earlier);
        let answered = |region: Region| self.regions.get(&region).map_or(Time::ZERO, |it| it.answered);
        // A client can move on before the region that it left has been silent for long.
        let relieved = relieved.filter(|&(left, since)| answered(left) <= since);
        let lost = relieved.filter(|&(left, _)| at.since(answered(left)) > self.silence);
        if let Some((left, _)) = lost {
            self.fail_over(at, left, ack.region);
        }
        let exposure = self.regions.entry(ack.region).or_default();
        (exposure.answered, exposure.relieved) = (at, relieved.filter(|_| lost.is_none()));
        if !ack.is_write() || ack.record <= exposure.copied {
            return Duration::ZERO;
        }
        exposure.writes.push_back((at, ack.record));
        exposure.current = (exposure.writes[0].0, at);
        age(&exposure.current)
    }
}
