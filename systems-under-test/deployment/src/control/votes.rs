//! The recent reports of the observers. An observer without a report votes for nothing.

use stormglass_core::time::Duration;
use stormglass_cross_region::Region;

use super::Report;
use crate::DeploymentBug;
use crate::layout::Layout;

pub(super) struct Votes<'a> {
    pub(super) layout: &'a Layout,
    pub(super) reports: Vec<&'a Report>,
}

impl Votes<'_> {
    /// Whether more than half of all observers report this.
    pub(super) fn majority(&self, says: &dyn Fn(&Report) -> bool) -> bool {
        self.reports.iter().filter(|report| says(report)).count() * 2 > self.layout.controllers.len()
    }

    /// Whether writes through a region have failed for this long.
    pub(super) fn failed(&self, region: Region, span: Duration) -> bool {
        let says = |report: &Report| report.regions[region].unwritten >= span;
        if self.layout.has(DeploymentBug::SingleObserver) {
            return self.reports.iter().copied().any(says);
        }
        self.majority(&says)
    }

    pub(super) fn suspected(&self, region: Region) -> bool {
        self.majority(&|report| report.regions[region].suspected)
    }

    pub(super) fn reachable(&self, region: Region) -> bool {
        self.majority(&|report| report.regions[region].reachable)
    }

    pub(super) fn stable(&self, region: Region) -> bool {
        self.majority(&|report| report.regions[region].stable)
    }

    /// Whether this holds for more than half of the regions that serve clients.
    pub(super) fn most_regions(&self, holds: &dyn Fn(Region) -> bool) -> bool {
        self.layout.regions().filter(|&region| holds(region)).count() * 2 > self.layout.stacks.len()
    }
}
