//! Requests and replies, and the rule that bounds loss.
//!
//! A failover loses only records that no majority of regions has confirmed. So the primary replies only while the oldest of these is
//! younger than `rpo`. A new leader does not know the age of its records, and waits until all are confirmed.

use stormglass_core::id::Address;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::time::{Duration, Time};

use super::Step;
use super::link::Link;
use crate::{
    Acknowledgement, ConflictRule, CrossRegionBug, Mode, Refusal, RegionCommand, Request, StoreEvent,
    StoreMessage, conditions,
};

/// The requests of one leader in one epoch.
#[derive(Clone, Debug, Default)]
pub(super) struct Service {
    pub(super) serving: bool,
    pub(super) lag: Duration,
    /// The length of the stream when this leader found its region active, and the time.
    start: Option<(u64, Time)>,
    /// When each later record was committed.
    committed: Vec<Time>,
    /// The requests without a reply, with their senders.
    pub(super) waiting: Vec<(Address, Request)>,
}

impl Service {
    pub(super) fn on_request(&mut self, from: Address, request: Request, step: &mut Step<'_>) {
        if !self.serving {
            return reply(from, request, Err(refusal(step)), step);
        }
        if !self.waiting.iter().any(|&(_, other)| other == request) {
            let version = match step.setup.settings.conflict_rule {
                ConflictRule::LastWriterWins => step.wall_clock.as_nanos(),
                ConflictRule::MostUpdatesWin => 0,
            };
            step.commands.push(RegionCommand::Request {
                client: request.client,
                sequence: request.sequence.0,
                version,
            });
            step.commands.push(request.op.into());
        }
        if !self.waiting.contains(&(from, request)) {
            self.waiting.push((from, request));
        }
    }

    pub(super) fn refuse_all(self, step: &mut Step<'_>) {
        for (to, request) in self.waiting {
            reply(to, request, Err(refusal(step)), step);
        }
    }

    /// Runs after each input of an active region. It serves only if its stream `is_complete`.
    pub(super) fn advance(&mut self, links: &[Link], is_complete: bool, step: &mut Step<'_>) {
        let (state, settings) = (step.state, &step.setup.settings);
        let stream = state.own_stream();
        let (inherited, _) = *self.start.get_or_insert((stream.len(), step.now()));
        self.committed.resize((stream.len() - inherited) as usize, step.now());
        let confirmed = confirmed(links, step);
        self.lag = self.age_after(confirmed, step);

        let alone = settings.mode == Mode::ActiveActive || settings.is_forced(state.appointment);
        let close = links.iter().filter(|link| self.keeps_up(link, inherited, step)).count();
        let serving = (alone || 1 + close >= step.regions.majority()) && is_complete;
        if serving != self.serving && settings.mode != Mode::ActiveActive {
            step.events.push(match serving {
                true => StoreEvent::Serving(state.appointment, stream.lineage.clone()),
                false => StoreEvent::Suspended(state.region),
            });
        }
        self.serving = serving;
        let limit = confirmed + u64::from(settings.rpo_writes);
        if settings.mode == Mode::Asynchronous && serving && !alone && stream.len() > limit {
            step.reached.push(conditions::TOO_FAR_AHEAD);
        }
        match settings.mode {
            _ if !serving => {}
            _ if alone => self.acknowledge(stream.len(), step),
            Mode::Synchronous if !step.has(CrossRegionBug::AckLocal) => self.acknowledge(confirmed, step),
            _ => self.acknowledge(limit, step),
        }
    }

    /// How long this leader has had the record after a position; zero if there is none.
    fn age_after(&self, position: u64, step: &Step<'_>) -> Duration {
        let (inherited, since) = self.start.unwrap_or_default();
        let committed =
            position.checked_sub(inherited).map_or(Some(&since), |index| self.committed.get(index as usize));
        committed.map_or(Duration::ZERO, |&at| step.now().since(at))
    }

    /// Whether another region answers, and is close enough.
    fn keeps_up(&self, link: &Link, inherited: u64, step: &Step<'_>) -> bool {
        let Some((_, reported)) = link.report else { return false };
        let (settings, silence) = (&step.setup.settings, step.now().since(reported));
        link.cursor >= inherited
            && match settings.mode {
                Mode::Synchronous => silence <= settings.link_timeout,
                _ if step.has(CrossRegionBug::CutOffKeepsServing) && link.live_leader(step).is_none() => true,
                _ if step.has(CrossRegionBug::LagFromHeartbeats) => silence <= settings.rpo,
                _ => silence.max(self.age_after(link.cursor, step)) <= settings.rpo,
            }
    }

    /// Replies to the executed requests up to a position.
    fn acknowledge(&mut self, up_to: u64, step: &mut Step<'_>) {
        let state = step.state;
        self.waiting.retain(|&(to, request)| match state.data.sessions.get(&request.client) {
            Some(session) if session.sequence == request.sequence && session.position <= up_to => {
                // An active region ships a swap as a write, and may have restored the session from that.
                let is_swap = session.ret == KvRet::Written && matches!(request.op, KvOp::Cas { .. });
                let ret = if is_swap { KvRet::Swapped(true) } else { session.ret };
                step.events.push(StoreEvent::Acknowledged(Box::new(Acknowledgement {
                    region: state.region,
                    appointment: state.appointment,
                    request,
                    ret,
                    record: state.own_stream().lineage.at(session.position),
                    clock: step.elapsed,
                })));
                reply(to, request, Ok(ret), step);
                false
            }
            session => session.is_none_or(|session| session.sequence <= request.sequence),
        });
    }
}

/// The position up to which a majority of regions has the stream of this region.
fn confirmed(links: &[Link], step: &Step<'_>) -> u64 {
    let cursor = |link: &Link| {
        if link.region == step.state.region { step.state.own_stream().len() } else { link.cursor }
    };
    let has_majority = |&position: &u64| {
        links.iter().filter(|link| cursor(link) >= position).count() >= step.regions.majority()
    };
    links.iter().map(cursor).filter(has_majority).max().unwrap_or(0)
}

fn refusal(step: &Step<'_>) -> Refusal {
    if step.state.is_appointed() {
        Refusal::Unavailable
    } else {
        Refusal::NotPrimary(step.state.appointment.primary)
    }
}

fn reply(to: Address, request: Request, result: Result<KvRet, Refusal>, step: &mut Step<'_>) {
    step.messages
        .push((to, StoreMessage::Reply { client: request.client, sequence: request.sequence, result }));
}
