//! One request from a host to another one, with its answer.

use serde_json::Value;
use stormglass_core::id::Address;
use stormglass_core::time::Time;
use stormglass_plan::requests;

use crate::system::output::text::excerpt;

/// Users number their requests in this header, so that a proxy's second attempt can be told from another request.
pub(crate) const REQUEST_NUMBER: &str = "X-Stormglass-Request";
/// The commands of Redis and the verbs of SQL that change nothing, or that only manage the connection.
const READS: [&str; 22] = [
    "SELECT", "BEGIN", "ROLLBACK", "GET", "MGET", "HGET", "HMGET", "HGETALL", "EXISTS", "TTL", "PING",
    "INFO", "HELLO", "AUTH", "CLIENT", "WATCH", "UNWATCH", "SCAN", "SMEMBERS", "LRANGE", "ZRANGE", "QUIT",
];

#[derive(Clone)]
pub(crate) struct Call {
    pub(crate) caller: Address,
    pub(crate) callee: Address,
    pub(crate) port: u16,
    /// As the fault `exchange` names it. It is empty for an unknown protocol.
    pub(crate) name: String,
    /// The first bytes of the request, and of the answer that the callee has sent. Only calls with a name have them.
    pub(crate) request: Vec<u8>,
    pub(crate) answer: Vec<u8>,
    pub(crate) began: Time,
    /// When the callee has begun to answer.
    pub(crate) executed: Option<Time>,
    /// When the caller has got the beginning of an answer or has noticed a failure.
    pub(crate) ended: Option<Time>,
    pub(crate) ending: Ending,
}

/// What the caller has seen.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ending {
    Open,
    Answered,
    /// A fault has made the answer 503.
    Forged,
    /// The connection has ended in the middle of the answer.
    Cut,
    Reset,
    Closed,
    Refused,
    /// The caller has closed the connection, or has ended.
    Abandoned,
}

impl Call {
    pub(crate) fn new((caller, callee): (Address, Address), port: u16, name: String, began: Time) -> Call {
        let (request, answer) = (Vec::new(), Vec::new());
        Call {
            caller,
            callee,
            port,
            name,
            request,
            answer,
            began,
            executed: None,
            ended: None,
            ending: Ending::Open,
        }
    }

    pub(crate) fn is_http(&self) -> bool {
        requests::is_http(&self.name)
    }

    /// Its name without what varies.
    pub(crate) fn class(&self) -> String {
        requests::class(&self.name)
    }

    /// The checksum of its class, if it has a name.
    pub(crate) fn kind(&self) -> Option<String> {
        (!self.name.is_empty()).then(|| format!("{:08x}", crc32fast::hash(self.class().as_bytes())))
    }

    /// Its name for people.
    pub(crate) fn title(&self) -> String {
        if self.name.is_empty() { format!("a request to port {}", self.port) } else { self.name.clone() }
    }

    /// Whether it may change something.
    pub(crate) fn is_write(&self) -> bool {
        match self.name.split_once(' ') {
            Some((method, _)) => !["GET", "HEAD", "OPTIONS"].contains(&method),
            None => !self.name.is_empty() && !READS.contains(&&self.name[..]),
        }
    }

    /// Whether it is a command of Redis that counts or appends.
    pub(crate) fn is_accumulating(&self) -> bool {
        ["INCR", "INCRBY", "DECR", "DECRBY", "HINCRBY", "RPUSH", "LPUSH", "XADD"].contains(&&self.name[..])
    }

    pub(crate) fn is_open_at(&self, at: Time) -> bool {
        self.began <= at && self.ended.is_none_or(|ended| at <= ended)
    }

    /// The status of HTTP that the callee has sent.
    pub(crate) fn status(&self) -> Option<u16> {
        str::from_utf8(self.answer.strip_prefix(b"HTTP/1.")?.get(2..5)?).ok()?.parse().ok()
    }

