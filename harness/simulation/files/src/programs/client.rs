//! The table `[client]`: how clients execute operations.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_core::time::Duration;
use stormglass_plan::problem::{Part, Problem};

use super::{File, Limits, MayExit, Program, TextOr, cores};

/// The keys that every kind of client has, and those of each kind.
const COMMON: [&str; 2] = ["timeout", "wait"];
const OF_COMMAND: [&str; 9] =
    ["command", "packages", "image", "assertions", "env", "files", "may-exit", "cores", "limits"];
const OF_BUILT_IN: [&str; 7] = ["protocol", "to", "host", "port", "choose", "retry", "keep-alive"];
const OF_MAELSTROM: [&str; 4] = ["protocol", "to", "first-id", "topology"];
const OF_HTTP: [&str; 5] = ["read", "write", "cas", "answers", "redirects"];

/// How clients execute operations: with a `command`, or with a built-in `protocol`.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub struct Client {
    /// A program that reads one line of JSON for each operation, and writes one line with its outcome. Its standard error is its log.
    pub command: Option<Vec<String>>,
    /// The protocol of a built-in client, which needs no process.
    pub protocol: Option<Protocol>,
    /// How long an operation may take. After that its outcome is unknown, unless it was never sent, and a `command` is started again.
    #[serde(default = "timeout")]
    pub timeout: Duration,
    /// Clients hold back their first operation until all nodes are ready, but at most until this time of the run.
    #[serde(default = "wait")]
    pub wait: Duration,
    /// With `command`: packages whose files the program sees as if they were installed.
    #[serde(default)]
    pub packages: Vec<String>,
    /// With `command`: the image in which it runs, instead of packages. Its entry point is not used.
    pub image: Option<String>,
    /// With `command`: whether the program can report assertions. Default: only with an `image`.
    pub assertions: Option<bool>,
    /// With `command`: environment variables.
    #[serde(default)]
    pub env: BTreeMap<String, String>,
    /// With `command`: files by their paths. All files of a client are in memory.
    #[serde(default)]
    pub files: BTreeMap<String, TextOr<File>>,
    /// With `command`: what explains an exit, which makes the outcome of the operation unknown. Any other exit ends the run with an error.
    #[serde(default)]
    pub may_exit: MayExit,
    /// With `command`: the number of processor cores that the program sees.
    #[serde(default = "cores")]
    pub cores: u32,
    /// With `command`: what the programs of one client may use.
    #[serde(default)]
    pub limits: Limits,
    /// With `protocol`: the group to which clients connect. Default: all nodes.
    pub to: Option<String>,
    /// With `protocol`: the only address to which clients connect, instead of `to`. It can be a virtual one that moves between nodes.
    #[cfg_attr(feature = "scenarios", schemars(with = "Option<String>"))]
    pub host: Option<std::net::Ipv4Addr>,
    /// With `protocol`: the port. Default: 80 for HTTP, 6379 for Redis, 26379 with `sentinel`.
    pub port: Option<u16>,
    /// With `protocol`: how a client chooses the node for an operation.
    #[serde(default)]
    pub choose: Choice,
    /// With `protocol`: whether an operation that certainly did not happen is tried on the next node, until its timeout.
    #[serde(default = "on")]
    pub retry: bool,
    /// With `protocol`: whether a connection is used again within half a second.
    #[serde(default = "on")]
    pub keep_alive: bool,
    /// With HTTP: the request that reads a key. By default, 404 means `missing`.
    pub read: Option<Request>,
    /// With HTTP: the request that writes a value.
    pub write: Option<Request>,
    /// With HTTP: the request that compares and swaps. By default, 404, 409 and 412 mean `mismatch`.
    pub cas: Option<Request>,
    /// With HTTP: rules for the answers to all requests. They apply after those of the request.
    #[serde(default)]
    pub answers: Vec<Answer>,
    /// With HTTP: whether the statuses 301, 302, 307 and 308 are followed with the same method and body. Otherwise they mean `fail`.
    #[serde(default = "on")]
    pub redirects: bool,
    /// With Redis: the nodes of `to` are Sentinels, which name the primary.
    pub sentinel: Option<Sentinel>,
    /// With Redis: the password of the servers. A Sentinel may have the same one, or none.
    pub password: Option<String>,
    /// With Maelstrom: the number in the id that the first node sees. The others follow in order.
    #[serde(default)]
    pub first_id: u32,
    /// With Maelstrom: nodes get these neighbors, and the workload `set` sends the requests of `broadcast` instead of `g-set`.
    pub topology: Option<Neighbors>,
}

/// The protocol of a built-in client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Protocol {
    /// HTTP/1.1, with the requests in `read`, `write` and `cas`.
    Http,
    /// The protocol of Redis: `GET`, `SET`, and a Lua script that compares and swaps.
    Redis,
    /// The protocol of Maelstrom. The nodes of `to` read messages from standard input, and write them to standard output.
    Maelstrom,
}

