//! What a report shows of a program that has exited or does not become ready: the end of its log, and what it has wanted in vain.
//!
//! Healthy programs look for many things that they do not need. So advice leaves out what a healthy start of the node has lacked too, and names a
//! missing file only if the log complains of it, or gives no other reason.

use std::collections::VecDeque;

use serde::Serialize;
use stormglass_core::id::NodeId;
use stormglass_core::verdict::ViolationDetails;
use stormglass_linux::Obstacle;
use stormglass_subject::log_lines;

/// The evidence has this many of the last lines, and this many errors before them.
const LAST_LINES: usize = 10;
const EARLIER_ERRORS: usize = 3;
/// It has this many obstacles of each kind.
const OF_EACH_KIND: usize = 3;
/// Every program looks in vain for files with this in their paths.
const PROBED: [&str; 15] = [
    ".so",
    "/locale/",
    "/gconv/",
    "/nscd/",
    "glibc-hwcaps",
    "/localtime",
    ".py",
    "pybuilddir",
    "pyvenv.cfg",
    "/lib/",
    "/bin/",
    "/sbin/",
    "/sys/",
    "selinux",
    "/malloc.conf",
];
/// A log says with these words that a file is missing.
const COMPLAINTS: [&str; 7] =
    ["no such file", "enoent", "filenotfound", "file not found", "not open", "not find", "to open"];

#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct Evidence {
    lines: Vec<String>,
    hints: Vec<String>,
    /// It is no part of the digest, because it depends on the symbols of files.
    #[serde(skip)]
    stack: Option<String>,
}

/// The end of a log.
#[derive(Clone, Default)]
pub(crate) struct Log {
    last: VecDeque<String>,
    errors: VecDeque<String>,
    /// The stack of a thread that has just crashed.
    pub(crate) stack: Option<String>,
    /// What the healthy starts of its node have lacked; `None` before the first one.
    pub(crate) harmless: Option<Vec<Obstacle>>,
}

/// Where the user changes settings.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Cures {
    Scenario,
    /// In the settings of a container, whose root may lack privileges too.
    Container,
    Options,
}

impl Evidence {
    /// The details of a violation of this rule, with what the log says about its cause.
    pub(crate) fn details(&self, rule: &str, node: NodeId) -> ViolationDetails {
        ViolationDetails {
            log_line: log_lines::cause(&self.lines).cloned(),
            ..ViolationDetails::of_rule(rule, &[node])
        }
    }

    /// The innermost function of a crashed thread, apart from generated code and the nameless parts of the C library.
    pub(crate) fn crashed_function(&self) -> Option<&str> {
        let mut functions = self.stack.as_ref()?.lines().skip(1).map(str::trim);
        functions.find(|name| !name.starts_with("libc.so") && !name.starts_with("0x"))
    }

    pub(crate) fn last_line(&self) -> Option<&str> {
        self.lines.iter().map(String::as_str).rfind(|line| !line.trim().is_empty())
    }

    pub(crate) fn quoted(&self) -> Vec<String> {
        let heading = if self.lines.is_empty() { "it has logged nothing" } else { "the end of its log:" };
        let lines = self.lines.iter().map(|line| format!("  {line}"));
        let stack = self.stack.iter().flat_map(|stack| stack.lines()).map(str::to_owned);
        [heading.to_owned()].into_iter().chain(lines).chain(stack).chain(self.hints.iter().cloned()).collect()
    }

    pub(crate) fn with_stacks(self, threads: &[String]) -> Evidence {
        let stack = Some(threads[..threads.len().min(OF_EACH_KIND)].join("\n")).filter(|it| !it.is_empty());
        Evidence { stack: stack.or(self.stack), ..self }
    }

    pub(crate) fn text(&self) -> String {
        self.quoted().join("\n")
    }
}

impl Log {
    pub(crate) fn push(&mut self, line: String) {
        self.last.push_back(line);
        let Some(old) = (self.last.len() > LAST_LINES).then(|| self.last.pop_front()).flatten() else {
            return;
        };
        if log_lines::reports_error(&old) {
            self.errors.push_back(old);
            self.errors.drain(..self.errors.len().saturating_sub(EARLIER_ERRORS));
        }
    }

    pub(crate) fn evidence(&self, obstacles: Vec<&Obstacle>, cures: Cures) -> Evidence {
        let gap = (!self.errors.is_empty()).then(|| "…".to_owned());
        let lines = self.errors.iter().cloned().chain(gap).chain(self.last.iter().cloned()).collect();
        Evidence { lines, hints: self.hints(obstacles, cures), stack: self.stack.clone() }
    }

