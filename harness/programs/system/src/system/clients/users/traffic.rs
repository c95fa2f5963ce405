//! The requests of HTTP that users send in turn, whether or not earlier ones have ended.

use std::net::SocketAddrV4;

use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_explore::resilience::Loss;
use stormglass_files::programs::{Entry, UserRequest};

use super::HttpAnswer;
use super::degrading::Degrading;
use super::links::Fetch;
use super::lists::Lists;
use super::requests::{bytes, confirms, count_values, read_back, title, unique_values};
use super::tallies::{Tallies, Writes};
use super::things::Things;
use super::visits::{Step, Visits};
use crate::system::host::calls::error_of_answer;

#[derive(Clone, Default)]
pub(super) struct Traffic {
    requests: Vec<(Entry, UserRequest)>,
    /// The time between two requests, and that of the next one; `None` while none are sent.
    pub(super) pace: Option<(Duration, Time)>,
    turn: usize,
    sent: u64,
    open: Vec<Open>,
    /// What the answers to each request have shown.
    seen: Vec<Seen>,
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
    /// The read before a write that replaces a value, with the index of the request.
    Before(usize),
    /// The read after a write that was redirected, with the index and the number of the request. A redirect also follows a failure.
    Confirm(usize, u64),
    /// With the indexes of the request and of what it has created.
    Then(usize, usize),
    Check(usize, usize),
}

impl Purpose {
    const fn request(self) -> usize {
        let (Purpose::Request(it)
        | Purpose::Before(it)
        | Purpose::Confirm(it, _)
        | Purpose::Then(it, _)
        | Purpose::Check(it, _)) = self;
        it
    }
}

#[derive(Clone, Default)]
struct Seen {
    things: Things,
    writes: Writes,
    tallies: Tallies,
    lists: Lists,
    degrading: Degrading,
    /// Whether its last answer has lacked most of the values that it had in the rehearsal.
    is_hollow: bool,
}

/// Whether a status sends the client elsewhere.
pub(crate) const fn is_redirect(status: u16) -> bool {
    matches!(status, 301..=303 | 307 | 308)
}

/// Whether all its writes are read back with the same request.
fn has_one_place(request: &UserRequest) -> bool {
    request.then.as_ref().is_some_and(|it| !it.contains('{'))
}

