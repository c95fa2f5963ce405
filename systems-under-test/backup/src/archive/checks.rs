//! The monitors of backups. They inspect the stores, because a job that reports success proves nothing.
//!
//! A location is not judged after a fault has damaged data on its disk. A wipe excuses only the loss of what the location had before.

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Harm;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{Embeds, Group, GroupView, PartMonitor};

use super::manifest::{Kind, MANIFEST, Manifest, Owner, Point};
use super::{BackupSettings, RestoreError, Target};
use crate::host::{Event, Job};
use crate::store::ObjectStore;

/// The monitors of all writers, restorers and stores of a system.
#[must_use]
pub fn monitors<S: Embeds<ObjectStore>>(settings: &BackupSettings) -> Vec<Box<dyn Monitor<S>>> {
    vec![
        Restorable {
            bases_kept: settings.bases_kept as usize,
            increments_per_base: settings.increments_per_base as usize,
            cases: Coverage::new("store changes", 0, 0),
        }
        .lift(&Group::ALL),
        SingleWriter { cases: Coverage::new("manifests", 0, 0) }.lift(&Group::ALL),
        RestoresComplete { cases: Coverage::new("restores", 0, 0), ..RestoresComplete::default() }
            .lift(&Group::ALL),
    ]
}

/// A violation if there is a problem.
pub(crate) fn verdict(check: &str, at: Time, problem: Option<String>) -> Verdict {
    problem.map_or(Verdict::Ok, |summary| Violation { at: Some(at), ..Violation::new(check, summary) }.into())
}

/// A violation if there is a problem with data that a store had at the time `had`, and no fault explains it. Counts the case.
fn store_verdict(
    check: &str,
    at: Time,
    (store, had): (NodeId, Time),
    problem: Option<String>,
    cases: &mut Coverage,
    group: &dyn GroupView<ObjectStore>,
) -> Verdict {
    let is_judged = cases.count(!group.disturbances().iter().any(|it| it.explains_loss(store, had)));
    let problem = problem.filter(|_| is_judged);
    verdict(check, at, problem.map(|problem| format!("in the store {store}, {problem}")))
}

/// The manifest, or only the [`Owner`] that it begins with, as it was this many versions ago.
fn manifest<T: serde::de::DeserializeOwned>(store: &ObjectStore, ago: usize) -> Option<T> {
    store.versions(MANIFEST).iter().nth_back(ago)?.body.decode()
}

#[derive(Clone)]
struct Restorable {
    bases_kept: usize,
    increments_per_base: usize,
    cases: Coverage,
}

impl Restorable {
    /// A late base makes restores slow, and an early one expires old states too soon. A base that continues no increment may come at any time.
    fn misplaced_base(&self, manifest: &Manifest) -> Option<String> {
        let (due, mut increments, mut previous) = (self.increments_per_base, 0, None);
        for piece in &manifest.pieces {
            let is_misplaced = match piece.kind {
                Kind::Base => previous == Some(piece.end) && (1..due).contains(&increments),
                Kind::Increment(_) => increments >= due,
            };
            if is_misplaced {
                return Some(format!(
                    "{} follows {increments} increments, and a base is due after {due}",
                    piece.key
                ));
            }
            increments = if piece.kind == Kind::Base { 0 } else { increments + 1 };
            previous = Some(piece.end);
        }
        None
    }

    fn problem(&self, store: &ObjectStore) -> Option<String> {
        let latest: Manifest = manifest(store, 0)?;
        let mut previous = None;
        for piece in &latest.pieces {
            let problem = match (store.versions(&piece.key).last(), piece.kind) {
                (None, _) => "does not exist",
                (Some(object), _) if object.tag.checksum != piece.checksum => "has another checksum",
                (_, Kind::Increment(index)) if previous != Some(Point { index, ..piece.end }) => {
                    "continues no base"
                }
                _ => {
                    previous = Some(piece.end);
                    continue;
                }
            };
            return Some(format!("the manifest lists {}, which {problem}", piece.key));
        }
        if let Some(problem) = self.misplaced_base(&latest) {
            return Some(problem);
        }
        let bases = latest.bases().count();
        if bases > self.bases_kept {
            return Some(format!("{bases} bases are kept instead of {}", self.bases_kept));
        }
        let expired = bases < self.bases_kept && manifest::<Manifest>(store, 1)?.bases().count() > bases;
        expired.then(|| format!("only {bases} bases are left, and {} must be kept", self.bases_kept))
    }
}

impl PartMonitor<ObjectStore> for Restorable {
    fn name(&self) -> &'static str {
        "restorable"
    }

    fn about(&self) -> &'static str {
        "at every moment, the manifest lists enough bases and increments without gaps, and all exist with their checksums"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        group: &dyn GroupView<ObjectStore>,
    ) -> Verdict {
        let problem = match (event, group.part(node)) {
            // A new piece cannot break a backup.
            (Event::Stored(key), Some(store)) if key != MANIFEST && store.versions(key).len() == 1 => {
                return Verdict::Ok;
            }
            (Event::Stored(_) | Event::Deleted(_), Some(store)) if !store.versions(MANIFEST).is_empty() => {
                self.problem(store)
            }
            (Event::Stored(_) | Event::Deleted(_), None) => {
                self.cases.excused += 1;
                return Verdict::Ok;
            }
            _ => return Verdict::Ok,
        };
        store_verdict(self.name(), at, (node, at), problem, &mut self.cases, group)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}

#[derive(Clone)]
struct SingleWriter {
    cases: Coverage,
}