    /// A line for each kind of obstacle, with its cure. Those that the log mentions come first, and then the latest ones.
    pub(crate) fn hints(&self, mut obstacles: Vec<&Obstacle>, cures: Cures) -> Vec<String> {
        let mentions = |text: &str| self.errors.iter().chain(&self.last).any(|line| line.contains(text));
        let is_mentioned = |obstacle: &Obstacle| {
            subject(obstacle).rsplit('/').next().is_some_and(|it| it.len() > 2 && mentions(it))
        };
        obstacles.retain(|it| !self.harmless.iter().flatten().any(|harmless| harmless == *it));
        let complains =
            self.last.iter().any(|line| COMPLAINTS.iter().any(|it| line.to_lowercase().contains(it)));
        let names_file =
            obstacles.iter().any(|it| matches!(it, Obstacle::MissingFile(path) if mentions(path)));
        let may_lack_any = self.harmless.is_none() && (self.last.is_empty() || complains && !names_file);
        obstacles.retain(|it| match it {
            Obstacle::MissingFile(path) => {
                let is_probed = PROBED.iter().any(|part| path.contains(part));
                let is_meant = complains && !names_file || !is_probed || cures == Cures::Options;
                is_mentioned(it)
                    && (mentions(path) || is_meant && !path.contains("/lib/") && !path.contains("/sbin/"))
                    || cures != Cures::Options && may_lack_any && !is_probed
            }
            Obstacle::Unsupported(call) => !call.contains("posix_acl"),
            _ => true,
        });
        obstacles.reverse();
        obstacles.sort_by_key(|it| !is_mentioned(it));
        let mut kinds: Vec<(_, Vec<String>)> = Vec::new();
        for obstacle in obstacles {
            let kind = match obstacle {
                Obstacle::MissingFile(_) if self.harmless.is_some() => {
                    ("it has not found", "its healthy start did not miss that")
                }
                _ => advice(obstacle, cures),
            };
            let name = format!("`{}`", subject(obstacle).escape_debug());
            match kinds.iter_mut().find(|(known, _)| *known == kind) {
                Some((_, names)) => names.extend((names.len() < OF_EACH_KIND).then_some(name)),
                None => kinds.push((kind, vec![name])),
            }
        }
        let mut hints: Vec<_> = kinds
            .into_iter()
            .map(|((what, cure), names)| format!("{what} {}; {cure}", names.join(", ")))
            .collect();
        if self.errors.iter().chain(&self.last).any(|line| log_lines::rejects_certificate_date(line)) {
            let key = if cures == Cures::Scenario { "params.date" } else { "--date" };
            hints
                .push(format!("a certificate is not valid at the date of the simulation; `{key}` sets that"));
        }
        hints
    }
}

fn subject(obstacle: &Obstacle) -> &str {
    use Obstacle::*;
    let (Unsupported(it) | MissingFile(it) | Forbidden(it) | NotPermitted(it) | UnknownName(it)
    | Unreached(it) | ForeignAddress(it) | LineEnds(it)) = obstacle;
    it
}

/// What has happened, and what the user can do.
fn advice(obstacle: &Obstacle, cures: Cures) -> (&'static str, &'static str) {
    let either = |scenario, options| if cures == Cures::Options { options } else { scenario };
    let root = match cures {
        Cures::Container => "check its user and capabilities, and the owners and options of its mounts",
        _ => either("`user = \"root\"` allows everything", "`--user root` allows everything"),
    };
    match obstacle {
        Obstacle::Unsupported(_) => ("the simulation has refused", "a setting of the program may avoid that"),
        Obstacle::MissingFile(_) => (
            "it has not found",
            either(
                "if it needs one or its folder, add that with `files`, `setup` or `packages`, or in /run with `command`",
                "the real /tmp, /var and /run are hidden, and so are some settings in /etc",
            ),
        ),
        Obstacle::Forbidden(_) => ("permissions have kept it from", root),
        Obstacle::NotPermitted(_) => ("its user may not call", root),
        Obstacle::UnknownName(_) if cures == Cures::Container => {
            ("no host has the name", "a container finds only the services and aliases on its own networks")
        }
        Obstacle::UnknownName(_) => (
            "no host has the name",
            either("give it to a group in `hostnames` or `aliases`", "the command has no network"),
        ),
        Obstacle::Unreached(_) if cures == Cures::Container => (
            "no host answers at",
            "that may be the old address of a container, or one outside of the simulation",
        ),
        Obstacle::Unreached(_) => (
            "no host answers at",
            either("if it needs one there, give that to a node in `addresses`", "the command has no network"),
        ),
        Obstacle::ForeignAddress(_) => (
            "its host does not have the address",
            either("give it to the node in `addresses`", "it has 10.0.0.1 and 127.0.0.1"),
        ),
        Obstacle::LineEnds(_) => ("the lines end with CRLF in", "save it with LF"),
    }
}
