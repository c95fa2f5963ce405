//! Each protocol has one file, with the storm for the key-value store. The other storms differ in `workload.custom.machine`, and that of the
//! lock table always uses the system whose leaders end sessions.

use std::error::Error;

use stormglass::plan::scenario::Expect;
use stormglass::plan::workload::Workload;
use stormglass::{App, Library, Registry, Scenario};
use stormglass_pairs::{LINEARIZABLE, MACHINES, PROTOCOLS, systems};

/// The command with all pairs.
pub(crate) fn app() -> Result<App, Box<dyn Error>> {
    let registry = systems().into_iter().fold(Registry::new(), Registry::with);
    let mut library = Library::in_folder(concat!(env!("CARGO_MANIFEST_DIR"), "/storms"));
    for protocol in PROTOCOLS {
        let file = library.load(&format!("{}/key-value", protocol.name), &registry)?.scenario;
        for machine in MACHINES {
            let [name, with_bug] = protocol.scenario_names(machine.name);
            let mut storm = Scenario { name, ..file.clone() };
            if machine.name == "lock-table" {
                storm.system = storm.system.replace("-without-expiry", "");
            }
            if let Some(Workload::Custom(settings)) = &mut storm.workload {
                settings.insert("machine".to_owned(), machine.name.into());
            }
            library = library.with(Scenario {
                name: with_bug,
                bug: Some(protocol.bug.to_owned()),
                checks: Some(vec![LINEARIZABLE.to_owned()]),
                expect: Expect::ViolatedBy(vec![LINEARIZABLE.to_owned()]),
                seeds: 5000,
                ..storm.clone()
            });
            if storm.name != file.name {
                library = library.with(storm);
            }
        }
    }
    Ok(App::new(registry, library))
}
