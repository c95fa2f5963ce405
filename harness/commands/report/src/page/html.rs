//! HTML in which text is escaped unless its type says otherwise. A template engine would add a quarter to the build of a small test.

/// Text that is HTML already.
#[derive(Default)]
pub(super) struct Html(pub(super) String);

/// As `format!`, with escaped arguments. They must be listed: the template cannot capture variables.
macro_rules! html {
    ($template:expr $(, $name:ident = $value:expr)+ $(,)?) => {
        Html(format!(concat!($template) $(, $name = $value.to_html().0)+))
    };
    ($template:expr $(, $value:expr)* $(,)?) => {
        Html(format!(concat!($template) $(, $value.to_html().0)*))
    };
}
pub(super) use html;

/// What can be an argument of [`html!`].
pub(super) trait ToHtml {
    fn to_html(&self) -> Html;
}

impl ToHtml for str {
    fn to_html(&self) -> Html {
        let mut html = String::with_capacity(self.len());
        for char in self.chars() {
            match char {
                '"' | '&' | '\'' | '<' | '>' => html += &format!("&#{};", u32::from(char)),
                _ => html.push(char),
            }
        }
        Html(html)
    }
}

impl ToHtml for u64 {
    fn to_html(&self) -> Html {
        Html(self.to_string())
    }
}

impl ToHtml for Html {
    fn to_html(&self) -> Html {
        Html(self.0.clone())
    }
}

/// The parts for all items, one after the other.
pub(super) fn each<T>(items: impl IntoIterator<Item = T>, part: impl Fn(T) -> Html) -> Html {
    let mut all = String::new();
    for item in items {
        all += &part(item).0;
    }
    Html(all)
}

/// The part if the condition holds, and nothing otherwise.
pub(super) fn when(condition: bool, part: Html) -> Html {
    if condition { part } else { Html::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_escaped_once() {
        let inner = html!("<i title=\"{}\">", "<\"'&>");
        assert_eq!(html!("<b>{part}</b>", part = inner).0, "<b><i title=\"&#60;&#34;&#39;&#38;&#62;\"></b>");
    }
}
