//! Messages from the sender to the schedule, where they wait for their arrival.

use stormglass_core::id::Address;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::CausalId;
use stormglass_core::system::System;
use stormglass_core::time::Duration;
use stormglass_core::trace::{DropReason, Kind};
use stormglass_plan::fault::{Fault, Hold, Release};

use super::World;
use super::effects::Step;
use crate::encoding::{decode, encode, encoded_size, flip_bits, verified, with_checksum};
use crate::network::{Corruption, Fate, HeldMessage, Loss, Traffic};
use crate::queue::{FOLLOW_UP, Key};
use crate::schedule::Event;

impl<S: System> World<S> {
    #[inline(always)]
    pub(super) fn send(&mut self, step: &Step, id: CausalId, to: Address, message: S::Message) {
        let to = self.count_sent(step, to);
        match self.network.uniform_fate(id) {
            Some(delay) if !self.plan.wire && step.host != to => {
                let key = Key::new(self.schedule.now() + delay, id);
                self.schedule.push(key, Event::Deliver { to, from: step.address, message });
            }
            _ => self.send_on_any_link(step, id, to, message),
        }
    }

    /// Counts a message, and returns the host that it is sent to.
    #[inline(always)]
    pub(super) fn count_sent(&mut self, step: &Step, to: Address) -> u32 {
        let Some(index) = self.plan.cluster.index_of(to) else { unknown_receiver(step.address, to) };
        self.ledger.stats_mut().sent += 1;
        index as u32
    }

    #[inline(never)]
    pub(super) fn send_on_any_link(&mut self, step: &Step, id: CausalId, to: u32, message: S::Message) {
        if S::HAS_OS
            && (self.loses_forgotten(step, id, to, &message) || self.intercepts(step, id, to, &message))
        {
            return;
        }
        if self.network.has_filters() {
            self.network.traffic = match S::OPERATING_SYSTEM {
                Some(os) => os.ports(&message).map_or(Traffic::Unknown, Traffic::Packet),
                None => Traffic::of(&message),
            };
        }
        if self.plan.wire {
            return self.send_encoded(step, id, to, &message);
        }
        // A message from a host to itself does not use the network.
        let fate = if step.host == to {
            Fate::Arrives(Duration::ZERO)
        } else {
            let size =
                if self.network.needs_size() { encoded_size(&message, &mut self.network.buffer) } else { 0 };
            self.fate(step, id, to, size)
        };
        match fate {
            Fate::Arrives(delay) => {
                let key = Key::new(self.schedule.now() + delay, id);
                self.schedule.push(key, Event::Deliver { to, from: step.address, message });
            }
            rare => self.apply_fate(step, id, to, message, rare),
        }
    }

    #[inline(always)]
    fn fate(&mut self, step: &Step, id: CausalId, to: u32, size: u64) -> Fate {
        let fate = self.network.fate(step.host, to, id, size, self.schedule.now());
        while let Some(choice) = self.network.choices.pop() {
            self.record(|world| {
                world.general_record(Kind::Fault, id.child(FOLLOW_UP - 1), format!("only chooses {choice}"))
            });
        }
        match fate {
            Fate::Arrives(_) if self.exchanges.is_some() && self.is_awaited(step.address, to) => {
                Fate::Arrives(Duration::ZERO)
            }
            _ => fate,
        }
    }

    /// Encodes a message and decodes it again. The receiver gets the same message, unless a fault flips bits.
    #[inline(never)]
    fn send_encoded(&mut self, step: &Step, id: CausalId, to: u32, message: &S::Message) {
        let checksum = self.system.checksum();
        let mut bytes = with_checksum(encode(message), checksum);
        let mut fate = match step.host == to {
            true => Fate::Arrives(Duration::ZERO),
            false => self.fate(step, id, to, bytes.len() as u64),
        };
        let mut corrupted_by = None;
        if let Fate::Corrupted(delay, Corruption { fault, bits }) = fate {
            flip_bits(&mut bytes, bits, id.child(self.plan.faults[fault].id).child(FOLLOW_UP));
            (fate, corrupted_by) = (Fate::Arrives(delay), Some(fault));
        }
        match (verified(&bytes, checksum).and_then(decode::<S::Message>), corrupted_by) {
            (Some(message), _) => self.apply_fate(step, id, to, message, fate),
            (None, Some(fault)) => {
                self.count_dropped(fault, 1);
                self.record_drop(step.address, to, id, step.id, DropReason::Undecodable);
            }
            (None, None) => panic!(
                "a {} cannot be decoded after it was encoded: {message:?}",
                std::any::type_name::<S::Message>()
            ),
        }
    }

