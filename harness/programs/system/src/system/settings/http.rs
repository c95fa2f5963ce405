//! The requests of the built-in HTTP client, and the rules for their answers.

use stormglass_explore::Pattern;
use stormglass_files::programs::{self, Meaning};
use stormglass_plan::problem::Problem;

use super::template::{Operand, Scope, Template};

/// The client writes these headers itself.
const OWN_HEADERS: [&str; 3] = ["content-length", "transfer-encoding", "connection"];

/// The HTTP settings of a client.
pub(crate) struct Http {
    pub(crate) read: Option<Form>,
    pub(crate) write: Option<Form>,
    pub(crate) cas: Option<Form>,
    pub(crate) rules: Vec<Rule>,
    pub(crate) redirects: bool,
    pub(crate) keep_alive: bool,
}

/// The request for one kind of operation.
pub(crate) struct Form {
    pub(crate) method: String,
    pub(crate) target: Template,
    pub(crate) headers: Vec<(String, Template)>,
    pub(crate) body: Template,
    pub(crate) rules: Vec<Rule>,
    /// The place of the value in a JSON body.
    pub(crate) pointer: Option<String>,
    pub(crate) is_base64: bool,
}

pub(crate) struct Rule {
    pub(crate) status: Option<u16>,
    pub(crate) body: Option<Pattern>,
    pub(crate) means: Meaning,
}

impl Http {
    pub(crate) fn new(settings: &programs::Client, scope: &Scope<'_>) -> Result<Http, Problem> {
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
