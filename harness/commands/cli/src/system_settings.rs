//! The described settings of the registered systems, for `list settings`, `new` and `schema`.

use stormglass_explore::{Registry, Subject};
use stormglass_files::schema;
use stormglass_files::settings::{Setting, of_system};

/// The settings of a system. The description says so if a setting has no effect.
pub(crate) fn described(subject: &Subject) -> Vec<Setting> {
    let (mut settings, migrations) =
        (of_system(&subject.settings(), subject.settings_schema), &subject.migrations);
    mark_unused(&mut settings, &|path| migrations.is_without_effect(path));
    settings
}

/// The schema of scenario files, with the `[params]` of all systems that describe them.
pub(crate) fn schema_text(registry: &Registry) -> String {
    let systems = registry.subjects().filter_map(|subject| Some((subject.name, subject.settings_schema?)));
    schema::text_with_params(&systems.collect::<Vec<_>>())
}

fn mark_unused(settings: &mut [Setting], is_unused: &dyn Fn(&str) -> bool) {
    for setting in settings {
        if is_unused(&setting.name) {
            setting.description =
                format!("{} It has no effect in this system.", setting.description).trim().to_owned();
        }
        mark_unused(&mut setting.inner, is_unused);
    }
}
