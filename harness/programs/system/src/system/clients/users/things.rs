//! What the requests of the users have created, and whether it is still there after the recovery.

use stormglass_core::time::Time;
use stormglass_explore::resilience::Loss;
use stormglass_files::programs::UserRequest;
use stormglass_files::programs::rehearsed::Visit;

use super::HttpAnswer;
use super::comparing::{self, Fields, SAMPLES, Versions};
use super::replacing::Replaced;
use super::requests::{count_values, filled, repetitions, title, unique_values};

/// At most this many things of each request are read again: the first half of them, and the last.
const MOST_READ_BACK: usize = 200;

/// The acknowledged writes of one request, in their order.
#[derive(Clone, Default)]
pub(super) struct Things {
    all: Vec<Thing>,
    /// How many acknowledgements have lacked the value by which `then` finds the thing.
    nameless: usize,
    pub(super) replaced: Replaced,
}

#[derive(Clone)]
struct Thing {
    read: UserRequest,
    /// A value of its request that a read must repeat.
    echo: Option<String>,
    /// Whether that value is in the read's own path, and the first answer had it more than once. A search repeats its query also without a hit.
    is_searched: bool,
    /// Whether the read has such a value in its query, so that it must keep its hits.
    has_query: bool,
    versions: Versions,
    /// After the recovery: whether it exists, if the answer says so.
    exists: Option<Option<bool>>,
    /// Whether its last read has got the error of a server.
    is_broken: bool,
    /// A list that its last read has lost, and that things of its age have in the rehearsal.
    emptied: Option<String>,
    /// Whether a later thing has got its name.
    is_replaced: bool,
}

impl Things {
    /// Adds what the request with this number has created, and returns its index.
    pub(super) fn add(
        &mut self,
        (request, number): (&UserRequest, u64),
        (answer, read): (&[u8], UserRequest),
        (visit, created): (&Visit, Time),
    ) -> usize {
        // If it has the name of an earlier thing, a counter has begun again, and that thing is lost.
        if self.all.iter().any(|it| it.read.request != read.request) {
            let same = self.all.iter_mut().filter(|it| it.read.request == read.request);
            same.for_each(|it| (it.exists, it.is_replaced) = (Some(Some(false)), true));
        }
        self.replaced.acknowledge(number);
        let values = unique_values(request, number);
        let has_query =
            read.request.split_once('?').is_some_and(|(_, query)| values.iter().any(|it| query.contains(it)));
        let echo = visit.echo.and_then(|index| values.into_iter().nth(index));
        let sent = Fields::of(filled(&request.body, number).as_bytes());
        let versions = Versions { created, sent, answered: Fields::of(answer), ..Versions::default() };
        self.all.push(Thing {
            read,
            echo,
            is_searched: false,
            has_query,
            versions,
            exists: None,
            is_broken: false,
            emptied: None,
            is_replaced: false,
        });
        self.all.len() - 1
    }

