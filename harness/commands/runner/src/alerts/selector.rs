//! Finds the selectors of series in an expression of PromQL. It does not reject invalid expressions: `promtool` does.

use std::ops::Range;

/// Words that are followed by a list of labels.
pub(crate) const GROUPING: [&str; 6] = ["by", "without", "on", "ignoring", "group_left", "group_right"];
pub(crate) const KEYWORDS: [&str; 8] = ["and", "or", "unless", "atan2", "bool", "offset", "inf", "nan"];

/// A selector such as `up{job="api"}`.
#[derive(Clone, Debug)]
pub(crate) struct Selector {
    /// As it is written, without a range.
    pub(crate) text: String,
    /// The name of the metric; `None` if only labels select the series.
    pub(crate) name: Option<String>,
    pub(crate) matchers: Vec<Matcher>,
    /// If it selects a range of samples, the place of its name in the expression.
    pub(crate) range_of: Option<Range<usize>>,
}

/// A condition on a label, such as `job!="api"`.
#[derive(Clone, Debug)]
pub(crate) struct Matcher {
    pub(crate) label: String,
    pub(crate) operator: String,
    pub(crate) value: String,
}

impl Selector {
    /// Whether it asks for metrics by their name, and this one may be among them.
    pub(crate) fn may_name(&self, metric: &str) -> bool {
        let is_pattern = |matcher: &Matcher| matcher.label == "__name__" && matcher.may_match(metric);
        self.name.as_ref().map_or_else(|| self.matchers.iter().any(is_pattern), |name| name == metric)
    }
}

impl Matcher {
    /// Whether this value of the label may match. A missing label is empty. Of regular expressions, only lists such as `a|b` are
    /// decided.
    pub(crate) fn may_match(&self, value: &str) -> bool {
        let is_list = self.value.chars().all(|letter| letter.is_alphanumeric() || "|_-:/".contains(letter));
        let is_listed = self.value.split('|').any(|listed| listed == value);
        match &self.operator[..] {
            _ if self.value.contains('\\') => true,
            "=" => value == self.value,
            "!=" => value != self.value,
            "=~" if is_list => is_listed,
            "!~" if is_list => !is_listed,
            _ => true,
        }
    }
}

/// The selectors of an expression, in order.
pub(crate) fn selectors(expression: &str) -> Vec<Selector> {
    let spans = tokens(expression);
    let words: Vec<&str> = spans.iter().map(|span| &expression[span.clone()]).collect();
    let word = |index: usize| words.get(index).copied().unwrap_or_default();
    let find = |from: usize, wanted| (from..words.len()).find(|&index| words[index] == wanted);
    let is_in =
        |index: usize, list: &[&str]| list.iter().any(|known| known.eq_ignore_ascii_case(word(index)));
    let (mut found, mut index) = (Vec::new(), 0);
    while index < words.len() {
        let is_name = word(index).starts_with(|letter: char| letter.is_alphabetic() || "_:".contains(letter));
        let is_call = word(index + 1) == "(" || is_in(index + 1, &GROUPING[..2]);
        let is_metric = is_name && !is_call && !is_in(index, &KEYWORDS) && !is_in(index, &GROUPING);
        let mut last = index;
        if is_in(index, &GROUPING) && word(index + 1) == "(" {
            last = find(index, ")").unwrap_or(index);
        } else if word(index) == "[" {
            last = find(index, "]").unwrap_or(index);
        } else if is_metric || word(index) == "{" {
            let open = index + usize::from(is_metric);
            last = find(open, "}").filter(|_| word(open) == "{").unwrap_or(index);
            let (name, matchers) = matchers(words.get(open + 1..last).unwrap_or_default());
            let brackets = find(last, "]").filter(|_| word(last + 1) == "[").map(|end| &words[last + 1..end]);
            let is_range = brackets.is_some_and(|inside| !inside.iter().any(|word| word.contains(':')));
            found.push(Selector {
                text: expression[spans[index].start..spans[last].end].to_owned(),
                name: is_metric.then(|| word(index).to_owned()).or(name),
                matchers,
                range_of: (is_metric && is_range).then(|| spans[index].clone()),
            });
        }
        index = last + 1;
    }
    found
}

