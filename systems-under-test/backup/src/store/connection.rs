//! The client library of an object store: retries with backoff, multipart uploads, and listings of many pages.

use stormglass_core::prelude::*;

use super::{Body, Condition, Request, Response, conditions};
use crate::BackupBug;
use crate::host::{Host, Job, Message, Timer, up_to};

/// The longest wait after the first error. It doubles with each further error, up to the timeout.
const BACKOFF: Duration = Duration::from_millis(20);

/// The parts of an upload that are on their way at once. One after the other, their retries would add up.
const PARTS_AT_ONCE: usize = 8;

/// A connection to an object store, with one operation at a time. It retries until the store gives a definite response. A new operation
/// replaces the open one.
#[derive(Clone, Debug)]
pub struct StoreConnection {
    store: NodeId,
    job: Job,
    timeout: Duration,
    bug: Option<BackupBug>,
    /// The unanswered requests, with their ids. Only an upload has several.
    open: Vec<(u64, Request)>,
    backoff: Duration,
    upload: Option<Upload>,
    /// The keys of the previous pages of a listing.
    listed: Vec<String>,
}

#[derive(Clone, Debug)]
struct Upload {
    id: u64,
    key: String,
    condition: Condition,
    parts: Vec<Body>,
    /// How many parts were sent.
    sent: u32,
    /// The numbers of the parts that the store has confirmed.
    stored: Vec<u32>,
}

impl StoreConnection {
    /// Creates a connection that repeats a request after `timeout`.
    #[must_use]
    pub const fn new(store: NodeId, job: Job, timeout: Duration, bug: Option<BackupBug>) -> StoreConnection {
        StoreConnection {
            store,
            job,
            timeout,
            bug,
            open: Vec::new(),
            backoff: BACKOFF,
            upload: None,
            listed: Vec::new(),
        }
    }

    /// The node of the store.
    #[must_use]
    pub const fn store(&self) -> NodeId {
        self.store
    }

    /// Whether no operation is open.
    #[must_use]
    pub const fn is_idle(&self) -> bool {
        self.open.is_empty()
    }

    /// Reads a version of an object, or the latest. The response is `Found` or `NotFound`.
    pub fn get(&mut self, key: &str, version: Option<u32>, cx: &mut dyn Host) {
        self.upload = None;
        self.request(Request::Get { key: key.to_owned(), version }, cx);
    }

    /// Writes an object, in parts if it has more than `part_size` bytes. The response is `Stored` or `PreconditionFailed`.
    ///
    /// After a conflict with a concurrent change, the connection writes again, with a new upload if there are parts.
    pub fn put(
        &mut self,
        key: String,
        body: Body,
        condition: Condition,
        part_size: usize,
        cx: &mut dyn Host,
    ) {
        if body.0.len() <= part_size {
            return self.request(Request::Put { key, checksum: body.checksum(), body, condition }, cx);
        }
        let parts = body.0.chunks(part_size).map(|part| Body(part.to_vec())).collect();
        self.upload =
            Some(Upload { id: cx.rng().next(), key, condition, parts, sent: 0, stored: Vec::new() });
        self.open.clear();
        self.continue_upload(cx);
    }

    /// Deletes objects. The response is `Done`.
    pub fn delete(&mut self, keys: Vec<String>, cx: &mut dyn Host) {
        self.request(Request::Delete(keys), cx);
    }

    /// Lists keys. The response is one `Page` with all of them.
    pub fn list(&mut self, prefix: &str, cx: &mut dyn Host) {
        self.listed.clear();
        self.request(Request::List { prefix: prefix.to_owned(), from: String::new() }, cx);
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, timer: Timer, cx: &mut dyn Host) {
        if timer == self.timer() {
            self.send(cx);
        }
    }

