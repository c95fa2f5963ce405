//! Reads HTTP/1.1 responses one part at a time, so that a long body is not parsed again for each piece of input.

use std::mem::take;

use httparse::{EMPTY_HEADER, Status};

use super::connection::{Result, malformed};
use crate::probes::Reply;

/// The most bytes of a head, of the size of a chunk, and of the trailers.
const MAX_HEAD: usize = 4096;
const MAX_HEADERS: usize = 48;

/// A response that is being read.
#[derive(Clone, Default)]
pub(super) struct Response {
    next: Part,
    status: u16,
    body: Vec<u8>,
}

#[derive(Clone, Copy, Default)]
enum Part {
    #[default]
    Head,
    Body(usize),
    ChunkSize,
    Chunk(usize),
    Trailers,
}

impl Response {
    /// Returns the length of the next part, or `None` if `input` is too short to tell.
    pub(super) fn part_len(&self, input: &[u8]) -> Result<Option<usize>> {
        let input = &input[..input.len().min(MAX_HEAD)];
        let mut headers = [EMPTY_HEADER; MAX_HEADERS];
        let status = match self.next {
            Part::Body(len) => return Ok(Some(len)),
            Part::Chunk(len) => return Ok(Some(len.saturating_add(2))),
            Part::Head => httparse::Response::new(&mut headers).parse(input).ok(),
            Part::ChunkSize => httparse::parse_chunk_size(input).ok().as_ref().map(without_value),
            Part::Trailers => httparse::parse_headers(input, &mut headers).ok().as_ref().map(without_value),
        };
        match status {
            Some(Status::Complete(len)) => Ok(Some(len)),
            Some(Status::Partial) if input.len() < MAX_HEAD => Ok(None),
            _ => {
                Err(Reply::Failed("the server does not answer in plain HTTP/1.1; it may require TLS".into()))
            }
        }
    }

    /// Takes the next part. After the last one, returns the status and the body, and is ready for another response.
    pub(super) fn push(&mut self, part: &[u8]) -> Result<Option<(u16, Vec<u8>)>> {
        self.next = match self.next {
            Part::Head => self.read_head(part)?,
            Part::ChunkSize => match httparse::parse_chunk_size(part) {
                Ok(Status::Complete((_, 0))) => Part::Trailers,
                Ok(Status::Complete((_, len))) => Part::Chunk(len.try_into().unwrap_or(usize::MAX)),
                _ => return Err(malformed("HTTP chunk")),
            },
            Part::Chunk(_) => {
                self.body.extend(part.strip_suffix(b"\r\n").ok_or_else(|| malformed("HTTP chunk"))?);
                Part::ChunkSize
            }
            Part::Body(_) => {
                self.body = part.into();
                Part::Head
            }
            Part::Trailers => Part::Head,
        };
        Ok(matches!(self.next, Part::Head).then(|| (self.status, take(&mut self.body))))
    }

    /// Stores the status, and returns the part that follows the head.
    fn read_head(&mut self, head: &[u8]) -> Result<Part> {
        let mut headers = [EMPTY_HEADER; MAX_HEADERS];
        let mut response = httparse::Response::new(&mut headers);
        response.parse(head).map_err(|_| malformed("HTTP response"))?;
        self.status = response.code.unwrap_or(0);
        let header = |name| {
            let header = response.headers.iter().find(|header| header.name.eq_ignore_ascii_case(name))?;
            str::from_utf8(header.value).ok()
        };
        if header("transfer-encoding").is_some_and(|value| value.eq_ignore_ascii_case("chunked")) {
            return Ok(Part::ChunkSize);
        }
        match header("content-length").and_then(|value| value.parse().ok()) {
            Some(0) => Ok(Part::Head),
            Some(len) => Ok(Part::Body(len)),
            // Go's HTTPS server answers a plain request in this way.
            None => Err(Reply::Failed(format!(
                "the server sent HTTP status {} without a length; it may require TLS",
                self.status
            ))),
        }
    }
}

fn without_value<T>(status: &Status<(usize, T)>) -> Status<usize> {
    match status {
        Status::Complete((len, _)) => Status::Complete(*len),
        Status::Partial => Status::Partial,
    }
}
