//! Finds the requests of HTTP that users send: the written ones, or else the pages that a visitor would find.

use std::collections::BTreeSet;
use stormglass_core::finding::Sign;
use stormglass_core::time::{Duration, Time};
use stormglass_files::programs::rehearsed::{Rehearsed, Visit};
use stormglass_files::programs::{Entry, UserRequest};
use stormglass_plan::problem::Problem;
use stormglass_plan::secrets::has_secret;

use super::stage::Stage;
use crate::system::clients::users::is_redirect;
use crate::system::clients::users::{
    Errand, HttpAnswer, NOT_HTTP, TIMEOUT, read_back, request_bytes, request_title,
};
use crate::system::clients::users::{confirms, count_values, repeats, unique_values};
use crate::system::host::calls::error_of_answer;
use crate::system::output::text::excerpt;

/// Each request must work this often, and the rounds are this far apart.
const ROUNDS: usize = 3;
const PAUSE: Duration = Duration::from_secs(1);
/// How long a published port may take to answer, once all services count as ready.
const PATIENCE: Duration = Duration::from_secs(90);
const MOST_PAGES: usize = 4;
/// The numbers of the rehearsal's requests begin here.
const FIRST_NUMBER: u64 = 900_000;
/// A visitor follows no link with one of these words.
const AVOIDED: [&str; 12] = [
    "logout", "log-out", "signout", "sign_out", "delete", "remove", "reset", "shutdown", "stop", "restart",
    "static", "assets",
];

