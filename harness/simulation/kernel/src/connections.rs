//! Follows the TCP connections of programs as a proxy would: where requests and answers begin, and what the fault `exchange` does to them.

use fixedbitset::FixedBitSet;
use stormglass_core::network::Segment;
use stormglass_core::sorted::SortedMap;
use stormglass_plan::fault::{Exchange, ExchangeAction};
use stormglass_plan::requests;
use stormglass_plan::trigger::NodeEvent;

#[derive(Clone, Debug, Default)]
pub(crate) struct Connections {
    /// By the numbers of their flows.
    open: SortedMap<u64, Connection>,
    /// The faults that wait for a request, each with its index, its callers and its callees.
    waiting: Vec<(usize, Exchange, FixedBitSet, FixedBitSet)>,
}

#[derive(Clone, Debug)]
pub(crate) struct Connection {
    pub(crate) callee: usize,
    pub(crate) port: u16,
    /// The name of the latest request, and the size of its first segment.
    pub(crate) request: String,
    pub(crate) size: usize,
    /// Whether the caller has sent the latest new bytes.
    is_asking: bool,
    /// How many bytes the caller and the callee have sent, and whether they have ended their streams.
    sent: [u64; 2],
    has_ended: [bool; 2],
    /// The index of the fault that has taken it, and what that does now.
    taken: Option<(usize, State)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    UntilAnswer(ExchangeAction),
    Silent,
    HoldsRequest,
    HoldsAnswer,
    /// With the position of the forged answer.
    Answered(u64),
    Broken,
}

/// What becomes of a segment that is not passed on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Treatment {
    Lose,
    Hold,
    /// Its sender gets a reset. If it is the first, so does its receiver.
    Reset,
    /// Its sender gets a 503 at this position. If it is the first, its receiver gets a reset.
    Answer(u64),
}

/// What one segment has done.
#[derive(Default)]
pub(crate) struct Passage {
    /// Whether it begins a request or an answer.
    pub(crate) begins: Option<NodeEvent>,
    /// With the index of the fault, and whether this is the first segment that the fault affects.
    pub(crate) treatment: Option<(Treatment, usize, bool)>,
}

impl Connections {
    pub(crate) fn await_request(
        &mut self,
        fault: usize,
        exchange: &Exchange,
        from: FixedBitSet,
        to: FixedBitSet,
    ) {
        self.waiting.push((fault, exchange.clone(), from, to));
    }

    pub(crate) fn get(&self, flow: u64) -> Option<&Connection> {
        self.open.get(&flow)
    }

    /// A host sends a segment to another one.
    pub(crate) fn pass(&mut self, flow: u64, (from, to): (usize, usize), segment: Segment<'_>) -> Passage {
        if let Segment::Accepts(port) = segment {
            let (sent, has_ended, request, size) = Default::default();
            let new = Connection {
                callee: from,
                port,
                request,
                size,
                is_asking: false,
                sent,
                has_ended,
                taken: None,
            };
            self.open.entry(flow).or_insert(new);
        }
        let Some(connection) = self.open.get_mut(&flow) else { return Passage::default() };
        let is_of_callee = from == connection.callee;
        let (begins, before) = (connection.follow(is_of_callee, segment), connection.taken);
        if begins == Some(NodeEvent::Request) && connection.taken.is_none() {
            let wanted = self.waiting.iter().position(|(_, exchange, callers, callees)| {
                callers.contains(from) && callees.contains(to) && connection.fits(exchange)
            });
            connection.taken = wanted
                .map(|index| self.waiting.remove(index))
                .map(|(fault, it, ..)| (fault, State::UntilAnswer(it.action)));
        }
        if let (Some((_, state)), Some(event)) = (&mut connection.taken, begins)
            && let State::UntilAnswer(action) = *state
        {
            *state = State::after(action, event, connection.sent[1]);
        }
        let is_first = connection.taken != before;
        let treatment = connection
            .taken
            .and_then(|(fault, state)| Some((state.treat(is_of_callee, segment)?, fault, is_first)));
        if connection.taken.is_none() && (segment == Segment::Resets || connection.has_ended == [true; 2]) {
            self.open.remove(&flow);
        }
        Passage { begins, treatment }
    }

