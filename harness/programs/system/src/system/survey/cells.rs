//! The cells of the report: five faults of each service. Each begins while the service is busy with a request.

use std::ops::Range;

use stormglass_core::disk::CrashLoss;
use stormglass_core::id::Address;
use stormglass_core::random::Ratio;
use stormglass_core::time::{Duration, Time};
use stormglass_explore::resilience::{ExperimentKind, ServiceFault};
use stormglass_plan::fault::{Clients, Crash, Delay, Direction, Fault, Isolate, Replace, Target};

use stormglass_plan::latency::Latency;

use super::observed::Observed;
use super::plans::{Driver, Setting};
use crate::system::host::calls::Call;

/// Each packet of a slow service is this late.
const SLOW: Duration = Duration::from_millis(500);

/// `window` is the part of the calm run in which faults may begin.
pub(super) fn all(calm: &Observed, driver: Driver, window: &Range<Time>, outage: Duration) -> Vec<Setting> {
    let (member, calls) = (&calm.member, calm.state.wiretap.calls_since(window.start));
    let mut settings = Vec::new();
    for &group in &calm.services {
        let (service, nodes) = (member.settings.groups[group].name, member.layout.nodes_of(group));
        let hosts = Vec::from_iter(nodes.iter().map(|&node| Address::from(node)));
        let at = busiest_moment(&calls, hosts[0], window);
        for fault in ServiceFault::ALL {
            let subject =
                if fault == ServiceFault::Replaced { service.to_owned() } else { member.name_of(hosts[0]) };
            let mut setting = Setting::new(
                format!("`{subject}` is {}", fault.words()),
                driver,
                at,
                outage,
                inject(fault, &hosts),
            );
            setting.kind = ExperimentKind::Cell(service.to_owned(), fault);
            (setting.recover.service, setting.recover.fault) = (service.to_owned(), fault.name().to_owned());
            settings.push(setting);
        }
    }
    settings
}

/// A deployment replaces all containers of a service, and the other faults hit its first one.
pub(super) fn inject(fault: ServiceFault, hosts: &[Address]) -> Fault {
    let target = Target::of_hosts(&hosts[..1]);
    match fault {
        ServiceFault::Killed => Crash { target, after_effects: None, unsynced: CrashLoss::Nothing }.into(),
        ServiceFault::PowerLoss => {
            Crash { target, after_effects: None, unsynced: CrashLoss::Everything }.into()
        }
        ServiceFault::CutOff => Isolate { target, direction: Direction::Both, clients: Clients::Cut }.into(),
        ServiceFault::Slow => {
            Delay { add: Latency::Constant(SLOW), rate: Ratio::ONE, from: target, to: Target::All }.into()
        }
        ServiceFault::Replaced => Replace::new(Target::of_hosts(hosts)).into(),
    }
}

/// A moment shortly before the callee answers. TCP has then acknowledged a request that takes long.
pub(super) fn before_answer(call: &Call) -> Option<Time> {
    Some(call.began + call.executed?.since(call.began) / 4 * 3)
}

/// During the longest request to a host, or else during the longest one of it.
fn busiest_moment(calls: &[&Call], host: Address, window: &Range<Time>) -> Time {
    let within =
        calls.iter().filter(|it| !it.name.is_empty() && it.executed.is_some_and(|at| window.contains(&at)));
    let own = within.filter(|it| it.callee == host || it.caller == host).rev();
    let longest = own.max_by_key(|it| (it.callee == host, it.executed.map(|at| at.since(it.began))));
    longest.and_then(|call| before_answer(call)).unwrap_or(window.start)
}
