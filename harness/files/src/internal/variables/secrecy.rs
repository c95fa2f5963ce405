//! Decides which values are secrets. Most variables are not, and stories need them.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_plan::internal::secrets::{self, credentials_in, is_secret_name};
use toml::{Table, Value};

use super::dotenv;
use super::expansion::name_in;
use crate::programs::inputs::INPUTS;

/// A value of this length with small letters, capitals and digits is taken for a generated key.
const GENERATED: usize = 16;
/// A shorter secret may be in another text by chance.
pub(super) const UNMISTAKABLE: usize = 8;
/// With one of these words, a key is usually the name of some data.
const DATA: [&str; 8] = ["routing", "partition", "shard", "sort", "cache", "queue", "lock", "leader"];
/// A larger secret file is data, whose lines would take too long to search for.
const LARGEST_FILE: usize = 64 << 10;

/// Whether a variable is secret by its name, its value, or the words before its uses.
pub(super) fn is_secret(name: &str, value: &str, words_before: &[&str]) -> bool {
    let is_generated = value.len() >= GENERATED
        && !value.contains([' ', '/', '.', ':', ','])
        && [char::is_lowercase, char::is_uppercase, char::is_numeric].iter().all(|is| value.contains(is));
    is_generated
        || is_named_secret(name, value)
        || words_before.iter().any(|word| is_named_secret(word, value))
}

/// The variables in the `template` of a setting with this `label`, each with the word before each of its uses.
pub(super) fn uses<'t>(template: &'t str, label: &'t str) -> BTreeMap<&'t str, Vec<&'t str>> {
    let mut is_credential = vec![false; template.len()];
    credentials_in(&template.replace('$', "x")).into_iter().for_each(|range| is_credential[range].fill(true));
    let mut uses = BTreeMap::<_, Vec<_>>::new();
    for (index, _) in template.match_indices('$') {
        let word = match template[..index].trim_end_matches([' ', '=', ':', '"', '\'']) {
            "" => label,
            _ if is_credential[index] => "password",
            before => before
                .rsplit(|it: char| !it.is_alphanumeric() && !"_-".contains(it))
                .next()
                .unwrap_or_default(),
        };
        uses.entry(name_in(template[index + 1..].trim_start_matches('{'))).or_default().push(word);
    }
    uses
}

pub(super) fn is_named_secret(name: &str, value: &str) -> bool {
    let is_path = value.starts_with(['/', '.']) && value.contains('/') && !value.contains(char::is_uppercase);
    // The values in `ROUTING_KEY=orders` and `AUTH=basic` are ordinary words.
    let names_data = name.to_ascii_lowercase().split(['_', '-', '.']).any(|word| DATA.contains(&word));
    let is_word = value.len() < if names_data { GENERATED } else { UNMISTAKABLE }
        && value.chars().all(|it| it.is_ascii_lowercase() || "_.:".contains(it));
    let is_certain =
        || ["pass", "pw", "secret", "token", "api"].iter().any(|it| name.to_ascii_lowercase().contains(it));
    is_secret_name(name) && !is_path && (!is_word || is_certain())
}

/// The key of a setting, or the word before it in a command.
pub(super) fn label<'p>(path: &'p [String], parent: &'p Value) -> &'p str {
    let key = &path[path.len() - 1];
    let earlier = || parent.get(key.parse::<usize>().ok()?.checked_sub(1)?)?.as_str();
    earlier().unwrap_or(key)
}

/// Of such a value, which is usually a URL, only a part is secret.
pub(super) fn has_credentials(value: &str) -> bool {
    !credentials_in(value).is_empty()
}

pub(super) fn register_credentials(text: &str) {
    secrets::add(credentials_in(text).into_iter().map(|range| &text[range]));
}

fn register_variable(name: &str, value: &str) {
    register_credentials(value);
    if is_named_secret(name, value) && !has_credentials(value) {
        register_value(value);
    }
}

/// A program may split a value such as `user/password`, and log only a part.
pub(super) fn register_value(value: &str) {
    secrets::add(
        value.split([' ', '/', ',', ':', ';']).filter(|part| part.len() >= UNMISTAKABLE).chain([value]),
    );
}

/// Has the secrets in the environments of programs and in these files masked.
pub(super) fn register(params: &Table, secret_files: &[String]) {
    public_names(params).iter().for_each(|name| secrets::add_public(name));
    variables(params).for_each(|(name, value)| register_variable(name, value));
    let contents = secret_files.iter().filter_map(|path| dotenv::bytes_of(path.as_ref()).ok());
    for text in contents.filter(|it| it.len() <= LARGEST_FILE).filter_map(|it| String::from_utf8(it).ok()) {
        secrets::add([&text[..]]);
        register_credentials(&text);
        for (name, value) in text.lines().filter_map(|line| line.trim().split_once(['=', ':', ' '])) {
            let [name, value] = [name, value].map(|it| it.trim_matches([' ', '=', '"', '\'', ',']));
            register_variable(name, value);
        }
    }
}

/// The names of services, hosts, users and databases. Examples often use one of them as the password.
pub(super) fn public_names(params: &Table) -> BTreeSet<String> {
    let is_name =
        |name: &str| ["USER", "USERNAME", "_DB", "DATABASE", "_NAME"].iter().any(|it| name.ends_with(it));
    let named = variables(params).filter(|(name, _)| is_name(name)).map(|(_, value)| value);
    named.chain(groups(params).map(|(name, _)| &name[..])).map(str::to_owned).collect()
}

/// The size and the checksum of a file would let a reader guess the password in it.
pub(super) fn remove_checksums(params: &mut Table, secret_files: &[String]) {
    let volumes = groups(params).flat_map(|(_, group)| entries(group.get("volumes")));
    let is_secret =
        |volume: &Value| secret_files.iter().any(|it| volume.get("from").and_then(Value::as_str) == Some(it));
    let paths = Vec::from_iter(volumes.filter(|(_, volume)| is_secret(volume)).map(|(path, _)| path.clone()));
    if let Some(Value::Table(inputs)) = params.get_mut(INPUTS) {
        inputs.retain(|input, _| paths.iter().all(|path| path != input));
    }
}

fn entries(table: Option<&Value>) -> impl Iterator<Item = (&String, &Value)> {
    table.and_then(Value::as_table).into_iter().flatten()
}

fn groups(params: &Table) -> impl Iterator<Item = (&String, &Value)> {
    entries(params.get("program"))
}

fn variables(params: &Table) -> impl Iterator<Item = (&str, &str)> {
    let programs =
        groups(params).map(|(_, group)| group).chain(params.get("client")).chain(params.get("script"));
    programs
        .flat_map(|it| entries(it.get("env")))
        .filter_map(|(name, value)| Some((&name[..], value.as_str()?)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_in_small_letters_and_parts_of_values_are_masked() {
        for (name, value) in
            [("JWT_KEY", "horsebattery"), ("DB_AUTH", "bob/correctstaple"), ("ROUTING_KEY", "invoices")]
        {
            register_variable(name, value);
        }
        assert_eq!(secrets::masked("horsebattery bob correctstaple invoices"), "*** bob *** invoices");
    }
}
