//! The protocol of Redis (RESP 2), and the discovery of its primary through Sentinels.
//!
//! As Sentinel's specification for clients demands, a client asks a Sentinel for each new connection, and verifies the answer with `ROLE`.

use std::net::SocketAddrV4;

use stormglass_core::op::kv::{KvOp, KvRet};

use super::protocol::{Parsed, Purpose, Reply, Request, resolve, value};
use crate::system::host::member::Member;
use crate::system::output::text::excerpt;
use crate::system::settings::client::Redis;

const CAS: &str =
    "if redis.call('GET',KEYS[1])==ARGV[1] then redis.call('SET',KEYS[1],ARGV[2]) return 1 end return 0";
/// Redis answers with these errors instead of executing a command. The only write of the script is its last command, so they hold for it too.
const REFUSALS: [&str; 12] = [
    "READONLY",
    "LOADING",
    "MASTERDOWN",
    "NOREPLICAS",
    "MISCONF",
    "OOM",
    "BUSY",
    "NOAUTH",
    "DENIED",
    "CLUSTERDOWN",
    "TRYAGAIN",
    "ASK",
];
/// Arrays are nested at most this deep.
const DEPTH_MAX: u32 = 8;

#[derive(Debug, PartialEq)]
enum Value<'v> {
    Text(&'v [u8]),
    Error(&'v [u8]),
    Integer(i64),
    Array(Vec<Value<'v>>),
    Nil,
}

#[derive(Debug, PartialEq)]
enum NoValue {
    Incomplete,
    Malformed,
}

impl Redis {
    /// The first request of an attempt. A connection stays open only after it has served an operation, so its peer is a verified primary.
    pub(super) fn request(&self, op: KvOp, server: SocketAddrV4, connected: Option<SocketAddrV4>) -> Request {
        self.with_password(match (&self.master, connected) {
            (None, _) => operation(op, server),
            (Some(_), Some(primary)) => operation(op, primary),
            (Some(master), None) => {
                command(server, Purpose::Discovery, &["SENTINEL", "get-master-addr-by-name", master])
            }
        })
    }

    /// Each request begins with `AUTH`. If that is refused, the answer to the command says so too.
    fn with_password(&self, mut request: Request) -> Request {
        if let Some(password) = &self.password {
            request.bytes.splice(..0, command(request.to, request.purpose, &["AUTH", password]).bytes);
        }
        request
    }

    /// The reply in the bytes that a server has sent; `None` while they are incomplete.
    pub(super) fn reply(
        &self,
        op: KvOp,
        request: &Request,
        mut bytes: &[u8],
        member: &Member,
    ) -> Option<Parsed> {
        let greeting = self.password.as_ref().map_or(Ok(Value::Nil), |_| parse(&mut bytes, 0));
        let answer = match greeting.and_then(|_| parse(&mut bytes, 0)) {
            Ok(answer) => answer,
            Err(NoValue::Incomplete) => return None,
            Err(NoValue::Malformed) => {
                return Some((Reply::Unreadable("is not in the protocol of Redis"), false));
            }
        };
        let address = |host: &[u8], port: &[u8]| {
            resolve(str::from_utf8(host).ok()?, str::from_utf8(port).ok()?.parse().ok()?, member)
        };
        let reply = match meaning(op, request, &answer, &address) {
            Reply::Next(next) => Reply::Next(self.with_password(next)),
            other => other,
        };
        Some((reply, bytes.is_empty()))
    }
}

/// Finds the address of a host and a port.
type Resolver<'r> = dyn Fn(&[u8], &[u8]) -> Option<SocketAddrV4> + 'r;

fn meaning(op: KvOp, request: &Request, answer: &Value<'_>, address: &Resolver<'_>) -> Reply {
    let from = request.to;
    match (request.purpose, op, answer) {
        (Purpose::Operation, _, Value::Error(error)) => after_error(op, from, &excerpt(error), address),
        (Purpose::Operation, KvOp::Read { .. }, Value::Nil) => Reply::Done(KvRet::Value(None)),
        (Purpose::Operation, KvOp::Read { .. }, Value::Text(text)) => value(text),
        (Purpose::Operation, KvOp::Write { .. }, Value::Text(b"OK")) => Reply::Done(KvRet::Written),
        (Purpose::Operation, KvOp::Cas { .. }, Value::Integer(swapped @ (0 | 1))) => {
            Reply::Done(KvRet::Swapped(*swapped == 1))
        }
        (_, _, Value::Error(error)) => Reply::Refused(format!("{from} answered {}", excerpt(error))),
        (Purpose::Discovery, _, Value::Nil) => {
            Reply::Refused(format!("{from} knows no primary of this name"))
        }
        (Purpose::Discovery, _, Value::Array(items)) => match items[..] {
            [Value::Text(host), Value::Text(port)] => match address(host, port) {
                Some(primary) => Reply::Next(command(primary, Purpose::Verification, &["ROLE"])),
                None => Reply::Refused(format!("{from} names the unknown host {}", excerpt(host))),
            },
            _ => Reply::Unreadable("names no host and port"),
        },
        (Purpose::Verification, _, Value::Array(items)) => match items.first() {
            Some(Value::Text(b"master")) => Reply::Next(operation(op, from)),
            _ => Reply::Refused(format!("{from} is not a primary")),
        },
        _ => Reply::Unreadable("does not fit its command"),
    }
}

fn after_error(op: KvOp, from: SocketAddrV4, error: &str, address: &Resolver<'_>) -> Reply {
    let why = format!("{from} answered {error}");
    let moved = error.strip_prefix("MOVED ").and_then(|rest| rest.split_once(' ')?.1.rsplit_once(':'));
    if let Some((host, port)) = moved {
        return address(host.as_bytes(), port.as_bytes())
            .map_or(Reply::Refused(why), |to| Reply::Next(operation(op, to)));
    }
    // Before version 7, the error of a command in a script follows other words: `ERR Error running script …: -READONLY …`.
    let mut words = error.split(' ');
    let mut codes = words.next().into_iter().chain(words.filter_map(|word| word.strip_prefix('-')));
    match matches!(op, KvOp::Read { .. }) || codes.any(|code| REFUSALS.contains(&code)) {
        true => Reply::Refused(why),
        false => Reply::Unknown(why),
    }
}

fn operation(op: KvOp, to: SocketAddrV4) -> Request {
    let key = &op.key().to_string();
    match op {
        KvOp::Read { .. } => command(to, Purpose::Operation, &["GET", key]),
        KvOp::Write { value, .. } => command(to, Purpose::Operation, &["SET", key, &value.to_string()]),
        KvOp::Cas { expect, value, .. } => {
            command(to, Purpose::Operation, &["EVAL", CAS, "1", key, &expect.to_string(), &value.to_string()])
        }
    }
}

fn command(to: SocketAddrV4, purpose: Purpose, words: &[&str]) -> Request {
    let items: Vec<String> = words.iter().map(|word| format!("${}\r\n{word}\r\n", word.len())).collect();
    Request { to, bytes: format!("*{}\r\n{}", words.len(), items.concat()).into_bytes(), purpose }
}

/// Takes one value from the start of the bytes.
fn parse<'v>(bytes: &mut &'v [u8], depth: u32) -> Result<Value<'v>, NoValue> {
    let (&kind, rest) = bytes.split_first().ok_or(NoValue::Incomplete)?;
    if !b"+-:$*".contains(&kind) || depth > DEPTH_MAX {
        return Err(NoValue::Malformed);
    }
    let end = rest.windows(2).position(|pair| pair == b"\r\n").ok_or(NoValue::Incomplete)?;
    let line = &rest[..end];
    *bytes = &rest[end + 2..];
    let number =
        str::from_utf8(line).ok().and_then(|text| text.parse::<i64>().ok()).ok_or(NoValue::Malformed);
    match kind {
        b'+' => Ok(Value::Text(line)),
        b'-' => Ok(Value::Error(line)),
        b':' => Ok(Value::Integer(number?)),
        _ => match (kind, usize::try_from(number?)) {
            (_, Err(_)) => Ok(Value::Nil),
            (b'*', Ok(count)) => {
                (0..count).map(|_| parse(bytes, depth + 1)).collect::<Result<_, _>>().map(Value::Array)
            }
            (_, Ok(length)) => {
                let parts = bytes.split_at_checked(length).filter(|(_, rest)| rest.len() >= 2);
                let (text, rest) = parts.ok_or(NoValue::Incomplete)?;
                *bytes = rest.strip_prefix(b"\r\n").ok_or(NoValue::Malformed)?;
                Ok(Value::Text(text))
            }
        },
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    const SERVER: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::new(10, 0, 0, 1), 6_379);
    const OTHER: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::new(10, 0, 0, 2), 6_379);
    const CAS_OP: KvOp = KvOp::Cas { key: 0, expect: 1, value: 2 };

    fn reply(purpose: Purpose, text: &str) -> Reply {
        let answer = parse(&mut text.as_bytes(), 0).unwrap();
        meaning(CAS_OP, &command(SERVER, purpose, &[]), &answer, &|_, _| Some(OTHER))
    }

    #[test]
    fn a_value_is_complete_only_with_its_last_byte() {
        let text = b"*3\r\n$6\r\nmaster\r\n:42\r\n*1\r\n$-1\r\n";
        for length in 0..text.len() {
            assert_eq!(parse(&mut &text[..length], 0), Err(NoValue::Incomplete));
        }
        let items = vec![Value::Text(b"master"), Value::Integer(42), Value::Array(vec![Value::Nil])];
        assert_eq!(parse(&mut &text[..], 0), Ok(Value::Array(items)));
        assert_eq!(parse(&mut &b"HTTP/1.1 400"[..], 0), Err(NoValue::Malformed));
    }

    #[test]
    fn only_known_errors_prove_that_a_write_did_not_happen() {
        for error in [
            "-READONLY You can't write\r\n",
            "-ERR Error running script: @user_script:1: -NOREPLICAS Not enough\r\n",
        ] {
            assert!(matches!(reply(Purpose::Operation, error), Reply::Refused(_)), "{error}");
        }
        assert!(matches!(reply(Purpose::Operation, "-ERR the server is BUSY\r\n"), Reply::Unknown(_)));
        assert_eq!(
            reply(Purpose::Operation, "-MOVED 3999 n2:6379\r\n"),
            Reply::Next(operation(CAS_OP, OTHER))
        );
    }

    #[test]
    fn the_answer_of_a_sentinel_is_verified() {
        let role = command(OTHER, Purpose::Verification, &["ROLE"]);
        assert_eq!(reply(Purpose::Discovery, "*2\r\n$2\r\nn2\r\n$4\r\n6379\r\n"), Reply::Next(role));
        assert_eq!(
            reply(Purpose::Verification, "*1\r\n$6\r\nmaster\r\n"),
            Reply::Next(operation(CAS_OP, SERVER))
        );
        assert!(matches!(reply(Purpose::Verification, "*1\r\n$5\r\nslave\r\n"), Reply::Refused(_)));
    }
}