/// The neighbors that Maelstrom suggests to the nodes of a broadcast.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Neighbors {
    /// Up to four, in a square grid.
    Grid,
    /// The previous node and the next one.
    Line,
    /// All other nodes.
    Total,
    /// The parent and up to two children.
    Tree2,
    /// The parent and up to three children.
    Tree3,
    /// The parent and up to four children.
    Tree4,
}

/// How a client chooses the node for an operation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Choice {
    /// Each client begins with a node of its own, in its region if there is one. It follows redirects, and moves to the next node after an error.
    #[default]
    Sticky,
    /// Each operation goes to a random node.
    Random,
}

/// The HTTP request for one kind of operation. Its texts can also contain `{key}`, `{value}` and `{expect}` as decimal numbers, and
/// `{key.base64}`, `{value.base64}` and `{expect.base64}`.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "scenarios", schemars(rename = "HttpRequest"))]
#[non_exhaustive]
pub struct Request {
    /// The method and the path: `PUT /kv/{key}`.
    pub request: String,
    /// Headers, in addition to `Host`, `Content-Length` and `Connection`.
    #[serde(default)]
    pub headers: BTreeMap<String, String>,
    /// The body.
    #[serde(default)]
    pub body: String,
    /// Rules for answers. The first one that matches applies. Without a rule, 2xx means `ok`, and an error means `info`, or `fail` for a read.
    #[serde(default)]
    pub answers: Vec<Answer>,
    /// For `read`: the place of the value in a JSON body, as a JSON Pointer: `/kvs/0/value`. If nothing is there, the key has no value.
    /// Default: the whole body is the value.
    pub value: Option<String>,
    /// For `read`: whether the value is encoded in Base64.
    #[serde(default)]
    pub base64: bool,
}

/// A rule that says what an HTTP answer means.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "scenarios", schemars(rename = "HttpAnswer"))]
#[non_exhaustive]
pub struct Answer {
    /// The status. Default: any.
    pub status: Option<u16>,
    /// A pattern that the body contains. Default: any body.
    pub body: Option<String>,
    /// What such an answer means.
    pub means: Meaning,
}

/// What an HTTP answer means.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Meaning {
    /// The operation happened: a value was read, written or swapped.
    Ok,
    /// For `read`: the key has no value.
    Missing,
    /// For `cas`: the key did not have the expected value, so nothing was written.
    Mismatch,
    /// The operation did not happen and never will.
    Fail,
    /// The operation may or may not happen.
    Info,
}

/// How a client finds the primary of Redis.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub struct Sentinel {
    /// The name under which the Sentinels monitor the primary.
    pub master: String,
}

impl Client {
    /// Checks that the table, as it is `written`, describes one kind of client.
    pub(super) fn check(
        &self,
        written: &toml::Value,
        groups: &BTreeMap<String, Program>,
    ) -> Result<(), Problem> {
        let (kind, keys) = match (&self.command, self.protocol) {
            (Some(_), _) => ("a `command`", OF_COMMAND.to_vec()),
            (None, Some(Protocol::Http)) => ("HTTP", [&OF_BUILT_IN[..], &OF_HTTP].concat()),
            (None, Some(Protocol::Redis)) => {
                ("Redis", [&OF_BUILT_IN[..], &["sentinel", "password"]].concat())
            }
            (None, Some(Protocol::Maelstrom)) => ("Maelstrom", OF_MAELSTROM.to_vec()),
            (None, None) => {
                return Err(Problem::new("params.client", "the client has neither a command nor a protocol")
                    .expected("`command = [\"…\"]`, `protocol = \"http\"` or `protocol = \"redis\"`"));
            }
        };
        let mut written = written.as_table().into_iter().flat_map(toml::Table::keys);
        if let Some(key) = written.find(|key| !COMMON.contains(&&key[..]) && !keys.contains(&&key[..])) {
            let message = format!("`{key}` has no effect on a client with {kind}");
            let problem = Problem::new(format!("params.client.{key}"), message).help("remove it");
            return Err(Problem { part: Part::Key, ..problem });
        }
        if self.timeout.is_zero() {
            return Err(Problem::new("params.client.timeout", "no operation can complete in no time")
                .expected("a longer time"));
        }
        match &self.to {
            Some(group) if !groups.contains_key(group) => {
                let names: Vec<&str> = groups.keys().map(String::as_str).collect();
                Err(Problem::unknown("params.client.to", "group", group, &names))
            }
            _ => Ok(()),
        }
    }
}

const fn timeout() -> Duration {
    Duration::from_secs(1)
}

const fn wait() -> Duration {
    Duration::from_secs(5)
}

const fn on() -> bool {
    true
}