    /// Handles a message. Returns the response that ends the operation.
    pub fn on_message(&mut self, message: &Message, cx: &mut dyn Host) -> Option<Response> {
        let Message::Response(id, response) = message else { return None };
        let (id, request) = self.open.remove(self.open.iter().position(|(open, _)| open == id)?);
        match (request, response) {
            (Request::Put { condition: Condition::Always, .. }, Response::InternalError)
                if self.bug == Some(BackupBug::FailedUploadIgnored) =>
            {
                return Some(Response::InternalError);
            }
            (Request::PutPart { .. }, Response::SlowDown) if self.bug == Some(BackupBug::ResumeSkipsPart) => {
                self.continue_upload(cx);
            }
            (request, Response::InternalError | Response::SlowDown | Response::BadChecksum) => {
                self.open.push((id, request));
                let wait = self.backoff / 2 + up_to(self.backoff / 2, cx.rng());
                self.backoff = (self.backoff * 2).min(self.timeout);
                cx.set_timer(self.timer(), wait);
            }
            (Request::PutPart { part, .. }, _) => {
                self.upload.as_mut()?.stored.push(part);
                self.continue_upload(cx);
            }
            // Either the upload is missing, or the object that must match.
            (Request::Complete { key, condition: Condition::Matches(_), .. }, Response::NotFound) => {
                self.request(Request::Get { key, version: None }, cx);
            }
            (request @ (Request::Put { .. } | Request::Get { .. }), Response::NotFound)
                if request.condition().is_some() || self.upload.is_some() =>
            {
                return Some(self.finish(&Response::PreconditionFailed, cx));
            }
            // The store has aborted the upload, or an earlier attempt has completed it.
            (Request::Complete { .. }, Response::NotFound) | (Request::Get { .. }, Response::Found(_))
                if self.upload.is_some() =>
            {
                cx.sometimes(conditions::UPLOAD_RESTARTED, true);
                let upload = self.upload.as_mut()?;
                (upload.id, upload.sent, upload.stored) = (cx.rng().next(), 0, Vec::new());
                self.continue_upload(cx);
            }
            (Request::List { prefix, .. }, Response::Page { keys, next: Some(next) }) => {
                self.listed.extend_from_slice(keys);
                self.request(Request::List { prefix, from: next.clone() }, cx);
            }
            _ => return Some(self.finish(response, cx)),
        }
        None
    }

    fn finish(&mut self, response: &Response, cx: &mut dyn Host) -> Response {
        cx.cancel_timer(self.timer());
        self.upload = None;
        let Response::Page { keys, .. } = response else { return response.clone() };
        self.listed.extend_from_slice(keys);
        Response::Page { keys: std::mem::take(&mut self.listed), next: None }
    }

    /// Sends the next parts, or completes the upload when all are answered.
    fn continue_upload(&mut self, cx: &mut dyn Host) {
        if self.open.is_empty() {
            cx.set_timer(self.timer(), self.timeout);
        }
        self.backoff = BACKOFF;
        let Some(Upload { id: upload, key, condition, parts, sent, stored }) = &mut self.upload else {
            return;
        };
        for body in parts.iter().skip(*sent as usize).take(PARTS_AT_ONCE - self.open.len()) {
            let id = cx.rng().next();
            let request = Request::PutPart {
                upload: *upload,
                part: *sent,
                body: body.clone(),
                checksum: body.checksum(),
            };
            cx.send(self.store, Message::Request(id, request.clone()));
            self.open.push((id, request));
            *sent += 1;
        }
        if self.open.is_empty() {
            stored.sort_unstable();
            let request = Request::Complete {
                key: key.clone(),
                upload: *upload,
                parts: stored.clone(),
                condition: *condition,
            };
            self.request(request, cx);
        }
    }

    fn request(&mut self, request: Request, cx: &mut dyn Host) {
        self.open.clear();
        self.open.push((cx.rng().next(), request));
        self.backoff = BACKOFF;
        self.send(cx);
    }

    fn send(&self, cx: &mut dyn Host) {
        for (id, request) in &self.open {
            cx.send(self.store, Message::Request(*id, request.clone()));
        }
        if !self.is_idle() {
            cx.set_timer(self.timer(), self.timeout);
        }
    }

    const fn timer(&self) -> Timer {
        Timer::Retry(self.job, self.store)
    }
}
