//! Compose files as scenarios, and the images that scenarios name. Without the feature `programs`, a command has neither.

use std::io::Write;
use std::path::Path;

use stormglass_files::Source;
use toml::Table;

use crate::exit::UsageError;

/// What a Compose file is read for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Use {
    /// It runs with the usual faults.
    Alone,
    /// A scenario extends it.
    Base,
    /// The same, but nothing is printed, because that scenario is only listed.
    Listed,
}

/// The scenario of a Compose file; `None` if this is another kind of file. Its notes are printed.
#[cfg(feature = "programs")]
pub(crate) fn translated(path: &Path, purpose: Use) -> Option<Result<Source, UsageError>> {
    stormglass_compose::is_compose(path).then(|| {
        let environment = stormglass_files::internal::variables::environment();
        let translation = stormglass_compose::translate(path, environment, purpose == Use::Alone)
            .map_err(|error| UsageError::new(error.to_string()))?;
        for note in translation.notes.iter().filter(|_| purpose != Use::Listed) {
            crate::output::notice(&format!("note: {}: {note}", path.display()));
        }
        Ok(translation.source)
    })
}

/// Brings the images in the `params` of a scenario or plan into the cache, and returns their number.
#[cfg(feature = "programs")]
pub(crate) fn unpack_images(params: &Table, out: &mut dyn Write) -> Result<usize, UsageError> {
    let Ok(settings) = stormglass_files::programs::Settings::read(params) else { return Ok(0) };
    let groups = || settings.program.values();
    let versions = groups().flat_map(|group| group.versions.values()).map(|version| &version.image);
    let others = versions
        .chain(settings.client.iter().map(|it| &it.image))
        .chain(settings.script.iter().map(|it| &it.image))
        .chain(settings.checker.iter().map(|it| &it.image));
    let all =
        groups().map(|group| (&group.image, group.build.as_ref())).chain(others.map(|image| (image, None)));
    let mut images = Vec::from_iter(all.filter_map(|(image, build)| Some((image.as_ref()?, build))));
    // One service may build what others name.
    images.sort_by_key(|&(name, build)| (build.is_none(), name));
    let mut done = Vec::new();
    for (name, build) in images {
        if !done.contains(&name) {
            stormglass_programs::unpack_image(name, build, false, out)
                .map_err(|error| UsageError::new(error.to_string()))?;
            done.push(name);
        }
    }
    Ok(done.len())
}

#[cfg(not(feature = "programs"))]
pub(crate) const fn translated(_: &Path, _: Use) -> Option<Result<Source, UsageError>> {
    None
}

#[cfg(not(feature = "programs"))]
pub(crate) fn unpack_images(_: &Table, _: &mut dyn Write) -> Result<usize, UsageError> {
    Ok(0)
}