    /// Why the caller has no result that it can use. Only a 404 or a 410 is an answer like any other.
    pub(crate) fn error(&self) -> Option<String> {
        let text = match self.ending {
            Ending::Answered => return self.error_in_answer(),
            // Many protocols end with a message that gets no answer.
            Ending::Open | Ending::Abandoned | Ending::Closed
                if self.name.is_empty() || self.name == "QUIT" =>
            {
                return None;
            }
            Ending::Open => "no answer",
            Ending::Forged => "503",
            Ending::Cut => "a part of an answer",
            Ending::Reset => "connection reset",
            Ending::Closed => "connection closed",
            Ending::Refused => "connection refused",
            Ending::Abandoned => "no answer in time",
        };
        Some(text.to_owned())
    }

    /// The same, but a status below 500 is no failure of the callee.
    pub(crate) fn failure(&self) -> Option<String> {
        self.error().filter(|_| self.ending != Ending::Answered || self.status().is_none_or(|it| it >= 500))
    }

    /// What a suite may get without any fault: `POST /orders/* 400`.
    pub(crate) fn error_class(&self) -> Option<String> {
        Some(format!("{} {}", self.class(), self.error()?.split([' ', ':']).next().unwrap_or_default()))
    }

    /// The beginning of the body of its answer, if that is JSON or a short text.
    pub(crate) fn body(&self) -> Option<String> {
        let body = body_of(&self.answer).trim_ascii();
        let start = body.iter().take(8).position(|it| b"{[".contains(it));
        let is_short = body.len() < 60 && body.iter().all(|it| (b' '..=b'~').contains(it) && *it != b'<');
        start.or(is_short.then_some(0)).filter(|_| !body.is_empty()).map(|start| excerpt(&body[start..]))
    }

    fn error_in_answer(&self) -> Option<String> {
        let answer = &self.answer[..];
        match (self.status(), self.request.first()) {
            (Some(status @ 400..), _) if status != 404 && status != 410 => Some(status.to_string()),
            (Some(status), _) => error_of_answer(status, body_of(answer)).filter(|_| status < 400),
            (None, Some(b'*')) => answer.strip_prefix(b"-").map(|it| format!("error: {}", first_line(it))),
            (None, Some(b'Q' | b'P' | b'B')) if let Some(text) = error_of_postgres(answer) => Some(text),
            (None, _) => (answer.get(3..5) == Some(&[1, 0xff]))
                .then(|| format!("error: {}", first_line(answer.get(13..).unwrap_or_default()))),
        }
    }
}

/// What follows the headers of HTTP.
pub(crate) fn body_of(message: &[u8]) -> &[u8] {
    find(message, b"\r\n\r\n").map_or(&[], |end| &message[end + 4..])
}

/// The value of the first header whose name contains these lower-case letters.
pub(crate) fn header<'m>(message: &'m [u8], name: &str) -> Option<&'m [u8]> {
    let head = &message[..find(message, b"\r\n\r\n").unwrap_or(message.len())];
    head.split(|&byte| byte == b'\n').skip(1).find_map(|line| {
        let (own, value) = line.split_at(line.iter().position(|&byte| byte == b':')?);
        find(&own.to_ascii_lowercase(), name.as_bytes()).map(|_| value[1..].trim_ascii())
    })
}

pub(crate) fn find(bytes: &[u8], part: &[u8]) -> Option<usize> {
    bytes.windows(part.len()).position(|window| window == part)
}

/// How an answer of HTTP says that its request has not succeeded.
pub(crate) fn error_of_answer(status: u16, body: &[u8]) -> Option<String> {
    match status {
        400.. => Some(status.to_string()),
        _ => {
            let in_text = |_| names_error(&body[..body.len().min(2_048)]);
            serde_json::from_slice(body)
                .map_or_else(in_text, |it| is_error(&it))
                .then(|| format!("{status} with an error"))
        }
    }
}

