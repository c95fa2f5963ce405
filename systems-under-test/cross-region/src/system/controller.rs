//! A small controller in the leader of each region. It appoints only its own region.
//!
//! The epochs belong to the regions in turn, and the log of a region accepts one appointment for each. So controllers need no
//! agreement. A wrong decision costs availability, and writes within the RPO.

use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;

use super::Settings;
use crate::{Appointment, Epoch, Region, Regions, Status, Takeover};

#[derive(Clone, Debug, Default)]
pub(super) struct Controller {
    /// The latest status of each region, and when it arrived.
    reports: SortedMap<Region, (Status, Time)>,
    epoch: Epoch,
    /// The last time without a reason or a possibility to fail over.
    trusted: Time,
    /// The last time when the primary or a majority was missing.
    disturbed: Time,
    /// Whether no majority of the regions has reported recently.
    is_deaf: bool,
    /// The position of the primary or of this region at the previous decision, whichever was behind.
    position: Option<u64>,
}

impl Controller {
    /// The primary of a new epoch gets the whole time of detection.
    pub(super) fn enter(&mut self, epoch: Epoch, now: Time) {
        if self.epoch != epoch {
            (self.epoch, self.trusted, self.disturbed) = (epoch, now, now);
        }
    }

    pub(super) fn hear(&mut self, status: Status, now: Time) {
        // A late status of an earlier epoch says nothing about the present.
        if self
            .reports
            .get(&status.region)
            .is_some_and(|(known, _)| known.appointment.epoch > status.appointment.epoch)
        {
            return;
        }
        self.reports.insert(status.region, (status, now));
        if status.serving && status.appointment.epoch == self.epoch {
            self.trusted = now;
        }
    }

    /// The status for the other regions. A primary that does not hear them would otherwise keep their trust until its RPO stops it,
    /// and one that serves alone would keep it for ever.
    pub(super) fn announce(&self, own: Status) -> Status {
        // Its own writes must not look like a takeover that catches up.
        let writes_alone = self.is_deaf && own.serving && own.appointment.takeover == Takeover::Forced;
        let position = if writes_alone { 0 } else { own.position };
        Status { serving: own.serving && !self.is_deaf, position, ..own }
    }

    pub(super) fn decide(
        &mut self,
        own: Status,
        settings: &Settings,
        regions: &Regions,
        now: Time,
    ) -> Option<Appointment> {
        let Appointment { epoch, primary, takeover } = own.appointment;
        self.enter(epoch, now);
        let is_recent = |time: Time| now.since(time) <= settings.report_interval() * 2;
        self.reports.retain(|_, &mut (_, heard)| is_recent(heard));
        // A region that needs no other one reports no service only if it does not hear them, so it cannot help with a takeover.
        let can_help = |Status { region, appointment, serving, .. }: Status| {
            serving
                || region == own.region
                || (appointment.primary, appointment.takeover) != (region, Takeover::Forced)
        };
        let has_majority =
            self.reports.values().filter(|&&(status, _)| can_help(status)).count() >= regions.majority();
        self.is_deaf = !has_majority;
        // A region that is cut off must not fence a healthy primary when it returns.
        if !has_majority && !settings.store.force_failover {
            self.trusted = now;
        }
        // A takeover makes progress while the new primary catches up with this region, or this region with it.
        let differing = self.reports.get(&primary).filter(|(status, _)| status.position != own.position);
        let position = differing.map(|(status, _)| status.position.min(own.position));
        if let (Some(before), Some(after)) = (std::mem::replace(&mut self.position, position), position)
            && before < after
        {
            self.trusted = now;
        }
        let is_close = |status: &Status| status.position <= own.position + u64::from(settings.store.batch);
        if !has_majority
            || !self.reports.get(&primary).is_some_and(|(status, _)| status.serving && is_close(status))
        {
            self.disturbed = now;
        }

        // The region after the primary tries first. A silent region has no turn, because this one would not learn of its takeover.
        let rank_of = |region: Region| ((region + regions.count() - primary - 1) % regions.count()) as u64;
        let rank = rank_of(own.region);
        let turn = self.reports.keys().filter(|&&region| rank_of(region) < rank).count() as u64;
        let wants_switchover =
            if own.region == primary { takeover == Takeover::Forced } else { own.region == 0 };
        let takeover = if now.since(self.trusted) > settings.detection + settings.detection * turn / 2 {
            // Regions that report may not hear this one, so a takeover that has failed is not tried in the same way again.
            let has_failed = settings.store.force_failover && own.region == primary;
            if has_majority && !has_failed { Takeover::Failover } else { Takeover::Forced }
        } else if wants_switchover && now.since(self.disturbed) > settings.failback_after {
            Takeover::Switchover { from: primary }
        } else {
            return None;
        };
        Some(Appointment { epoch: Epoch(epoch.0 + rank + 1), primary: own.region, takeover })
    }
}