struct Rehearsal<'a, 'r> {
    stage: &'a mut Stage<'r>,
    number: u64,
    /// Whether the requests are guessed. One that gets the error of a server is then sent all the same, so that a check reports it.
    is_guessing: bool,
    /// What the first of those has got.
    broken: Option<String>,
    /// The written requests that never reach their handlers, each with what it gets instead.
    unhandled: BTreeSet<(String, &'static str)>,
    /// What the written requests have created: the index and the number of each, and the request that reads it.
    created: Vec<(Option<usize>, u64, UserRequest)>,
}

/// Why a request is not sent.
struct Failure {
    text: String,
    /// Whether the stack has failed, and has not just refused it.
    is_of_server: bool,
}

pub(super) fn await_entries(stage: &mut Stage<'_>) -> Time {
    let (entries, mut answered, deadline) = (stage.entries(), Time::ZERO, stage.now + PATIENCE);
    let mut rehearsal = Rehearsal {
        stage,
        number: 0,
        is_guessing: false,
        broken: None,
        unhandled: BTreeSet::new(),
        created: Vec::new(),
    };
    for entry in &entries {
        let (node, mut has_waited) = (rehearsal.stage.nodes_of(&entry.to)[0], false);
        loop {
            let (ports, is_running) = rehearsal
                .stage
                .node(node)
                .map(|it| (it.host.listening_ports(), it.is_running()))
                .unwrap_or_default();
            let listens = entries.iter().any(|it| it.to == entry.to && ports.contains(&it.port));
            let is_database = crate::probes::KINDS.iter().any(|kind| kind.port == entry.port);
            let is_starting = match ports.contains(&entry.port) {
                true => {
                    !is_database
                        && rehearsal.fetch(entry, &page("/")).is_ok_and(|it| (502..=504).contains(&it.status))
                }
                false => is_running && !listens,
            };
            if !is_starting || rehearsal.stage.now >= deadline {
                answered = if has_waited && !is_starting { rehearsal.stage.now } else { answered };
                break;
            }
            has_waited = true;
            rehearsal.stage.wait(PAUSE);
        }
    }
    answered
}

/// Returns when each round began, and when the last one ended. `databases` are the services that get no request of HTTP.
///
/// # Errors
/// If a request fails that the user has written.
pub(super) fn rehearse(
    stage: &mut Stage<'_>,
    databases: &[String],
    rehearsed: &mut Rehearsed,
) -> Result<Vec<Time>, Problem> {
    let (mut entries, written) = (stage.entries(), stage.stack().written.clone());
    entries.retain(|entry| !databases.contains(&entry.to));
    let is_guessing = written.requests.is_none() || written.made_from.is_some();
    let mut rehearsal = Rehearsal {
        stage,
        number: FIRST_NUMBER,
        is_guessing,
        broken: None,
        unhandled: BTreeSet::new(),
        created: Vec::new(),
    };
    let (mut visits, mut failures) = (Vec::new(), Vec::new());
    for (index, request) in written.written_requests().iter().enumerate() {
        match rehearsal.place(request, &entries) {
            Ok(entry) => visits.push(Visit {
                entry,
                written: Some(index),
                page: String::new(),
                reads_back: request.then.is_some(),
                values: None,
                echo: None,
                is_direct: true,
                usual: Vec::new(),
            }),
            Err(failure) => failures.push((Some(index), request_title(&request.request), failure)),
        }
    }
    if written.requests.is_none() || written.made_from.is_some() && visits.is_empty() {
        entries
            .iter()
            .for_each(|entry| visits.extend(rehearsal.pages(entry, &mut failures, &mut rehearsed.guesses)));
    }
    let mut rounds = Vec::new();
    for _ in 0..if visits.is_empty() { 0 } else { ROUNDS } {
        rounds.push(rehearsal.stage.now);
        visits.retain_mut(|visit| {
            let request = rehearsal.stage.stack().request(visit);
            let result = rehearsal.visit(visit, &request, &mut failures);
            result
                .map_err(|failure| failures.push((visit.written, request_title(&request.request), failure)))
                .is_ok()
        });
        rehearsal.stage.wait(PAUSE);
    }
    rounds.push(rehearsal.stage.now);
    let has_writes = visits.iter().any(|it| !rehearsal.stage.stack().request(it).request.starts_with("GET "));
    for visit in visits.iter_mut().filter(|it| !it.reads_back && has_writes) {
        rehearsal.read_at_rest(visit);
    }
    visits.iter_mut().filter(|it| it.reads_back).for_each(|it| rehearsal.learn_content(it));

    if let Some((Some(index), title, failure)) = failures.first().filter(|_| written.made_from.is_none()) {
        let message = format!("without any fault, `{title}` fails: {}", failure.text);
        return Err(Problem::new(format!("params.stack.requests[{index}]"), message));
    }
    describe(&visits, &failures, rehearsal.stage, rehearsed);
    rehearsed.guesses.extend(rehearsal.broken);
    for (title, what) in rehearsal.unhandled {
        let text = format!("`{title}` {what}");
        rehearsed.untested.push(Sign::UnsentRequest.note(title, text));
    }
    rehearsed.requests = visits;
    Ok(rounds)
}

type Failures = Vec<(Option<usize>, String, Failure)>;

fn describe(visits: &[Visit], failures: &Failures, stage: &Stage<'_>, rehearsed: &mut Rehearsed) {
    let stack = stage.stack();
    let listed = |titles: Vec<String>| {
        let more = titles
            .len()
            .checked_sub(6)
            .filter(|&more| more > 0)
            .map(|more| format!(" and {more} more"))
            .unwrap_or_default();
        format!("{}{more}", titles[..titles.len().min(6)].join(", "))
    };
    let mut entries = Vec::from_iter(visits.iter().map(|it| (&it.entry, it.written.is_some())));
    entries.dedup();
    for (entry, is_written) in entries {
        let own = visits
            .iter()
            .filter(|it| it.entry == *entry)
            .map(|it| format!("`{}`", request_title(&stack.request(it).request)));
        let origin = match (&stack.written.made_from, is_written) {
            (Some(file), true) => format!(", from {file}"),
            (None, true) => String::new(),
            _ => "; other requests can be written under `requests`, or in an OpenAPI file".to_owned(),
        };
        let guess =
            format!("users send {} to port {} of `{}`{origin}", listed(own.collect()), entry.port, entry.to);
        rehearsed.guesses.extend((!rehearsed.guesses.contains(&guess)).then_some(guess));
    }
    let (failed, refused): (Vec<_>, Vec<_>) = failures.iter().partition(|(.., it)| it.is_of_server);
    for (_, title, failure) in failed {
        let text = format!(
            "`{title}` fails without any fault, and is not sent; if users never send it, list theirs under `requests`. The error"
        );
        rehearsed.untested.push(Sign::UnsentRequest.note(title, text).quoting(&failure.text));
    }
    let writes = |title: &str| ["POST ", "PUT ", "PATCH "].iter().any(|it| title.starts_with(it));
    if let Some((_, title, failure)) = refused.iter().find(|(_, title, _)| writes(title))
        && !visits.iter().any(|it| writes(&stack.request(it).request))
        && rehearsed.suite.is_none()
    {
        let text = format!(
            "each operation that writes is refused, so no write is tested; write one that works under `requests`. `{title}` gets"
        );
        rehearsed.untested.push(Sign::UnsentRequest.note("writes", text).quoting(&failure.text));
    }
    if let Some((_, _, failure)) = refused.first() {
        let all = listed(refused.iter().map(|(_, title, _)| format!("`{title}`")).collect());
        rehearsed.guesses.push(format!(
            "these requests are refused, and are not sent: {all}; the first one: {}",
            failure.text
        ));
    }
    if !stack.written.left_out.is_empty() {
        rehearsed
            .guesses
            .push(format!("these operations are left out: {}", listed(stack.written.left_out.clone())));
    }
}

/// The status, and the body unless that is a page.
fn quoted(answer: &HttpAnswer) -> String {
    let body = Some(answer.body.trim_ascii()).filter(|it| !it.starts_with(b"<")).unwrap_or_default();
    format!("{} {}", answer.status, excerpt(body)).trim_end().to_owned()
}

fn page(path: &str) -> UserRequest {
    UserRequest::new(format!("GET {path}"))
}

impl Rehearsal<'_, '_> {
    fn fetch(&mut self, entry: &Entry, request: &UserRequest) -> Result<HttpAnswer, String> {
        self.number += 1;
        let bytes = request_bytes(request, entry, &self.stage.stack().written, self.number);
        match self
            .stage
            .send(Errand::Fetch(Stage::address(self.stage.nodes_of(&entry.to)[0], entry.port), bytes))
        {
            Errand::Fetched(result) => result,
            _ => Err(TIMEOUT.to_owned()),
        }
    }

