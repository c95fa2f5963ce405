//! Finds the texts in the documents that Stormglass writes. A secret such as `123456` must change no number, tag or script.

use serde::de::IgnoredAny;

type Change<'c> = &'c dyn Fn(&str) -> String;

/// The attributes that have texts of a run.
const ATTRIBUTES: [&str; 5] = [" message=", " name=", " title=", " value=", " data-copy="];
/// The ampersand is decoded last, and encoded first.
const ENTITIES: [(&str, &str, &str); 5] = [
    ("\"", "&#34;", "&quot;"),
    ("'", "&#39;", "&apos;"),
    ("<", "&#60;", "&lt;"),
    (">", "&#62;", "&gt;"),
    ("&", "&#38;", "&amp;"),
];

/// Changes each text of a document, whose beginning tells its format.
pub(super) fn map_texts(document: &str, change: Change<'_>) -> String {
    let mut values = serde_json::Deserializer::from_str(document).into_iter::<IgnoredAny>();
    match document.trim_start().as_bytes() {
        [b'{' | b'[', ..] if values.all(|value| value.is_ok()) => json(document, change),
        [b'<', b'?' | b'!', ..] => markup(document, change),
        [b':', b':', ..] => Vec::from_iter(document.split("%0A").map(change)).join("%0A"),
        _ => change(document),
    }
}

fn json(mut rest: &str, change: Change<'_>) -> String {
    let mut result = String::new();
    while let Some(start) = rest.find('"') {
        let mut strings = serde_json::Deserializer::from_str(&rest[start..]).into_iter::<String>();
        let Some(Ok(text)) = strings.next() else { break };
        let (whole, after) = rest.split_at(start + strings.byte_offset());
        // The names of figures are keys too, and have several words.
        let is_field = after.starts_with(':') && !text.contains(' ');
        match (!is_field).then(|| change(&text)).filter(|changed| *changed != text) {
            Some(changed) => {
                let quoted = serde_json::Value::from(changed).to_string().replace('<', "\\u003c");
                result.extend([&whole[..start], &quoted]);
            }
            None => result.push_str(whole),
        }
        rest = after;
    }
    result + rest
}

fn markup(mut rest: &str, change: Change<'_>) -> String {
    let mut result = String::new();
    while let Some(end) = rest.find('>') {
        let (tag, after) = rest.split_at(end + 1);
        for (index, part) in tag.split('"').enumerate() {
            let is_text = index % 2 == 1 && ATTRIBUTES.iter().any(|name| result.ends_with(name));
            result.extend((index > 0).then_some('"'));
            result += &if is_text { escaped_text(part, change) } else { part.to_owned() };
        }
        let code = ["script", "style"].into_iter().find(|name| tag.starts_with(&format!("<{name}")));
        let closing = code.map_or("<".to_owned(), |name| format!("</{name}"));
        let (content, next) = after.split_at(after.find(&closing).unwrap_or(after.len()));
        result += &match code {
            Some(_) if tag.contains("application/json") => json(content, change),
            Some(_) => content.to_owned(),
            None => escaped_text(content, change),
        };
        rest = next;
    }
    result + &change(rest)
}

fn escaped_text(escaped: &str, change: Change<'_>) -> String {
    let text = ENTITIES.iter().fold(escaped.to_owned(), |text, (plain, number, name)| {
        text.replace(number, plain).replace(name, plain)
    });
    match change(&text) {
        changed if changed == text => escaped.to_owned(),
        changed => {
            ENTITIES.iter().rev().fold(changed, |text, (plain, number, _)| text.replace(plain, number))
        }
    }
}
