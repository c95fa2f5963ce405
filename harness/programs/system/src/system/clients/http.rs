//! HTTP/1.1: a request from the scenario for each kind of operation, and rules that say what its answers mean.

use std::fmt::Write as _;
use std::net::SocketAddrV4;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_explore::Pattern;
use stormglass_files::programs::{self, Meaning};
use stormglass_plan::problem::Problem;

use super::http_answer::{self, Answer};
use super::protocol::{NOT_A_NUMBER, Parsed, Purpose, Reply, Request, excerpt, resolve, value};
use crate::system::layout::Member;
use crate::system::template::{Operand, Scope, Template};

/// These statuses say that the request was not executed, and belongs elsewhere.
const REDIRECTS: [u16; 4] = [301, 302, 307, 308];
/// The client writes these headers itself.
const OWN_HEADERS: [&str; 3] = ["content-length", "transfer-encoding", "connection"];

/// The HTTP settings of a client.
pub(super) struct Http {
    read: Option<Form>,
    write: Option<Form>,
    cas: Option<Form>,
    rules: Vec<Rule>,
    redirects: bool,
    keep_alive: bool,
}

/// The request for one kind of operation.
struct Form {
    method: String,
    target: Template,
    headers: Vec<(String, Template)>,
    body: Template,
    rules: Vec<Rule>,
    /// The place of the value in a JSON body.
    pointer: Option<String>,
    is_base64: bool,
}

struct Rule {
    status: Option<u16>,
    body: Option<Pattern>,
    means: Meaning,
}

impl Http {
    pub(super) fn new(settings: &programs::Client, scope: &Scope<'_>) -> Result<Http, Problem> {
        let form = |kind: &str, request: &Option<programs::Request>, operands: &'static [Operand]| {
            request
                .as_ref()
                .map(|request| Form::new(kind, request, &scope.with_operands(operands)))
                .transpose()
        };
        Ok(Http {
            read: form("read", &settings.read, &[Operand::Key])?,
            write: form("write", &settings.write, &[Operand::Key, Operand::Value])?,
            cas: form("cas", &settings.cas, &[Operand::Key, Operand::Expect, Operand::Value])?,
            rules: rules(&settings.answers, "", "params.client")?,
            redirects: settings.redirects,
            keep_alive: settings.keep_alive,
        })
    }

    const fn form(&self, op: KvOp) -> Option<&Form> {
        match op {
            KvOp::Read { .. } => self.read.as_ref(),
            KvOp::Write { .. } => self.write.as_ref(),
            KvOp::Cas { .. } => self.cas.as_ref(),
        }
    }

    /// The request for an operation, with another `target` after a redirect. `None` if the scenario has none.
    pub(super) fn request(
        &self,
        op: KvOp,
        to: SocketAddrV4,
        target: Option<&str>,
        member: &Member,
    ) -> Option<Request> {
        let form = self.form(op)?;
        let target = target.map_or_else(|| form.target.text_for(op, member), str::to_owned);
        let body = form.body.text_for(op, member);
        let mut text = format!("{} {target} HTTP/1.1\r\n", form.method);
        let mut header = |name: &str, value: &str| _ = write!(text, "{name}: {value}\r\n");
        if form.headers.iter().all(|(name, _)| !name.eq_ignore_ascii_case("host")) {
            header("Host", &to.to_string());
        }
        form.headers.iter().for_each(|(name, value)| header(name, &value.text_for(op, member)));
        if !body.is_empty() || form.method != "GET" {
            header("Content-Length", &body.len().to_string());
        }
        if !self.keep_alive {
            header("Connection", "close");
        }
        Some(Request { to, bytes: format!("{text}\r\n{body}").into_bytes(), purpose: Purpose::Operation })
    }

    /// The reply in the bytes that a server has sent; `None` while they are incomplete.
    pub(super) fn reply(
        &self,
        op: KvOp,
        from: SocketAddrV4,
        bytes: &[u8],
        has_ended: bool,
        member: &Member,
    ) -> Option<Parsed> {
        let Ok(answer) = http_answer::parse(bytes, has_ended) else {
            return Some((Reply::Unreadable("is not HTTP"), false));
        };
        let (answer, form) = (answer?, self.form(op)?);
        let rule = form.rules.iter().chain(&self.rules).find(|rule| rule.matches(&answer));
        let why =
            || format!("{from} answered {} {}", answer.status, excerpt(&answer.body)).trim_end().to_owned();
        let redirect = || {
            let is_followed = self.redirects && rule.is_none() && REDIRECTS.contains(&answer.status);
            let (to, target) = destination(answer.location.as_ref().filter(|_| is_followed)?, from, member)?;
            self.request(op, to, Some(&target), member)
        };
        let reply = match (rule.map_or_else(|| usual_meaning(op, answer.status), |rule| rule.means), op) {
            (Meaning::Ok, KvOp::Read { .. }) => form.value_in(&answer.body),
            (Meaning::Ok, KvOp::Write { .. }) => Reply::Done(KvRet::Written),
            (Meaning::Ok, KvOp::Cas { .. }) => Reply::Done(KvRet::Swapped(true)),
            (Meaning::Missing, _) => Reply::Done(KvRet::Value(None)),
            (Meaning::Mismatch, _) => Reply::Done(KvRet::Swapped(false)),
            (Meaning::Fail, _) => redirect().map_or_else(|| Reply::Refused(why()), Reply::Next),
            _ => Reply::Unknown(why()),
        };
        Some((reply, answer.is_reusable && self.keep_alive))
    }
}

