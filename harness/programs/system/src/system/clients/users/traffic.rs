//! The requests of HTTP that users send in turn, whether or not earlier ones have ended.

use std::net::SocketAddrV4;

use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_explore::resilience::Loss;
use stormglass_files::programs::{Entry, UserRequest};

use super::links::Fetch;
use super::requests::{bytes, read_back, title};
use super::requests::{count_values, repeats, unique_values};
use super::visits::{Step, Visits};
use crate::system::host::calls::error_of_answer;

/// At most this many of the things that were created are read again: the first ones, which the faults have met.
const MOST_READ_BACK: usize = 40;

#[derive(Clone, Default)]
pub(super) struct Traffic {
    requests: Vec<(Entry, UserRequest)>,
    /// The time between two requests, and that of the next one; `None` while none are sent.
    pub(super) pace: Option<(Duration, Time)>,
    turn: usize,
    sent: u64,
    open: Vec<Open>,
    created: Vec<Created>,
    /// For each request, how many of its acknowledgements have lacked the value by which `then` finds the thing.
    nameless: SortedMap<usize, usize>,
    /// The kinds of requests that have got the error of a server which they got in the rehearsal too, with its status and their number.
    pub(super) broken: SortedMap<String, (u16, usize)>,
}

#[derive(Clone)]
struct Open {
    fetch: Fetch,
    began: Time,
    number: u64,
    purpose: Purpose,
}

#[derive(Clone, Copy)]
enum Purpose {
    /// With the index of the request.
    Request(usize),
    Then(usize),
    /// With the index of what was created.
    Check(usize),
}

/// Something whose creation was acknowledged.
#[derive(Clone)]
struct Created {
    request: usize,
    read: UserRequest,
    /// A value of its request that a read must repeat.
    echo: Option<String>,
    /// After the recovery: whether it exists, if the answer says so.
    exists: Option<Option<bool>>,
    /// Whether a later thing has got its name.
    is_replaced: bool,
}

impl Created {
    fn may_appear(&self) -> bool {
        !self.is_replaced && self.exists != Some(Some(true))
    }
}

/// Whether a status sends the client elsewhere.
pub(crate) const fn is_redirect(status: u16) -> bool {
    matches!(status, 301..=303 | 307 | 308)
}

impl Traffic {
    pub(super) fn begin(&mut self, every: Duration, step: &Step<'_>) {
        let visits = step.rehearsed.requests.iter();
        self.requests = visits.map(|visit| (visit.entry.clone(), step.stack.request(visit))).collect();
        self.pace = (!self.requests.is_empty()).then_some((every, step.now));
    }

    /// How long it takes to send each request once.
    pub(super) fn round(&self) -> Duration {
        self.pace.map_or(Duration::ZERO, |(every, _)| every * self.requests.len() as u64)
    }

    /// When the oldest request began that is still open.
    pub(super) fn oldest(&self) -> Option<Time> {
        self.open.first().map(|it| it.began)
    }