impl PartMonitor<ObjectStore> for SingleWriter {
    fn name(&self) -> &'static str {
        "single-writer"
    }

    fn about(&self) -> &'static str {
        "the manifest passes only to a writer with a greater epoch, and a writer stops only when it has lost the manifest"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        group: &dyn GroupView<ObjectStore>,
    ) -> Verdict {
        let owner = |store, ago| manifest::<Owner>(group.part(store)?, ago);
        let (store, problem) = match *event {
            Event::Stored(ref key) if key == MANIFEST => {
                let Some(owners) = owner(node, 1).zip(owner(node, 0)) else {
                    self.cases.excused += u64::from(group.part(node).is_none());
                    return Verdict::Ok;
                };
                let wrong = Some(owners).filter(|(old, new)| new != old && new.epoch <= old.epoch);
                let problem = wrong.map(|(old, new)| {
                    format!(
                        "{} in epoch {} overwrote the manifest of {} in epoch {}",
                        new.node, new.epoch, old.node, old.epoch
                    )
                });
                (node, problem)
            }
            Event::Fenced { store, .. } if group.part(store).is_none() => {
                self.cases.excused += 1;
                return Verdict::Ok;
            }
            Event::Fenced { store, writer } => {
                let wrong = owner(store, 0).filter(|owner| owner.id == writer);
                (store, wrong.map(|_| format!("{node} still owns the manifest, but has stopped its backups")))
            }
            _ => return Verdict::Ok,
        };
        store_verdict(self.name(), at, (store, at), problem, &mut self.cases, group)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}

#[derive(Clone, Default)]
struct RestoresComplete {
    /// The latest backup in each store.
    saved: SortedMap<NodeId, Point>,
    /// When a restore began and what was saved then, by restorer, store and job.
    expected: SortedMap<(NodeId, NodeId, Job), (Time, Option<Point>)>,
    /// When the latest wipe of each store began.
    wiped: SortedMap<NodeId, Time>,
    /// For each drill, the age of the backup and the time to restore it.
    drills: Vec<(Duration, Duration)>,
    cases: Coverage,
}

impl RestoresComplete {
    /// Forgets the backups that a new wipe has destroyed.
    fn forget_wiped(&mut self, store: NodeId, group: &dyn GroupView<ObjectStore>) {
        let wipe = group.disturbances().into_iter().rfind(|it| it.does_to(Harm::Wipes, store));
        if wipe.is_some_and(|wipe| self.wiped.insert(store, wipe.fault.at) != Some(wipe.fault.at)) {
            self.saved.remove(&store);
        }
    }
}

/// Whether a store is up, and lists a backup that ends at this point.
fn has(store: Option<&ObjectStore>, point: Point) -> bool {
    let latest = store.and_then(|store| manifest::<Manifest>(store, 0));
    latest.is_some_and(|latest| latest.pieces.iter().any(|piece| piece.end == point))
}

impl PartMonitor<ObjectStore> for RestoresComplete {
    fn name(&self) -> &'static str {
        "restores-complete"
    }

    fn about(&self) -> &'static str {
        "no restore or drill finds a damaged backup, and the latest state has everything that was saved before it began"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        group: &dyn GroupView<ObjectStore>,
    ) -> Verdict {
        let expected = |store, job| self.expected.get(&(node, store, job)).and_then(|&(_, saved)| saved);
        let (store, problem) = match *event {
            Event::Saved { store, point } => {
                self.forget_wiped(store, group);
                // The confirmation of a backup can arrive after a wipe has destroyed it.
                if self.wiped.contains_key(&store) && !has(group.part(store), point) {
                    return Verdict::Ok;
                }
                let latest = self.saved.entry(store).or_default();
                *latest = point.max(*latest);
                return Verdict::Ok;
            }
            Event::Restoring { store, job } => {
                self.forget_wiped(store, group);
                self.expected.insert((node, store, job), (at, self.saved.get(&store).copied()));
                return Verdict::Ok;
            }
            Event::Restored { store, job, target, point, took, age, .. } => {
                self.drills.extend((job == Job::Drill).then_some((age, took)));
                let missed = expected(store, job).filter(|&saved| target == Target::Latest && point < saved);
                (
                    store,
                    missed.map(|saved| format!("{saved:?} was saved, but {node} restored only {point:?}")),
                )
            }
            Event::RestoreFailed { store, error: RestoreError::Damaged(ref key), .. } => {
                (store, Some(format!("{node} found {key} missing or damaged")))
            }
            Event::RestoreFailed { store, job, error: RestoreError::Empty }
                if expected(store, job).is_some() =>
            {
                (
                    store,
                    expected(store, job)
                        .map(|saved| format!("{saved:?} was saved, but {node} found no backup")),
                )
            }
            _ => return Verdict::Ok,
        };
        let (Event::Restored { job, .. } | Event::RestoreFailed { job, .. }) = *event else {
            return Verdict::Ok;
        };
        let began = self.expected.get(&(node, store, job)).map_or(Time::ZERO, |&(began, _)| began);
        store_verdict(self.name(), at, (store, began), problem, &mut self.cases, group)
    }

    fn figures(&self) -> Vec<Figure> {
        let mut figures = vec![Figure::count("restore drills", self.drills.len() as f64)];
        if let Some((age, took)) = self.drills.iter().copied().reduce(|a, b| (a.0.max(b.0), a.1.max(b.1))) {
            figures.push(
                Figure::time("drill RPO", age).about("the greatest age of the newest backup in a drill"),
            );
            figures.push(Figure::time("drill RTO", took).about("the slowest restore in a drill"));
        }
        figures
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}