    /// The name of the request whose caller has kept its connection open, although this fault keeps it silent.
    pub(crate) fn awaited_request(&self, fault: usize) -> Option<&str> {
        let silent = self.open.values().find(|it| it.taken == Some((fault, State::Silent)))?;
        (!silent.has_ended[0] && !silent.request.is_empty()).then_some(&silent.request)
    }

    /// A fault ends. Returns whether it has kept a connection silent, which is now broken.
    pub(crate) fn end_fault(&mut self, fault: usize) -> bool {
        self.waiting.retain(|(own, ..)| *own != fault);
        let Some(taken) =
            self.open.values_mut().map(|it| &mut it.taken).find(|it| it.is_some_and(|it| it.0 == fault))
        else {
            return false;
        };
        let was_silent = *taken == Some((fault, State::Silent));
        match taken {
            Some((_, State::Silent)) => *taken = Some((fault, State::Broken)),
            Some((_, State::Answered(_) | State::Broken)) => {}
            _ => *taken = None,
        }
        was_silent
    }
}

impl Connection {
    /// Returns the point if the segment has the first new bytes of a request or of an answer. A greeting of a server is no answer.
    fn follow(&mut self, is_of_callee: bool, segment: Segment<'_>) -> Option<NodeEvent> {
        let side = usize::from(is_of_callee);
        self.has_ended[side] |= matches!(segment, Segment::Ends | Segment::Resets);
        let Segment::Data(position, bytes) = segment else { return None };
        let (known, end) = (self.sent[side], position + bytes.len() as u64);
        self.sent[side] = known.max(end);
        if end <= known || self.is_asking != is_of_callee {
            return None;
        }
        self.is_asking = !is_of_callee;
        if is_of_callee {
            return Some(NodeEvent::Answer);
        }
        (self.request, self.size) = (requests::name(bytes), bytes.len());
        Some(NodeEvent::Request)
    }

    fn fits(&self, Exchange { action, port, request, .. }: &Exchange) -> bool {
        port.is_none_or(|port| port == self.port)
            && request.as_ref().is_none_or(|wanted| requests::begins_with(&self.request, wanted))
            && (*action != ExchangeAction::Answer503 || requests::is_http(&self.request))
    }
}

impl State {
    /// `answered` is the number of bytes that the callee has sent.
    const fn after(action: ExchangeAction, event: NodeEvent, answered: u64) -> State {
        match (action, event) {
            (ExchangeAction::LoseRequest, _) | (ExchangeAction::LoseAnswer, NodeEvent::Answer) => {
                State::Silent
            }
            (ExchangeAction::ResetRequest, _) | (ExchangeAction::ResetAnswer, NodeEvent::Answer) => {
                State::Broken
            }
            (ExchangeAction::DelayRequest, _) => State::HoldsRequest,
            (ExchangeAction::DelayAnswer, NodeEvent::Answer) => State::HoldsAnswer,
            (ExchangeAction::Answer503, _) => State::Answered(answered),
            _ => State::UntilAnswer(action),
        }
    }

    const fn treat(self, is_of_callee: bool, segment: Segment<'_>) -> Option<Treatment> {
        Some(match (self, is_of_callee, segment) {
            (State::HoldsRequest, false, _) | (State::HoldsAnswer, true, _) => Treatment::Hold,
            (State::UntilAnswer(_) | State::HoldsRequest | State::HoldsAnswer, ..) => return None,
            (State::Answered(position), false, Segment::Data(..) | Segment::Ends) => {
                Treatment::Answer(position)
            }
            (State::Silent, ..) | (State::Answered(_), false, _) => Treatment::Lose,
            (State::Broken | State::Answered(_), ..) => Treatment::Reset,
        })
    }
}