    /// The answer, if its status is less than `bad`, or if it is the error of a server at a guessed request.
    fn judged(&mut self, entry: &Entry, request: &UserRequest, bad: u16) -> Result<HttpAnswer, Failure> {
        let since = self.stage.now;
        let (text, is_of_server) = match self.fetch(entry, request) {
            Ok(answer) if answer.status < bad => return Ok(answer),
            Ok(answer) => {
                // A server answers 501 to a method that it does not know.
                let is_of_server = answer.status >= 500 && answer.status != 501;
                if is_of_server && self.is_guessing {
                    return Ok(answer);
                }
                (quoted(&answer), is_of_server)
            }
            Err(why) if why.contains("refused") => {
                (format!("nothing listens on port {} of `{}`", entry.port, entry.to), true)
            }
            Err(why) => (why, true),
        };
        Err(Failure {
            text: if is_of_server { text + &self.stage.explain(since) } else { text },
            is_of_server,
        })
    }

    /// The first entry at which a written request succeeds.
    fn place(&mut self, request: &UserRequest, entries: &[Entry]) -> Result<Entry, Failure> {
        let (mut best, mut broken): (Option<Failure>, _) = (None, None);
        for entry in entries.iter().filter(|entry| request.to.as_ref().is_none_or(|to| *to == entry.to)) {
            match self.judged(entry, request, 400) {
                Ok(answer) if answer.status >= 500 => _ = broken.get_or_insert(entry),
                Ok(_) => return Ok(entry.clone()),
                Err(failure)
                    if best
                        .as_ref()
                        .is_none_or(|it| it.text.starts_with("404") || it.text.starts_with(NOT_HTTP)) =>
                {
                    best = Some(failure);
                }
                Err(_) => {}
            }
        }
        let text = "its service publishes no port; name one under `entries`".to_owned();
        broken.cloned().ok_or(best.unwrap_or(Failure { text, is_of_server: true }))
    }

