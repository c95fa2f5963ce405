//! The invariants of volumes.

use stormglass_availability::model;
use stormglass_core::coverage::Coverage;
use stormglass_core::figure::Figure;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violated;

use super::array::without_drive;
use super::controller::read_volume;
use super::files::Files;
use super::settings::DRIVES;
use super::system::REPAIR_TIME;
use super::{Event, Forecast, OnVolume, Settings, Setup, VolumeEvent};

/// What the drives of a node would hold after a power failure.
pub(super) fn durable_drives<'a>(settings: &Settings, disk: &'a Disk) -> Vec<&'a [u8]> {
    DRIVES[..settings.width()].iter().map(|name| disk.durable(name).unwrap_or_default()).collect()
}

/// The files that a volume without a planted bug finds on these drives.
pub(super) fn files_on(settings: &Settings, drives: &[&[u8]]) -> Option<Files> {
    read_volume(Setup { settings: *settings, bug: None }, drives).map(|(_, files)| files)
}

/// The commits that a volume may come back with: the last acknowledged one, and those begun after it. Each is a generation with the
/// digest of its files.
#[derive(Clone, Default)]
struct Commits {
    acknowledged: (u64, u64),
    in_doubt: Vec<(u64, u64)>,
}

impl Commits {
    fn observe(&mut self, event: &VolumeEvent) {
        match *event {
            VolumeEvent::Writing { generation, files } => self.in_doubt.push((generation, files)),
            VolumeEvent::Written => {
                self.acknowledged = self.in_doubt.pop().expect("a commit begins before it ends");
                self.in_doubt.clear();
            }
            _ => {}
        }
    }

    fn allow(&self, files: u64) -> bool {
        self.acknowledged.1 == files || self.in_doubt.iter().any(|commit| commit.1 == files)
    }
}

/// Compares what each volume finds on its drives with what it has acknowledged.
#[derive(Clone)]
pub(super) struct KeepsData {
    settings: Settings,
    commits: SortedMap<NodeId, Commits>,
    has_survived: bool,
    judged: u64,
}

impl KeepsData {
    const NAME: &str = "volume-keeps-data";

    pub(super) fn new(settings: Settings) -> KeepsData {
        KeepsData { settings, commits: SortedMap::new(), has_survived: true, judged: 0 }
    }

    fn check(&mut self, at: Time, node: NodeId, event: &VolumeEvent) -> Verdict {
        let commits = self.commits.entry(node).or_default();
        commits.observe(event);
        let (acknowledged, _) = commits.acknowledged;
        self.judged += u64::from(matches!(event, VolumeEvent::Lost | VolumeEvent::Assembled { .. }));
        let found = match *event {
            VolumeEvent::Lost => "can no longer be read".to_owned(),
            VolumeEvent::Assembled { generation, files } if !commits.allow(files) => match generation {
                0 => "came back empty".to_owned(),
                _ if generation < acknowledged => format!("came back with commit {generation}"),
                _ => "came back with data that was never written".to_owned(),
            },
            _ => return Verdict::Ok,
        };
        self.has_survived = false;
        let summary = format!("the volume of {node} had acknowledged commit {acknowledged}, but {found}");
        violated(Self::NAME, at, node.to_string(), summary, Vec::new())
    }

    /// Whether all volumes have kept their data. Each survives as many lost drives as it has spares and redundant drives.
    fn survival(&self) -> Option<Figure> {
        let Forecast { mtbf, mission } = self.settings.forecast?;
        let survivable =
            u32::from(self.settings.spares?) + (self.settings.width() - self.settings.data_width()) as u32;
        let one = model::standby(mtbf.into(), survivable, mission.into()).expect("the MTBF is not zero");
        let figure = Figure::share("survival", u8::from(self.has_survived).into());
        let figure = figure.predicted(model::series(&vec![one; self.commits.len()]).yes());
        Some(
            figure.about(format!(
                "predicted: no volume loses more than {survivable} of its drives in {mission}"
            )),
        )
    }
}

impl<S: System> Monitor<OnVolume<S>> for KeepsData {
    fn name(&self) -> &'static str {
        Self::NAME
    }

    fn about(&self) -> &'static str {
        "a volume stays readable, and comes back with the files of its last acknowledged commit or of a later one"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<S::Event>,
        _: &dyn View<OnVolume<S>>,
    ) -> Verdict {
        match event {
            Event::Volume(event) => self.check(at, node, event),
            Event::System(_) => Verdict::Ok,
        }
    }

    fn figures(&self) -> Vec<Figure> {
        self.survival().into_iter().collect()
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("assemblies", self.judged, 0))
    }
}

/// At the end of a run, reads each volume without each of its drives.
#[derive(Clone)]
pub(super) struct RedundancyRestored {
    settings: Settings,
    commits: SortedMap<NodeId, Commits>,
    /// The nodes that have run out of spares.
    degraded: Vec<NodeId>,
    cases: Coverage,
}

impl RedundancyRestored {
    const NAME: &str = "redundancy-restored";

    pub(super) fn new(settings: Settings) -> RedundancyRestored {
        RedundancyRestored {
            settings,
            commits: SortedMap::new(),
            degraded: Vec::new(),
            cases: Coverage::new("volumes", 0, 0),
        }
    }

    fn check<'a>(&mut self, at: Time, calm: Duration, disk: &dyn Fn(NodeId) -> &'a Disk) -> Verdict {
        for (&node, commits) in &self.commits {
            if !self.cases.count(!self.degraded.contains(&node)) {
                continue;
            }
            let drives = durable_drives(&self.settings, disk(node));
            let survives = |drive| {
                files_on(&self.settings, &without_drive(&drives, drive))
                    .is_some_and(|files| commits.allow(files.digest()))
            };
            let Some(drive) = (0..drives.len()).find(|&drive| !survives(drive)) else { continue };
            let summary = format!(
                "{} after the last fault, the volume of {node} would not survive the loss of its drive {}",
                calm.rounded(),
                DRIVES[drive]
            );
            return match calm < self.settings.scrub_interval + REPAIR_TIME {
                true => Verdict::unknown(
                    Self::NAME,
                    summary + "; the run must settle for longer than `scrub-interval`",
                ),
                false => violated(Self::NAME, at, node.to_string(), summary, Vec::new()),
            };
        }
        Verdict::Ok
    }
}

impl<S: System> Monitor<OnVolume<S>> for RedundancyRestored {
    fn name(&self) -> &'static str {
        Self::NAME
    }

    fn about(&self) -> &'static str {
        "after faults have ended and a scrub was due, each volume survives the loss of any one drive again"
    }

    fn on_event(
        &mut self,
        _: Time,
        node: NodeId,
        event: &Event<S::Event>,
        _: &dyn View<OnVolume<S>>,
    ) -> Verdict {
        match event {
            Event::Volume(VolumeEvent::Degraded(_)) => self.degraded.push(node),
            Event::Volume(event) => self.commits.entry(node).or_default().observe(event),
            Event::System(_) => {}
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, world: &dyn View<OnVolume<S>>) -> Verdict {
        self.check(at, at.since(world.calm_since().unwrap_or(at)), &|node| world.disk(node))
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}
