//! Turns an OpenAPI file into a short list of HTTP requests, which simulated users send repeatedly.
//!
//! ```text
//!  ──document──▶ nodes ──model──▶ operations and schemas ──values──▶ JSON ──request──▶ requests ──selection──▶ list
//! ```
//!
//! Only the parts of the file that a request needs are interpreted, so a mistake in one operation does not affect the others.

mod failure;
mod document;
mod references;
mod model;
mod swagger;
mod server;
mod operation;
mod exclusions;
mod schema;
mod numbers;
mod strings;
mod values;
mod encoding;
mod parameters;
mod request;
mod follow_up;
mod selection;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use crate::node::Result;
use document::{Document, Storage};
use server::Server;

const FOLDERS: [&str; 5] = ["", "api", "docs", "spec", "openapi"];
const NAMES: [&str; 6] =
    ["openapi.yaml", "openapi.yml", "openapi.json", "swagger.yaml", "swagger.yml", "swagger.json"];

/// The requests that an OpenAPI file describes.
#[derive(Debug)]
pub(crate) struct Api {
    /// The port of the first entry of `servers`, or of `host`, if it names one.
    pub(crate) port: Option<u16>,
    pub(crate) requests: Vec<Request>,
    /// The other operations, such as `DELETE /orders/{id}`, each with a short reason.
    pub(crate) left_out: Vec<(String, &'static str)>,
}

/// An HTTP request. In `request`, `headers` and `body`, the sender replaces `{n}` with a decimal number and `{uuid}` with a UUID, which
/// differ in each request. Other braces are plain text.
#[derive(Debug)]
pub(crate) struct Request {
    /// The method and the percent-encoded target with the base path of the server, such as `POST /api/orders?x=1`.
    pub(crate) request: String,
    /// `Content-Type` and the required headers.
    pub(crate) headers: BTreeMap<String, String>,
    pub(crate) body: String,
    /// The GET that reads what a POST has created, such as `GET /orders/{/id}`. The braces enclose a JSON pointer into the response body.
    pub(crate) then: Option<String>,
}

/// The OpenAPI file of a project in this folder, if it has one.
pub(crate) fn find(folder: &Path) -> Option<PathBuf> {
    FOLDERS.iter().flat_map(|inner| NAMES.map(|name| folder.join(inner).join(name))).find(|it| it.is_file())
}

/// Reads a file in the format OpenAPI 3 or Swagger 2. It fails if the file is damaged, but not if a single operation is invalid.
pub(crate) fn read(path: &Path) -> Result<Api> {
    let storage = Storage::new();
    let document = Document::open(path, &storage)?;
    let server = Server::of_file(&document);
    let (requests, left_out) = selection::select(&document, &operation::all(&document, &server)?)?;
    Ok(Api { port: server.port, requests, left_out })
}