    pub(super) fn proceed(&mut self, step: &mut Step<'_>, visits: &mut Visits) {
        if let Some((every, due)) = self.pace.filter(|&(_, due)| due <= step.now) {
            let index = self.turn % self.requests.len();
            (self.turn, self.pace) = (self.turn + 1, Some((every, (due + every).max(step.now))));
            self.send(index, &self.requests[index].1.clone(), Purpose::Request(index), step);
        }
        let mut index = 0;
        while let Some(open) = self.open.get_mut(index) {
            let Some(result) = open.fetch.poll(step.network, step.now) else {
                index += 1;
                continue;
            };
            let Open { began, number, purpose, .. } = self.open.remove(index);
            let status = result.as_ref().ok().map(|answer| answer.status);
            let line = match purpose {
                Purpose::Request(request) => &self.requests[request].1.request,
                Purpose::Then(request) => self.requests[request].1.then.as_ref().expect("it has been sent"),
                Purpose::Check(created) => {
                    let created = &mut self.created[created];
                    let is_whole = |body: &[u8]| {
                        let usual = step.rehearsed.requests[created.request].values.unwrap_or(0);
                        (usual == 0 || count_values(body) * 2 > usual)
                            && created.echo.as_ref().is_none_or(|it| repeats(body, it))
                    };
                    created.exists = Some(
                        result
                            .ok()
                            .filter(|it| matches!(it.status, 200..300 | 404 | 410))
                            .map(|it| it.status < 300 && is_whole(&it.body)),
                    );
                    continue;
                }
            };
            let (Purpose::Request(request) | Purpose::Then(request)) = purpose else { continue };
            let error = match &result {
                Ok(answer) if is_redirect(answer.status) && step.rehearsed.requests[request].is_direct => {
                    Some(answer.status.to_string())
                }
                Ok(answer) => error_of_answer(answer.status, &answer.body),
                Err(error) => Some(error.clone()),
            };
            let is_usual =
                error.as_ref().is_some_and(|it| step.rehearsed.requests[request].usual.contains(it));
            let error = error.filter(|_| !is_usual);
            let is_acknowledged = error.is_none();
            match status {
                Some(status @ 500..) if is_usual => {
                    self.broken.entry(title(line)).or_insert((status, 0)).1 += 1;
                }
                _ => visits.add(title(line), began..step.now, error, status),
            }
            if let (Purpose::Request(request), Some(200..300), Ok(answer)) = (purpose, status, result)
                && is_acknowledged
                && self.requests[request].1.then.is_some()
            {
                let Some(read) = read_back(&self.requests[request].1, &answer.body) else {
                    *self.nameless.entry(request).or_default() += 1;
                    continue;
                };
                self.send(request, &read, Purpose::Then(request), step);
                let echo = step.rehearsed.requests[request].echo.and_then(|index| {
                    unique_values(&self.requests[request].1, number).into_iter().nth(index)
                });
                self.note_created(request, read, echo);
            }
        }
    }

    /// If it has the name of an earlier thing, a counter has begun again, and that thing is lost. Some requests always use one name.
    fn note_created(&mut self, request: usize, read: UserRequest, echo: Option<String>) {
        let has_names =
            self.created.iter().any(|it| it.request == request && it.read.request != read.request);
        let same = self
            .created
            .iter_mut()
            .filter(|it| has_names && it.request == request && it.read.request == read.request);
        same.for_each(|it| (it.exists, it.is_replaced) = (Some(Some(false)), true));
        self.created.push(Created { request, read, echo, exists: None, is_replaced: false });
    }

    /// Reads the next thing that was created. Returns whether all have been read.
    pub(super) fn check_created(&mut self, step: &mut Step<'_>) -> bool {
        self.created.truncate(MOST_READ_BACK);
        let next = self.created.iter().position(|it| it.exists.is_none());
        if let Some(index) = next.filter(|_| self.open.is_empty()) {
            let Created { request, read, .. } = self.created[index].clone();
            self.send(request, &read, Purpose::Check(index), step);
            _ = self.open.last_mut().map(|it| it.fetch.poll(step.network, step.now));
        }
        next.is_none()
    }

    /// Whether a second read could find something that the first one has missed.
    pub(super) fn has_misses(&self) -> bool {
        self.created.iter().any(Created::may_appear)
    }

    pub(super) fn forget_misses(&mut self) {
        self.created.iter_mut().filter(|it| it.may_appear()).for_each(|it| it.exists = None);
    }

    pub(super) fn losses(&self) -> Vec<Loss> {
        let of_request = |(index, (_, request)): (usize, &(Entry, UserRequest))| {
            let mut own = Vec::from_iter(
                self.created.iter().filter(|it| it.request == index).map(|it| it.exists.flatten()),
            );
            own.extend(std::iter::repeat_n(None, self.nameless.get(&index).copied().unwrap_or(0)));
            let lost = own.iter().filter(|it| **it == Some(false)).count();
            let is_known = lost > 0 || !own.contains(&None);
            (!own.is_empty()).then(|| Loss {
                is_request: true,
                allowed: Some(0),
                place: title(&request.request),
                written: own.len(),
                lost: is_known.then_some(lost),
            })
        };
        self.requests.iter().enumerate().filter_map(of_request).collect()
    }

    fn send(&mut self, index: usize, request: &UserRequest, purpose: Purpose, step: &mut Step<'_>) {
        let (entry, written) = (&self.requests[index].0, &step.stack.written);
        self.sent += 1;
        let to = SocketAddrV4::new(step.address_of(&entry.to, self.turn / self.requests.len()), entry.port);
        let fetch = Fetch::new(
            step.network,
            to,
            bytes(request, entry, written, self.sent),
            step.now + written.timeout,
        );
        self.open.push(Open { fetch, began: step.now, number: self.sent, purpose });
    }
}