    /// The first page of an entry, the one to which it leads, and a few of its links. Any answer but an error shows that a server works.
    fn pages(&mut self, entry: &Entry, failures: &mut Failures, guesses: &mut Vec<String>) -> Vec<Visit> {
        let (mut open, mut found) = (vec!["/".to_owned()], Vec::new());
        for index in 0..4 * MOST_PAGES {
            let Some(path) = open.get(index).filter(|_| found.len() < MOST_PAGES).cloned() else { break };
            match self.judged(entry, &page(&path), if index == 0 { 500 } else { 400 }) {
                Ok(answer) => {
                    // A plan has the path of each page.
                    let (secret, links): (Vec<_>, _) =
                        links(&answer).into_iter().partition(|it| has_secret(it));
                    let guess = secret.first().map(|link| format!("the link `{link}` is not followed, because it has a masked value; it can be written under `requests`"));
                    guesses.extend(guess.filter(|it| !guesses.contains(it)));
                    for link in links {
                        open.extend((!open.contains(&link)).then_some(link));
                    }
                    found.push(Visit::of_page(entry.clone(), path));
                }
                Err(_) if index == 0 && self.is_hidden(entry) => {
                    found.push(Visit::of_page(entry.clone(), path));
                }
                Err(failure) if index == 0 && !failure.text.starts_with(|it: char| it.is_ascii_digit()) => {
                    let why = failure.text.split(';').next().unwrap_or_default();
                    guesses.push(format!(
                        "port {} of `{}` gets no requests, because it does not answer plain HTTP: {why}",
                        entry.port, entry.to
                    ));
                }
                Err(failure) if failure.is_of_server => failures.push((None, format!("GET {path}"), failure)),
                Err(_) => {}
            }
        }
        found
    }

    /// Whether its server listens, but where none of its published ports leads.
    fn is_hidden(&mut self, entry: &Entry) -> bool {
        let node = self.stage.nodes_of(&entry.to)[0];
        self.stage
            .node(node)
            .is_some_and(|it| it.misses_published_ports().is_some() && !it.is_reached_at(entry.port))
    }

    /// Sends a `then`. A redirect shows a thing only if its address has one of the values that were written, because it may lead to a login.
    fn read(&mut self, entry: &Entry, read: &UserRequest, values: &[String]) -> Result<HttpAnswer, Failure> {
        let answer = self.judged(entry, read, 400)?;
        let is_shown = answer.content().is_some_and(|address| values.iter().any(|it| repeats(address, it)));
        if (300..400).contains(&answer.status) && !is_shown {
            let text = format!(
                "{}, to an address without a value that the request has written with `{{n}}` or `{{uuid}}`",
                answer.status
            );
            return Err(Failure { text, is_of_server: false });
        }
        Ok(answer)
    }

    /// Sends a `GET` once more after the writes have ended, because a list of open jobs is rightly empty by then.
    fn read_at_rest(&mut self, visit: &mut Visit) {
        let request = self.stage.stack().request(visit);
        if request.request.starts_with("GET ")
            && let Ok(answer) = self.judged(&visit.entry, &request, 300)
        {
            visit.values = visit.values.min(Some(count_values(&answer.body)));
        }
    }

    /// Reads the oldest thing that a request has created once more, because a worker may rightly change a new one.
    fn learn_content(&mut self, visit: &mut Visit) {
        let own = Vec::from_iter(self.created.iter().filter(|it| it.0 == visit.written).cloned());
        // A request that always uses one name replaces its earlier values.
        let [(_, number, read), (.., next), ..] = &own[..] else { return };
        let Ok(answer) = self.judged(&visit.entry, read, 400) else { return };
        let content = answer.content().unwrap_or(&answer.body);
        let values = unique_values(&self.stage.stack().request(visit), *number);
        visit.values = Some(count_values(content));
        visit.echo = values.iter().position(|it| read.request != next.request && repeats(content, it));
    }

    /// Whether it has got the page that the server of a single-page application sends for any path.
    fn is_fallback(&mut self, entry: &Entry, request: &UserRequest, answer: &HttpAnswer) -> bool {
        let start = answer.body.trim_ascii_start().to_ascii_lowercase();
        !["GET /", "GET /index.html"].contains(&&request_title(&request.request)[..])
            && (start.starts_with(b"<!doctype html") || start.starts_with(b"<html"))
            && self
                .fetch(entry, &UserRequest::new("GET /no-such-page".to_owned()))
                .is_ok_and(|it| (it.status, &it.body) == (answer.status, &answer.body))
    }