impl Traffic {
    pub(super) fn begin(&mut self, every: Duration, step: &Step<'_>) {
        let visits = step.rehearsed.requests.iter();
        self.requests = visits.map(|visit| (visit.entry.clone(), step.stack.request(visit))).collect();
        self.seen = vec![Seen::default(); self.requests.len()];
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
            match self.seen[index].things.replaced_read().filter(|_| !step.stack.written.allows_losses()) {
                Some(read) => self.send(index, &read, Purpose::Before(index), step),
                None => self.send_request(index, step),
            }
        }
        let mut index = 0;
        while let Some(open) = self.open.get_mut(index) {
            match open.fetch.poll(step.network, step.now) {
                Some(result) => {
                    let open = self.open.remove(index);
                    self.note_result(&open, &result, step, visits);
                }
                None => index += 1,
            }
        }
    }

    fn send_request(&mut self, index: usize, step: &mut Step<'_>) {
        let request = self.requests[index].1.clone();
        self.send(index, &request, Purpose::Request(index), step);
        self.seen[index].writes.sent += 1;
        if has_one_place(&request) {
            self.seen[index].things.replaced.add(self.sent, unique_values(&request, self.sent));
        }
    }

    fn note_result(
        &mut self,
        &Open { began, number, purpose, .. }: &Open,
        result: &Result<HttpAnswer, String>,
        step: &mut Step<'_>,
        visits: &mut Visits,
    ) {
        let (index, status) = (purpose.request(), result.as_ref().ok().map(|answer| answer.status));
        let (request, visit) = (&self.requests[index].1, &step.rehearsed.requests[index]);
        let line = match purpose {
            Purpose::Request(_) => &request.request,
            Purpose::Before(_) | Purpose::Confirm(..) | Purpose::Then(..) => {
                request.then.as_ref().expect("it has been sent")
            }
            Purpose::Check(_, thing) => {
                return self.seen[index].things.note_last_read(thing, result.as_ref().ok(), visit);
            }
        };
        let error = match result {
            Ok(HttpAnswer { status: 404 | 410, .. })
                if matches!(purpose, Purpose::Before(_) | Purpose::Confirm(..)) =>
            {
                None
            }
            Ok(answer) if is_redirect(answer.status) && visit.is_direct => Some(answer.status.to_string()),
            Ok(answer) => error_of_answer(answer.status, &answer.body),
            Err(error) => Some(error.clone()),
        };
        let is_usual = error.as_ref().is_some_and(|it| visit.usual.contains(it));
        let error = error.filter(|_| !is_usual);
        let answer = result.as_ref().ok().filter(|_| error.is_none());
        match status {
            Some(status @ 500..) if is_usual => self.broken.entry(title(line)).or_insert((status, 0)).1 += 1,
            _ => visits.add(title(line), began..step.now, error, status),
        }
        let things = &mut self.seen[index].things;
        let is_redirected = answer.is_some_and(|it| is_redirect(it.status));
        match (purpose, answer.and_then(HttpAnswer::content)) {
            (Purpose::Request(_), _) if is_redirected => {
                if let Some(read) = read_back(request, number, &[]) {
                    self.send(index, &read, Purpose::Confirm(index, number), step);
                }
            }
            (Purpose::Request(_), Some(body)) => self.note_success((index, number), body, step),
            // A missing value is not replaced. If it does not return, the read after the recovery finds it lost.
            (Purpose::Before(_), body)
                if answer.is_some() && !things.replaced.is_missing_in(body.unwrap_or_default()) =>
            {
                self.send_request(index, step);
            }
            (Purpose::Confirm(_, number), Some(body)) if confirms(request, number, body) => {
                let read = read_back(request, number, &[]).expect("it has been sent");
                let thing = things.add((request, number), (&[], read), (visit, step.now));
                self.seen[index].writes.acknowledged += 1;
                self.note_read((index, thing), body);
            }
            (Purpose::Then(_, thing), Some(body)) => self.note_read((index, thing), body),
            _ => {}
        }
    }

    fn note_read(&mut self, (index, thing): (usize, usize), body: &[u8]) {
        let seen = &mut self.seen[index];
        seen.things.note_first_read(thing, body);
        seen.things.replaced.note_read(body);
        if has_one_place(&self.requests[index].1) {
            seen.tallies.observe(body, seen.writes);
            seen.lists.observe(body, true);
        }
    }

    fn note_success(&mut self, (index, number): (usize, u64), body: &[u8], step: &mut Step<'_>) {
        let is_read = |request: &UserRequest| request.request.starts_with("GET ");
        let writes = self.requests.iter().zip(&self.seen).filter(|((_, request), _)| !is_read(request));
        let written = writes.map(|(_, seen)| seen.writes).next();
        let (request, visit, seen) =
            (&self.requests[index].1, &step.rehearsed.requests[index], &mut self.seen[index]);
        seen.writes.acknowledged += 1;
        match read_back(request, number, body) {
            Some(read) => {
                let thing = seen.things.add((request, number), (body, read.clone()), (visit, step.now));
                self.send(index, &read, Purpose::Then(index, thing), step);
            }
            None if request.then.is_some() => seen.things.add_nameless(),
            None if is_read(request) => {
                seen.is_hollow =
                    visit.values.is_some_and(|usual| usual > 0 && count_values(body) * 2 <= usual);
                written.into_iter().for_each(|written| seen.tallies.observe(body, written));
                seen.lists.observe(body, written.is_some());
                seen.degrading.observe(body, written.is_some());
            }
            None => {}
        }
    }

    /// Reads the next thing that was created. Returns whether all have been read.
    pub(super) fn check_created(&mut self, step: &mut Step<'_>) -> bool {
        if !self.open.is_empty() {
            return self.seen.iter().all(|it| it.things.is_empty());
        }
        let next =
            self.seen.iter_mut().enumerate().find_map(|(request, it)| Some((request, it.things.unread()?)));
        let Some((request, (thing, read))) = next else { return true };
        self.send(request, &read, Purpose::Check(request, thing), step);
        _ = self.open.last_mut().map(|it| it.fetch.poll(step.network, step.now));
        false
    }

    /// Whether a second read could find something that the first one has missed.
    pub(super) fn has_misses(&self) -> bool {
        self.seen.iter().any(|it| it.things.has_misses())
    }

    pub(super) fn forget_misses(&mut self) {
        self.seen.iter_mut().for_each(|it| it.things.forget_misses());
    }

    fn titled(&self) -> impl Iterator<Item = (String, &Seen)> {
        self.requests.iter().map(|(_, it)| title(&it.request)).zip(&self.seen)
    }

    pub(super) fn losses(&self) -> Vec<Loss> {
        self.titled().filter_map(|(title, it)| it.things.loss(title)).collect()
    }

    /// The title of a request that succeeds, but without its usual content.
    pub(super) fn hollow(&self) -> Option<String> {
        self.titled().find(|(_, it)| it.is_hollow).map(|(title, _)| title)
    }

    /// The title of a request whose things all still wait, and the field that says so.
    pub(super) fn waiting(&self) -> Option<(String, String)> {
        self.titled().find_map(|(title, it)| Some((title, it.things.waiting()?)))
    }

    /// The title of each request that has created things, with a value that only its first one has.
    pub(super) fn first_values(&self) -> impl Iterator<Item = (String, &str)> {
        self.titled().filter_map(|(title, it)| Some((title, it.things.first_value()?)))
    }

    /// Whether a number that seemed to count the writes has left them.
    pub(super) fn strays(&self) -> bool {
        self.seen.iter().any(|it| it.tallies.strays())
    }

    /// The signs that writes are damaged, although they are still there. A total that changes without a fault is no such sign.
    pub(super) fn doubts(&self, is_calm: bool) -> Vec<String> {
        let of_request = |((_, request), seen): (&(Entry, UserRequest), &Seen)| {
            let tally = seen.tallies.doubt().or_else(|| seen.lists.doubt()).filter(|_| !is_calm);
            let tally = tally.or_else(|| seen.degrading.doubt()).map(|it| {
                format!(
                    "in the answers to `{}`, {it}",
                    title(request.then.as_ref().unwrap_or(&request.request))
                )
            });
            seen.things.doubts(request).into_iter().chain(tally)
        };
        self.requests.iter().zip(&self.seen).flat_map(of_request).collect()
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