/// What a status means if no rule matches. An error does not prove that a write has had no effect.
fn usual_meaning(op: KvOp, status: u16) -> Meaning {
    match (op, status) {
        (_, 200..300) => Meaning::Ok,
        (KvOp::Read { .. }, 404) => Meaning::Missing,
        (KvOp::Cas { .. }, 404 | 409 | 412) => Meaning::Mismatch,
        (KvOp::Read { .. }, _) => Meaning::Fail,
        _ if REDIRECTS.contains(&status) => Meaning::Fail,
        _ => Meaning::Info,
    }
}

/// The server and the target in the header `Location`.
fn destination(location: &str, from: SocketAddrV4, member: &Member) -> Option<(SocketAddrV4, String)> {
    let Some(rest) = location.strip_prefix("http://").or_else(|| location.strip_prefix("//")) else {
        return location.starts_with('/').then(|| (from, location.to_owned()));
    };
    let (authority, target) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
    let (host, port) = authority.split_once(':').unwrap_or((authority, "80"));
    Some((
        resolve(host, port.parse().ok()?, member)?,
        format!("/{}", target.strip_prefix('/').unwrap_or(target)),
    ))
}

impl Form {
    fn new(kind: &str, request: &programs::Request, scope: &Scope<'_>) -> Result<Form, Problem> {
        let table = format!("params.client.{kind}");
        let path = format!("{table}.request");
        let is_valid = |(method, target): &(&str, &str)| {
            !method.is_empty()
                && method.bytes().all(|letter| letter.is_ascii_uppercase())
                && target.starts_with('/')
                && !target.contains(char::is_whitespace)
        };
        let Some((method, target)) = request.request.split_once(' ').filter(is_valid) else {
            return Err(Problem::new(path, "this is not a method and a path")
                .expected("a text such as `GET /kv/{key}`"));
        };
        let of_read = [("value", request.value.is_some()), ("base64", request.base64)];
        if let Some((key, _)) = of_read.into_iter().find(|&(_, is_set)| is_set && kind != "read") {
            return Err(
                Problem::new(format!("{table}.{key}"), format!("only a read has `{key}`")).help("remove it")
            );
        }
        if request.value.as_ref().is_some_and(|pointer| !pointer.is_empty() && !pointer.starts_with('/')) {
            let problem = Problem::new(format!("{table}.value"), "this is not a JSON Pointer");
            return Err(problem.expected("keys and indices, each after a slash: `/kvs/0/value`"));
        }
        let mut headers = Vec::new();
        for (name, value) in &request.headers {
            let path = format!("{table}.headers.\"{name}\"");
            if OWN_HEADERS.iter().any(|own| own.eq_ignore_ascii_case(name)) {
                return Err(
                    Problem::new(path, format!("the client writes `{name}` itself")).help("remove it")
                );
            }
            if name.is_empty() || name.contains([' ', ':', '\r', '\n']) || value.contains(['\r', '\n']) {
                return Err(Problem::new(path, "this is not a valid header")
                    .expected("a name and a value on one line"));
            }
            headers.push((name.clone(), Template::new(value, scope, &path)?));
        }
        Ok(Form {
            method: method.to_owned(),
            target: Template::new(target, scope, &path)?,
            headers,
            body: Template::new(&request.body, scope, &format!("{table}.body"))?,
            rules: rules(&request.answers, kind, &table)?,
            pointer: request.value.clone(),
            is_base64: request.base64,
        })
    }

    /// The reply to a read with this body.
    fn value_in(&self, body: &[u8]) -> Reply {
        let text = match &self.pointer {
            None if matches!(body.trim_ascii(), b"" | b"null") => return Reply::Done(KvRet::Value(None)),
            None => body.trim_ascii().to_vec(),
            Some(pointer) => {
                match serde_json::from_slice::<Value>(body).as_ref().map(|json| json.pointer(pointer)) {
                    Err(_) => return Reply::Unreadable("is not JSON"),
                    Ok(None | Some(Value::Null)) => return Reply::Done(KvRet::Value(None)),
                    Ok(Some(Value::String(text))) => text.clone().into_bytes(),
                    Ok(Some(other)) => other.to_string().into_bytes(),
                }
            }
        };
        match self.is_base64 {
            true => {
                BASE64_STANDARD.decode(text).map_or(Reply::Unreadable(NOT_A_NUMBER), |bytes| value(&bytes))
            }
            false => value(&text),
        }
    }
}

impl Rule {
    fn matches(&self, answer: &Answer) -> bool {
        self.status.is_none_or(|status| status == answer.status)
            && self.body.as_ref().is_none_or(|pattern| pattern.matches(&answer.body))
    }
}

/// The rules in a table. `kind` is the kind of operation, or empty for all kinds.
fn rules(answers: &[programs::Answer], kind: &str, table: &str) -> Result<Vec<Rule>, Problem> {
    let rule = |(index, answer): (usize, &programs::Answer)| {
        let path = format!("{table}.answers[{index}]");
        let only = [(Meaning::Missing, "missing", "read"), (Meaning::Mismatch, "mismatch", "cas")];
        if let Some((_, word, own)) =
            only.into_iter().find(|&(means, _, own)| means == answer.means && own != kind)
        {
            return Err(Problem::new(
                format!("{path}.means"),
                format!("only an answer to `{own}` can mean `{word}`"),
            ));
        }
        if let Some(status) = answer.status.filter(|status| !(200..600).contains(status)) {
            let problem =
                Problem::new(format!("{path}.status"), format!("no final answer has the status {status}"));
            return Err(problem.expected("from 200 to 599"));
        }
        let body =
            answer.body.as_ref().map(|body| Pattern::new(body, &format!("{path}.body"))).transpose()?;
        Ok(Rule { status: answer.status, body, means: answer.means })
    };
    answers.iter().enumerate().map(rule).collect()
}
