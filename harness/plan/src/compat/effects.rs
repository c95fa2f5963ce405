//! The effects of faults in closed reports. Those have a map by [`Kind`], so the effects of newer kinds are among their figures.

use std::collections::BTreeMap;

use stormglass_core::figure::{Figure, Key};
use stormglass_core::time::Duration;

use crate::effect::{Effect, Effects};
use crate::kind::{Kind, OpenKind};

type Closed = BTreeMap<Kind, (u64, Effect)>;
type Counters = [u64; COUNTERS.len()];

const COUNTERS: [&str; 15] = [
    "faults",
    "dropped",
    "disturbed",
    "downs",
    "down",
    "bytes",
    "torn",
    "syncs",
    "accesses",
    "inputs",
    "delay",
    "clocks",
    "operations",
    "spared",
    "overlapped",
];

/// Returns the map of a closed report, and adds the rest to its figures.
#[must_use]
#[inline]
pub fn to_closed(effects: Effects, figures: &mut Vec<Figure>) -> Closed {
    let mut closed = Closed::new();
    for (kind, (faults, effect)) in effects {
        if let Some(kind) = kind.closed() {
            closed.insert(kind, (faults, effect));
            continue;
        }
        let Effect {
            dropped,
            disturbed,
            downs,
            down,
            bytes,
            torn,
            syncs,
            accesses,
            inputs,
            delay,
            clocks,
            operations,
            spared,
            overlapped,
        } = effect;
        let (down, delay) = (down.as_nanos(), delay.as_nanos());
        let counts: Counters = [
            faults, dropped, disturbed, downs, down, bytes, torn, syncs, accesses, inputs, delay, clocks,
            operations, spared, overlapped,
        ];
        let counts = COUNTERS.into_iter().zip(counts).filter(|&(_, count)| count > 0);
        figures.extend(
            counts.map(|(counter, count)| {
                Figure::keyed(Key::Effect { kind: kind.name(), counter }, count as f64)
            }),
        );
    }
    closed
}

/// The effects of all kinds, from the map of a closed report and the totals of its figures.
#[must_use]
#[inline]
pub fn from_closed(closed: &Closed, figures: &mut dyn Iterator<Item = (&str, f64)>) -> Effects {
    let mut newer: BTreeMap<OpenKind, Counters> = BTreeMap::new();
    for (name, total) in figures {
        if let Key::Effect { kind, counter } = Key::of(name)
            && let Some(&kind) = OpenKind::ALL.iter().find(|it| it.name() == kind)
            && let Some(index) = COUNTERS.iter().position(|&it| it == counter)
        {
            newer.entry(kind).or_default()[index] += total.round() as u64;
        }
    }
    let newer = newer.into_iter().map(|(kind, counts)| {
        let [
            faults,
            dropped,
            disturbed,
            downs,
            down,
            bytes,
            torn,
            syncs,
            accesses,
            inputs,
            delay,
            clocks,
            operations,
            spared,
            overlapped,
        ] = counts;
        let (down, delay) = (Duration::from_nanos(down), Duration::from_nanos(delay));
        (
            kind,
            (
                faults,
                Effect {
                    dropped,
                    disturbed,
                    downs,
                    down,
                    bytes,
                    torn,
                    syncs,
                    accesses,
                    inputs,
                    delay,
                    clocks,
                    operations,
                    spared,
                    overlapped,
                },
            ),
        )
    });
    closed.iter().map(|(kind, sum)| (kind.open(), *sum)).chain(newer).collect()
}
