//! The client library of an object store: retries with backoff, multipart uploads, and listings of many pages.

use stormglass_core::prelude::*;

use super::{Body, Condition, Request, Response, conditions};
use crate::BackupBug;
use crate::host::{Host, Job, Message, Timer, up_to};

/// The longest wait after the first error. It doubles with each further error, up to the timeout.
const BACKOFF: Duration = Duration::from_millis(20);

/// A connection to an object store, with one operation at a time. It retries until the store gives a definite response. A new operation
/// replaces the open one.
#[derive(Clone, Debug)]
pub struct StoreConnection {
    store: NodeId,
    job: Job,
    timeout: Duration,
    bug: Option<BackupBug>,
    open: Option<(u64, Request)>,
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
            open: None,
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
        self.open.is_none()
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
        self.upload = Some(Upload { id: cx.rng().next(), key, condition, parts, stored: Vec::new() });
        self.upload_from(0, cx);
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
        let (id, request) = self.open.take_if(|(open, _)| open == id)?;
        match (request, response) {
            (Request::Put { condition: Condition::Always, .. }, Response::InternalError)
                if self.bug == Some(BackupBug::FailedUploadIgnored) =>
            {
                return Some(Response::InternalError);
            }
            (Request::PutPart { part, .. }, Response::SlowDown)
                if self.bug == Some(BackupBug::ResumeSkipsPart) =>
            {
                self.upload_from(part + 1, cx);
            }
            (request, Response::InternalError | Response::SlowDown | Response::BadChecksum) => {
                self.open = Some((id, request));
                let wait = self.backoff / 2 + up_to(self.backoff / 2, cx.rng());
                self.backoff = (self.backoff * 2).min(self.timeout);
                cx.set_timer(self.timer(), wait);
            }
            (Request::PutPart { part, .. }, _) => {
                self.upload.as_mut()?.stored.push(part);
                self.upload_from(part + 1, cx);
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
                (upload.id, upload.stored) = (cx.rng().next(), Vec::new());
                self.upload_from(0, cx);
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

    /// Uploads this part, or completes the upload after its last part.
    fn upload_from(&mut self, part: u32, cx: &mut dyn Host) {
        let Some(Upload { id, key, condition, parts, stored }) = &self.upload else { return };
        let request = match parts.get(part as usize) {
            Some(body) => {
                Request::PutPart { upload: *id, part, body: body.clone(), checksum: body.checksum() }
            }
            None => Request::Complete {
                key: key.clone(),
                upload: *id,
                parts: stored.clone(),
                condition: *condition,
            },
        };
        self.request(request, cx);
    }

    fn request(&mut self, request: Request, cx: &mut dyn Host) {
        self.open = Some((cx.rng().next(), request));
        self.backoff = BACKOFF;
        self.send(cx);
    }

    fn send(&self, cx: &mut dyn Host) {
        if let Some((id, request)) = &self.open {
            cx.send(self.store, Message::Request(*id, request.clone()));
            cx.set_timer(self.timer(), self.timeout);
        }
    }

    const fn timer(&self) -> Timer {
        Timer::Retry(self.job, self.store)
    }
}