/// GraphQL and many other interfaces report errors with the status 200. The items of a list, and the state of a thing with an id, are only data.
fn is_error(answer: &Value) -> bool {
    let Value::Object(fields) = answer else { return false };
    fields.iter().any(|(key, value)| match value {
        Value::Object(_) if !key.to_ascii_lowercase().starts_with("error") => is_error(value),
        Value::Array(_) if !key.to_ascii_lowercase().starts_with("error") => false,
        Value::String(_) if fields.contains_key("id") && key != "error" => false,
        _ => names_error(format!("{}:{value}", Value::from(&key[..])).as_bytes()),
    })
}

/// The same for the beginning of an answer, or for one of its fields.
fn names_error(body: &[u8]) -> bool {
    let text = String::from_utf8_lossy(body).to_ascii_lowercase().replace([' ', '\n'], "");
    let has_value = |key: &str| {
        let mut values = text.split(key).skip(1);
        values
            .any(|rest| ["null", "false", "[]", "{}", "\"\"", "0"].iter().all(|none| !rest.starts_with(none)))
    };
    has_value("\"error\":")
        || has_value("\"errors\":")
        || ["\"success\":false", "\"ok\":false", ":\"error\"", ":\"fail"].iter().any(|it| text.contains(it))
}

fn error_of_postgres(mut answer: &[u8]) -> Option<String> {
    while let [kind, a, b, c, d, rest @ ..] = answer {
        let length = (u32::from_be_bytes([*a, *b, *c, *d]) as usize).checked_sub(4)?;
        if *kind == b'E' {
            let message = rest.split(|&byte| byte == 0).find_map(|field| field.strip_prefix(b"M"))?;
            return Some(format!("error: {}", first_line(message)));
        }
        answer = rest.get(length..)?;
    }
    None
}

fn first_line(bytes: &[u8]) -> String {
    excerpt(bytes.split(|byte| b"\r\n".contains(byte)).next().unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::NodeId;

    use super::*;

    fn error(request: &[u8], answer: &[u8]) -> Option<String> {
        let call = Call::new((NodeId(1).into(), NodeId(2).into()), 1, requests::name(request), Time::ZERO);
        Call { request: request.to_vec(), answer: answer.to_vec(), ending: Ending::Answered, ..call }.error()
    }

    #[test]
    fn an_error_is_found_in_each_protocol() {
        let (get, query) = (b"GET / HTTP/1.1\r\n\r\n", b"Q\0\0\0\x0dSELECT 1\0");
        let ok = |body: &str| format!("HTTP/1.1 200 OK\r\n\r\n{body}").into_bytes();
        for (request, answer, expected) in [
            (&get[..], &b"HTTP/1.1 503 No\r\n\r\n"[..], Some("503")),
            (get, b"HTTP/1.1 404 No\r\n\r\n", None),
            (get, &ok(r#"{"data": null, "errors": [{"message": "x"}]}"#), Some("200 with an error")),
            (
                get,
                &ok(
                    r#"{"items": [{"status": "failed", "error": "x"}], "last": {"id": 1, "status": "failed"}}"#,
                ),
                None,
            ),
            (get, &ok(r#"{"meta": {"status": "failed"}}"#), Some("200 with an error")),
            (get, &ok(r#"{"data": 1, "error": null, "errors": []}"#), None),
            (b"*1\r\n$3\r\nGET\r\n", b"-LOADING wait\r\n", Some("error: LOADING wait")),
            (b"*1\r\n$3\r\nGET\r\n", b"$-1\r\n", None),
            (query, b"1\0\0\0\x04E\0\0\0\x12SERROR\0Mgone\0\0", Some("error: gone")),
            (query, b"C\0\0\0\x0dSELECT 1\0Z\0\0\0\x05I", None),
            (b"\x09\0\0\0\x03SELECT 1", b"\x0d\0\0\x01\xff\x7a\x04#42S02gone", Some("error: gone")),
        ] {
            assert_eq!(error(request, answer).as_deref(), expected, "{}", answer.escape_ascii());
        }
    }
}
