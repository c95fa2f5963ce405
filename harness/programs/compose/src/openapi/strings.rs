//! Generates strings, and makes them unique with placeholders.

use super::failure::{Attempt, Failure, UPLOAD};
use super::schema::Schema;

pub(super) const NUMBER: &str = "{n}";
pub(super) const UUID: &str = "{uuid}";
const MOST_DIGITS: usize = 6;
const UUID_LEN: usize = 36;
const LONGEST: usize = 4096;
/// A server usually rejects a repeated value of a field whose name ends like this.
const UNIQUE_NAMES: [&str; 9] = [
    "email",
    "emailaddress",
    "username",
    "nickname",
    "login",
    "handle",
    "slug",
    "idempotencykey",
    "requestid",
];

/// A string for a field with this name. The items of an array with unique items differ by their `index`.
pub(super) fn generate(schema: &Schema<'_>, name: &str, index: usize) -> Attempt<String> {
    let (least, most) = lengths(schema);
    if least > LONGEST {
        return Err(Failure::TooLarge);
    }
    let (name, mark) = (normalized(name), "x".repeat(index));
    let fixed = match schema.format() {
        "binary" => return Err(UPLOAD),
        "uuid" | "uuid4" | "guid" => UUID,
        "date" => "2030-01-01",
        "date-time" => "2030-01-01T12:00:00Z",
        "time" => "12:00:00Z",
        "duration" => "PT1S",
        "ipv4" | "ip" | "ipvanyaddress" => "192.0.2.1",
        "ipv6" => "2001:db8::1",
        "byte" | "base64" => "dGV4dA==",
        "decimal" | "int32" | "int64" | "uint64" | "float" | "double" => "1",
        "json-pointer" => "/text",
        _ if (name.ends_with("uuid") || name.ends_with("idempotencykey"))
            && (least..=most).contains(&UUID_LEN) =>
        {
            UUID
        }
        _ => "",
    };
    if !fixed.is_empty() {
        return Ok(fixed.to_owned());
    }
    let (start, end) = match schema.format() {
        "email" | "idn-email" => ("user", "@example.com"),
        "uri" | "url" | "iri" => ("https://example.com/", ""),
        "hostname" | "idn-hostname" => ("host", ".example.com"),
        _ if name.ends_with("email") || name.ends_with("emailaddress") => ("user", "@example.com"),
        _ if name.ends_with("url") => ("https://example.com/", ""),
        // The password is the same in each field, so that its confirmation matches.
        format if format == "password" || name.contains("password") => {
            return Ok(fitted("Storm-Glass-42!", least, most));
        }
        _ => ("text", ""),
    };
    let (least, most) = (least.saturating_sub(end.len()), most.saturating_sub(end.len()));
    let start = if start == "text" { format!("{mark}{start}") } else { format!("{start}{mark}") };
    // The string must fit with a number of one digit, and with the longest number.
    Ok(match most.checked_sub(MOST_DIGITS).filter(|room| *room >= least.saturating_sub(1)) {
        Some(room) => format!("{}{NUMBER}{end}", fitted(&start, least.saturating_sub(1), room)),
        None => format!("{}{end}", fitted(&start, least, most)),
    })
}

/// An example with a placeholder if its field must be unique, and if the placeholder fits.
pub(super) fn unique(example: &str, schema: &Schema<'_>, name: &str) -> String {
    let (name, (least, most)) = (normalized(name), lengths(schema));
    let is_unique = schema.format() == "email" || UNIQUE_NAMES.iter().any(|it| name.ends_with(it));
    if !is_unique || example.contains(NUMBER) || example.contains(UUID) {
        return example.to_owned();
    }
    if example.len() == UUID_LEN && example.split('-').map(str::len).eq([8, 4, 4, 4, 12]) {
        return UUID.to_owned();
    }
    let (start, end) = example.split_at(example.rfind('@').unwrap_or(example.len()));
    let end_len = end.chars().count();
    match most.checked_sub(MOST_DIGITS + end_len).filter(|room| room + end_len + 1 >= least) {
        Some(room) if ["", "email", "string"].contains(&schema.format()) => {
            format!("{}{NUMBER}{end}", fitted(start, 0, room))
        }
        _ => example.to_owned(),
    }
}

/// A text with fixed values in the place of its placeholders.
pub(super) fn without_placeholders(text: &str) -> String {
    text.replace(NUMBER, "1").replace(UUID, "00000000-0000-4000-8000-000000000001")
}

/// A name in lower case and without separators, so that `user_name` equals `userName`.
pub(super) fn normalized(name: &str) -> String {
    name.chars().filter(|it| it.is_alphanumeric()).map(|it| it.to_ascii_lowercase()).collect()
}

fn lengths(schema: &Schema<'_>) -> (usize, usize) {
    schema.bounds(|part| (part.min_length, part.max_length))
}

/// A text that is padded or cut to a length within these bounds.
fn fitted(text: &str, least: usize, most: usize) -> String {
    text.chars().chain(std::iter::repeat('x')).take(text.chars().count().max(least).min(most)).collect()
}