/// The name of the metric, if the words between braces contain it, and the other matchers.
fn matchers(words: &[&str]) -> (Option<String>, Vec<Matcher>) {
    let (mut name, mut matchers) = (None, Vec::new());
    for matcher in words.split(|word| *word == ",") {
        match *matcher {
            [metric] | ["__name__", "=", metric] => name = Some(unquoted(metric)),
            [label, ref operator @ .., value] => {
                matchers.push(Matcher {
                    label: unquoted(label),
                    operator: operator.concat(),
                    value: unquoted(value),
                });
            }
            [] => {}
        }
    }
    (name, matchers)
}

/// The text of a string, or any other word as it is.
pub(crate) fn unquoted(word: &str) -> String {
    match word.chars().next() {
        Some(quote @ ('"' | '\'' | '`')) => word[1..].strip_suffix(quote).unwrap_or_default().to_owned(),
        _ => word.to_owned(),
    }
}

/// The places of names, numbers, strings and single signs. Comments are left out.
pub(crate) fn tokens(text: &str) -> Vec<Range<usize>> {
    let is_in_word = |letter: char| letter.is_alphanumeric() || "_:.".contains(letter);
    let (mut spans, mut letters) = (Vec::new(), text.char_indices().peekable());
    while let Some((start, first)) = letters.next() {
        match first {
            '#' => while letters.next_if(|&(_, letter)| letter != '\n').is_some() {},
            '"' | '\'' | '`' => {
                while let Some((_, letter)) = letters.next().filter(|&(_, letter)| letter != first) {
                    letters.next_if(|_| letter == '\\' && first != '`');
                }
            }
            _ => while letters.next_if(|&(_, letter)| is_in_word(first) && is_in_word(letter)).is_some() {},
        }
        if first != '#' && !first.is_whitespace() {
            spans.push(start..letters.peek().map_or(text.len(), |&(end, _)| end));
        }
    }
    spans
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(expression: &str) -> Vec<String> {
        selectors(expression).into_iter().map(|selector| selector.text).collect()
    }

    #[test]
    fn functions_labels_keywords_and_strings_are_no_series() {
        for (expression, expected) in [
            ("vector(1) # up", &[][..]),
            ("sum BY (job, le) (rate(a_total[5m] offset 1h)) > bool 1e3", &["a_total"]),
            ("a / on (x) group_left (y) b:c unless ignoring(z) d @ end()", &["a", "b:c", "d"]),
            ("a * on (x) group_left b or -Inf", &["a", "b"]),
            (r#"label_replace(a{x="}\"", y=~'b'}, "c", "$1", "d", `\`)"#, &[r#"a{x="}\"", y=~'b'}"#]),
            (r#"max_over_time((sum({job="é"}) without (x))[5m:10s])"#, &[r#"{job="é"}"#]),
            ("a[ or b \"", &["a", "b"]),
        ] {
            assert_eq!(texts(expression), expected, "{expression}");
        }
    }

    #[test]
    fn a_subquery_is_no_range_of_samples() {
        let ranges = |text| selectors(text).into_iter().map(|one| one.range_of).collect::<Vec<_>>();
        assert_eq!(ranges("f(a{x='1'}[5m]) + f(b[5m:]) + c"), [Some(2..3), None, None]);
    }

    #[test]
    fn only_a_certain_mismatch_is_one() {
        let selector = selectors(r#"{__name__="up", a="x", b!="x", c=~"x|y", d!~"x|y", e=~"z.*"}"#).remove(0);
        let matches: Vec<bool> = selector.matchers.iter().map(|matcher| matcher.may_match("x")).collect();
        assert_eq!(
            (selector.name.as_deref(), &matches[..]),
            (Some("up"), &[true, false, true, false, true][..])
        );
    }
}
