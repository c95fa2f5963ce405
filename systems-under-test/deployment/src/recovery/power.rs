//! A machine of a standby region is off until a controller starts it. It then stays on.

use stormglass_core::id::NodeId;

use crate::event::Event;
use crate::layout::Layout;
use crate::message::Timer;
use crate::notes::remember;
use crate::system::Cx;

const FILE: &str = "started";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Power {
    Off,
    Starting,
    On,
}

impl Power {
    /// The state at the beginning of the run, and after a crash.
    pub(crate) fn at_boot(me: NodeId, layout: &Layout, cx: &mut Cx<'_>) -> Power {
        if layout.starts_off(me) && !cx.disk().exists(FILE) { Power::Off } else { Power::On }
    }

    pub(crate) fn start(&mut self, layout: &Layout, cx: &mut Cx<'_>) {
        if *self == Power::Off {
            *self = Power::Starting;
            cx.set_timer(Timer::Started, layout.settings().start_time.unwrap_or_default());
        }
    }

    pub(crate) fn on_started(&mut self, cx: &mut Cx<'_>) {
        *self = Power::On;
        remember(FILE, cx);
        cx.emit(Event::Started);
    }
}
