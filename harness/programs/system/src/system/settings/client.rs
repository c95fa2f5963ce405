//! The table `[client]`.

use std::net::Ipv4Addr;

use stormglass_core::time::Duration;
use stormglass_files::programs::{self, Choice};
use stormglass_plan::problem::Problem;

use super::http::Http;
use super::launch::Launch;
use super::template::Scope;
use super::written::Written;

/// The table `[client]`, checked and ready for use.
pub(crate) struct ClientSettings {
    pub(crate) timeout: Duration,
    pub(crate) wait: Duration,
    pub(crate) kind: Kind,
}

pub(crate) enum Kind {
    Program(Box<Launch>),
    BuiltIn(BuiltInSettings),
    Maelstrom,
}

impl ClientSettings {
    pub(crate) fn new(settings: &programs::Client, scope: &Scope<'_>) -> Result<ClientSettings, Problem> {
        let kind = match &settings.command {
            Some(command) => {
                let programs::Client { packages, env, files, may_exit, cores, limits, .. } = settings;
                let written = Written {
                    command,
                    image: settings.image.as_deref(),
                    has_assertions: settings.assertions.unwrap_or(settings.image.is_some()),
                    group: None,
                    packages,
                    env,
                    files,
                    may_exit,
                    cores: *cores,
                    limits,
                };
                Kind::Program(Box::new(Launch::new(&written, scope, "params.client")?))
            }
            None if settings.protocol == Some(programs::Protocol::Maelstrom) => Kind::Maelstrom,
            None => Kind::BuiltIn(BuiltInSettings::new(settings, scope)?),
        };
        Ok(ClientSettings { timeout: settings.timeout, wait: settings.wait, kind })
    }

    /// How its program starts, if it has one.
    pub(crate) const fn launch(&self) -> Option<&Launch> {
        match &self.kind {
            Kind::Program(launch) => Some(launch),
            Kind::BuiltIn(_) | Kind::Maelstrom => None,
        }
    }
}

/// The settings of a built-in client.
pub(crate) struct BuiltInSettings {
    pub(crate) protocol: Protocol,
    /// The index of the group with the servers.
    pub(crate) to: Option<usize>,
    pub(crate) host: Option<Ipv4Addr>,
    pub(crate) port: u16,
    pub(crate) choose: Choice,
    pub(crate) retry: bool,
    pub(crate) keep_alive: bool,
}

pub(crate) enum Protocol {
    Http(Box<Http>),
    Redis(Redis),
}

/// The Redis settings of a client.
pub(crate) struct Redis {
    /// The name of the primary, if the servers are Sentinels.
    pub(crate) master: Option<String>,
    pub(crate) password: Option<String>,
}

impl BuiltInSettings {
    pub(crate) fn new(settings: &programs::Client, scope: &Scope<'_>) -> Result<BuiltInSettings, Problem> {
        let password = settings.password.clone();
        let (protocol, usual_port) = match (settings.protocol, &settings.sentinel) {
            (Some(programs::Protocol::Http), _) => {
                (Protocol::Http(Box::new(Http::new(settings, scope)?)), 80)
            }
            (_, Some(sentinel)) => {
                (Protocol::Redis(Redis { master: Some(sentinel.master.clone()), password }), 26_379)
            }
            (_, None) => (Protocol::Redis(Redis { master: None, password }), 6_379),
        };
        if settings.host.is_some() && settings.to.is_some() {
            return Err(Problem::new("params.client.host", "the client has both `host` and `to`")
                .help("keep one of them"));
        }
        Ok(BuiltInSettings {
            protocol,
            host: settings.host,
            to: settings.to.as_ref().and_then(|name| scope.group(name)),
            port: settings.port.unwrap_or(usual_port),
            choose: settings.choose,
            retry: settings.retry,
            keep_alive: settings.keep_alive,
        })
    }
}
