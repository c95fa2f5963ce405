//! What a node was kept from doing, and what to do about it.

use std::borrow::Cow;
use std::fmt;

use stormglass_core::id::Address;
use stormglass_core::real::Real;

use super::threads::REFUSED;

const LEFT: &str = " tried to leave the simulation: ";

/// A call that was refused. It is displayed as a message with the way out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    pub(super) real: Real,
    pub(super) host: Option<Address>,
    /// Continues "it": `connects to 127.0.0.1:80`.
    pub(super) action: Cow<'static, str>,
}

impl Refusal {
    /// The part of the real machine that the code wanted.
    #[must_use]
    pub const fn real(&self) -> Real {
        self.real
    }

    /// The message of a refusal within a longer text, unless it is about a thread. Engines end a run with a panic, and add words to it.
    #[must_use]
    pub fn find_in(text: &str) -> Option<&str> {
        let before = &text[..text.find(LEFT)?];
        Some(&text[before.rfind(' ').map_or(0, |space| space + 1)..])
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Refusal { real, host, action } = self;
        let advice = match real {
            Real::Threads => return f.write_str(REFUSED),
            Real::Clocks => {
                "Virtual time stands still while code runs. Set a timer, or await `cx.sleep` or `tokio::time::sleep`."
            }
            Real::Network => {
                "No fault reaches a real socket. Use `cx.send`, or `stormglass_turmoil::net` in a tokio application."
            }
            Real::Files => {
                "No crash loses what a real file holds. Use `cx.disk`, or `stormglass_turmoil::fs` in a tokio application."
            }
            _ => {
                "A seed cannot repeat what a process does. Call its work from the node, or test it as an unmodified program."
            }
        };
        let host = host.map_or("code".to_owned(), |host| host.to_string());
        writeln!(f, "{host}{LEFT}it {action}\n{advice}")?;
        write!(
            f,
            "If this is intended, wrap the call in `stormglass::outside::allow(Real::{real:?}, || …)`, or allow it for the whole system."
        )
    }
}