    pub(super) const fn add_nameless(&mut self) {
        self.nameless += 1;
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// The request that reads the value which the next write will replace.
    pub(super) fn replaced_read(&self) -> Option<UserRequest> {
        self.all.last().filter(|_| self.replaced.is_read_first()).map(|it| it.read.clone())
    }

    pub(super) fn note_first_read(&mut self, index: usize, body: &[u8]) {
        let thing = &mut self.all[index];
        thing.versions.first = Fields::of(body);
        thing.is_searched = thing
            .echo
            .as_ref()
            .is_some_and(|it| thing.read.request.contains(it) && repetitions(body, it) > 1);
    }

    pub(super) fn note_last_read(&mut self, index: usize, answer: Option<&HttpAnswer>, visit: &Visit) {
        // Some requests always use one name, and each of them replaces the values of the last.
        let has_names = self.all.iter().any(|it| it.read.request != self.all[0].read.request);
        self.all[index].is_broken = answer.is_some_and(|it| it.status >= 500);
        let may_redirect = !visit.is_direct && visit.echo.is_some();
        let answer = answer
            .filter(|it| matches!(it.status, 200..300 | 404 | 410) || may_redirect && it.content().is_some());
        let found = answer.and_then(HttpAnswer::content);
        let is_gone = index + 1 == self.all.len() && found.is_some_and(|it| self.replaced.is_missing_in(it));
        let (thing, usual) = (&mut self.all[index], visit.values.unwrap_or(0));
        thing.versions.last = found.filter(|_| has_names).map(Fields::of).unwrap_or_default();
        let emptied = thing.versions.emptied_list();
        thing.emptied = emptied.filter(|_| found.is_some_and(|it| count_values(it) < usual)).cloned();
        let is_whole = |body: &[u8]| {
            (usual == 0 || count_values(body) * 2 > usual)
                && !(thing.has_query && (emptied.is_some() || thing.versions.has_lost_its_total()))
                && thing.echo.as_ref().is_none_or(|it| repetitions(body, it) > usize::from(thing.is_searched))
                && !thing.versions.is_emptied()
        };
        thing.exists = Some(answer.map(|_| found.is_some_and(is_whole) && !is_gone));
    }

    /// The next thing to read, with its index. No request may be open.
    pub(super) fn unread(&mut self) -> Option<(usize, UserRequest)> {
        if self.all.len() > MOST_READ_BACK {
            self.all.drain(MOST_READ_BACK / 2..self.all.len() - MOST_READ_BACK / 2);
        }
        self.all.iter().position(|it| it.exists.is_none()).map(|index| (index, self.all[index].read.clone()))
    }

    fn versions(&self) -> Vec<&Versions> {
        self.all.iter().map(|it| &it.versions).collect()
    }

    /// The things from which a second read could get more than the first one has.
    fn misses(&self) -> Vec<usize> {
        let stuck = comparing::stuck_field(&self.versions()).map_or(usize::MAX, |(index, _)| index);
        let may_change = |&index: &usize| {
            !self.all[index].is_replaced && (self.all[index].exists != Some(Some(true)) || index >= stuck)
        };
        (0..self.all.len()).filter(may_change).collect()
    }

    pub(super) fn has_misses(&self) -> bool {
        !self.misses().is_empty()
    }

    pub(super) fn forget_misses(&mut self) {
        self.misses().into_iter().for_each(|index| self.all[index].exists = None);
    }

    pub(super) fn loss(&self, title: String) -> Option<Loss> {
        // If a later thing can be read, the error of an earlier one is no outage.
        let last_found = self.all.iter().rposition(|it| it.exists == Some(Some(true))).unwrap_or(0);
        let broken =
            self.all[..last_found].iter().filter(|it| it.is_broken && it.exists == Some(None)).count();
        let lost = broken + self.all.iter().filter(|it| it.exists == Some(Some(false))).count();
        let is_known =
            lost > 0 || self.nameless == 0 && self.all.iter().all(|it| it.exists.flatten().is_some());
        let written = self.all.len() + self.nameless;
        (written > 0).then_some(Loss {
            is_request: true,
            allowed: Some(0),
            place: title,
            written,
            lost: is_known.then_some(lost),
        })
    }

    /// A value that only the first of them has.
    pub(super) fn first_value(&self) -> Option<&str> {
        self.all.first()?.echo.as_deref()
    }

    /// The name of a field by which all of them still wait.
    pub(super) fn waiting(&self) -> Option<String> {
        comparing::waiting_field(&self.versions()).map(|it| comparing::name(it))
    }

    pub(super) fn doubts(&self, request: &UserRequest) -> Vec<String> {
        let (title, has_id) =
            (title(&request.request), request.then.as_ref().is_some_and(|it| it.contains("{/")));
        let is_one =
            self.all.len() > SAMPLES && self.all.iter().all(|it| it.read.request == self.all[0].read.request);
        let is_canned = has_id && is_one && !unique_values(request, 0).is_empty();
        let canned =
            is_canned.then(|| format!("each `{title}` gets the same id, although their bodies differ"));
        let is_shown = self.replaced.is_followed() || self.all.iter().any(|it| it.echo.is_some());
        let ignored = comparing::ignored_field(&self.versions()).filter(|_| !is_shown).map(|it| {
            format!("each `{title}` writes another {}, and all reads show the same", comparing::name(it))
        });
        let emptied = self.all.iter().find_map(|it| it.emptied.as_ref()).map(|it| {
            format!("the list {} of something that `{title}` has created is now empty", comparing::name(it))
        });
        comparing::doubts(&title, &self.versions())
            .into_iter()
            .chain(canned)
            .chain(ignored)
            .chain(emptied)
            .collect()
    }
}