    /// If only its `then` fails, the request is sent without that.
    fn visit(
        &mut self,
        visit: &mut Visit,
        request: &UserRequest,
        failures: &mut Failures,
    ) -> Result<(), Failure> {
        if visit.written.is_none() && self.is_hidden(&visit.entry) {
            return Ok(());
        }
        let since = self.stage.now;
        let mut answers =
            vec![self.judged(&visit.entry, request, if visit.written.is_some() { 400 } else { 500 })?];
        if let Some(then) = &request.then {
            let lacks = || {
                let text = format!(
                    "the answer has no such value; a JSON Pointer such as `{{/id}}` must fit {}",
                    excerpt(&answers[0].body)
                );
                Failure { text, is_of_server: false }
            };
            let read = read_back(request, self.number, &answers[0].body).ok_or_else(lacks);
            self.created.extend(read.iter().map(|read| (visit.written, self.number, read.clone())));
            let number = self.number;
            match read.and_then(|read| self.read(&visit.entry, &read, &unique_values(request, number))) {
                Ok(answer) => {
                    if is_redirect(answers[0].status)
                        && !answer.content().is_some_and(|it| confirms(request, number, it))
                    {
                        let what = "is redirected, and its `then` does not show that it has succeeded; put `{uuid}` into a value that is read back";
                        self.unhandled.insert((request_title(&request.request), what));
                    }
                    answers.push(answer);
                }
                Err(mut failure) => {
                    failure.text.extend(
                        (then.contains('{') && !then.contains("{/"))
                            .then_some("; write a value of the answer as `{/id}`"),
                    );
                    failures.push((
                        visit.written,
                        then.split('?').next().unwrap_or(then).to_owned(),
                        failure,
                    ));
                    visit.reads_back = false;
                }
            }
        }
        if let Some(answer) = answers.iter().find(|it| it.status >= 500 && self.broken.is_none()) {
            let (title, text) =
                (request_title(&request.request), quoted(answer) + &self.stage.explain(since));
            self.broken = Some(format!("without any fault, `{title}` gets {text}"));
        }
        if request.then.is_none() {
            let values = if answers[0].status < 300 { count_values(&answers[0].body) } else { 0 };
            visit.values = Some(visit.values.map_or(values, |it| it.min(values)));
        }
        visit.is_direct &= answers.iter().all(|it| !is_redirect(it.status));
        // Such a status asks the client to send the same request elsewhere.
        if visit.written.is_some() && matches!(answers[0].status, 301 | 307 | 308) {
            let what = "is only redirected, and users follow no redirects; write the path to which it leads";
            self.unhandled.insert((request_title(&request.request), what));
        }
        if visit.written.is_some() && self.is_fallback(&visit.entry, request, &answers[0]) {
            let what = "gets the same page as a path that does not exist, so a fallback answers it; correct its path or its route";
            self.unhandled.insert((request_title(&request.request), what));
        }
        for error in answers.iter().filter_map(|it| error_of_answer(it.status, &it.body)) {
            visit.usual.extend((!visit.usual.contains(&error)).then_some(error));
        }
        Ok(())
    }
}

/// The paths on the same server to which an answer leads.
fn links(answer: &HttpAnswer) -> Vec<String> {
    let text = String::from_utf8_lossy(&answer.body);
    let anchors = text
        .split("<a ")
        .skip(1)
        .filter_map(|tag| tag.split('>').next()?.split("href=").nth(1)?.get(1..)?.split(['"', '\'']).next());
    let path = |link: &str| {
        let link = link
            .strip_prefix("http://localhost")
            .map_or(link, |rest| rest.trim_start_matches(|it: char| it == ':' || it.is_ascii_digit()));
        let path = link.split(['#', '?']).next()?;
        let is_page = path.starts_with('/')
            && !path.starts_with("//")
            && path.bytes().all(|it| it.is_ascii_graphic() && it != b'{');
        let is_avoided = AVOIDED.iter().any(|word| path.to_ascii_lowercase().contains(word));
        (is_page && !is_avoided && path.len() < 200).then(|| path.to_owned())
    };
    answer.location.as_deref().into_iter().chain(anchors).filter_map(path).collect()
}