    #[inline(never)]
    fn apply_fate(&mut self, step: &Step, id: CausalId, to: u32, message: S::Message, fate: Fate) {
        let (now, from) = (self.schedule.now(), step.address);
        match fate {
            Fate::Arrives(delay) => {
                self.schedule.push_rare(Key::new(now + delay, id), Event::Deliver { to, from, message });
            }
            Fate::ArrivesTwice(first, second) => {
                self.ledger.stats_mut().duplicated += 1;
                self.record_cause(id.child(0), id);
                let copy = Event::Deliver { to, from, message: message.clone() };
                self.schedule.push_rare(Key::new(now + second, id.child(0)), copy);
                self.schedule.push_rare(Key::new(now + first, id), Event::Deliver { to, from, message });
            }
            Fate::Corrupted(..) => unreachable!("only encoded messages are corrupted"),
            Fate::Held(fault) => self.held.hold(HeldMessage { fault, to, from, message, id }),
            Fate::Lost(loss) => {
                self.ledger.stats_mut().dropped += 1;
                self.record_drop(from, to, id, step.id, loss.reason());
                if S::HAS_OS
                    && let Some(message) = S::OPERATING_SYSTEM
                        .and_then(|os| os.refusal(&message))
                        .filter(|_| loss == Loss::Refused)
                {
                    let answer = id.child(FOLLOW_UP);
                    self.record_cause(answer, id);
                    let key = Key::new(now + self.network.delay(to, step.host, answer), answer);
                    self.schedule
                        .push_rare(key, Event::Deliver { to: step.host, from: self.address(to), message });
                }
            }
        }
    }

    /// Releases the messages of the faults for which `is_released` returns `true`. They arrive after a new delay.
    pub(super) fn release(&mut self, is_released: &dyn Fn(usize, &Release) -> bool) {
        let faults = &self.plan.faults;
        let released = self.held.release(|fault| match faults[fault].inject.unlimited() {
            Fault::Hold(Hold { until, .. }) => is_released(fault, until),
            _ => false,
        });
        for HeldMessage { to, from, message, id, .. } in released {
            let released_id = id.child(FOLLOW_UP);
            self.record_cause(released_id, id);
            let delay = self.network.delay(self.index_of(from), to, released_id);
            let key = Key::new(self.now() + delay, released_id);
            self.schedule.push_rare(key, Event::Deliver { to, from, message });
        }
    }

    /// Delivers a held message at once, but after those that were delivered in this way before.
    pub(super) fn deliver_in_order(&mut self, HeldMessage { to, from, message, id, .. }: HeldMessage<S>) {
        self.held.last_arrival = self.held.last_arrival.max(self.now()) + Duration::from_nanos(1);
        self.record_cause(id.child(FOLLOW_UP), id);
        self.schedule.push_rare(
            Key::new(self.held.last_arrival, id.child(FOLLOW_UP)),
            Event::Deliver { to, from, message },
        );
    }

    /// Counts messages that a fault has lost.
    pub(crate) fn count_dropped(&mut self, fault: usize, messages: u64) {
        self.ledger.stats_mut().dropped += messages;
        self.faults.effect(fault).dropped += messages;
    }
}

impl Loss {
    fn reason(self) -> DropReason {
        match self {
            Loss::Chance => DropReason::Random,
            Loss::Cut => DropReason::LinkCut,
            Loss::Refused => DropReason::Refused,
            Loss::Overflow => DropReason::QueueFull,
        }
    }
}

#[cold]
#[inline(never)]
fn unknown_receiver(from: Address, to: Address) -> ! {
    panic!("{from} sends a message to {to}, which is not a member of the cluster")
}
