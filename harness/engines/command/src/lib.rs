//! The systems and scenarios of the command with every engine: shipped systems, applications, and simulated services if they are built in.

use std::path::Path;

use stormglass_cli::Library;
use stormglass_explore::Registry;

/// All systems that this command can run.
#[must_use]
pub fn registry() -> Registry {
    let applications = stormglass_applications::systems().into_iter().chain(stormglass_openraft::systems());
    let registry = applications.fold(stormglass_engine_registry::registry(), Registry::with);
    #[cfg(all(madsim, feature = "etcd"))]
    let registry = registry.with(stormglass_services::etcd::subject());
    #[cfg(all(madsim, feature = "s3"))]
    let registry = registry.with(stormglass_services::s3::subject());
    registry
}

/// Systems that are built only with more features. Plans for them are valid, but cannot run.
#[must_use]
pub fn not_built() -> Vec<&'static str> {
    services().into_iter().filter(|service| !service.built).map(|service| service.system).collect()
}

/// All scenarios. Under cargo they are found next to the manifests, otherwise in the current directory.
#[must_use]
pub fn library() -> Library {
    let Some(manifest) = std::env::var_os("CARGO_MANIFEST_DIR") else {
        return Library::in_folder("scenarios").skipping_programs();
    };
    let manifest = Path::new(&manifest);
    let engines = manifest.join("..");
    let library = Library::in_folder(engines.join("scenarios"))
        .also_in(engines.join("../../scenarios"))
        .also_in(engines.join("../../systems-under-test/published/openraft/scenarios"))
        .skipping_programs()
        // Regressions are kept in this crate, because no other crate knows all these engines and systems.
        .keeping_in(manifest.join("snapshots/regressions"));
    // Scenarios of systems that are not built in would be reported as errors.
    let built = services().into_iter().filter(|service| service.built);
    built.fold(library, |library, service| {
        library.also_in(engines.join("services/scenarios").join(service.folder))
    })
}

/// A simulated service. It takes minutes to build, so it is behind a feature.
struct Service {
    system: &'static str,
    folder: &'static str,
    built: bool,
}

fn services() -> [Service; 2] {
    [
        Service { system: "etcd-lock", folder: "etcd", built: cfg!(all(madsim, feature = "etcd")) },
        Service { system: "s3-backup", folder: "s3", built: cfg!(all(madsim, feature = "s3")) },
    ]
}
