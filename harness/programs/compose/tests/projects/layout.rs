//! Writes a tree as YAML in one of the many ways that Compose accepts.

use crate::dice::Dice;
use crate::tree::Tree;

/// The bytes of a file with this document.
pub(crate) fn write(document: &Tree, dice: &mut Dice) -> Vec<u8> {
    let document = document.with_anchors(dice);
    let text = dice.pick(&["", "", "", "---\n", "--- # start\n", "# é\n\n", "%YAML 1.1\n---\n"]).to_owned();
    let mut writer = Writer { dice, text, is_in_block_scalar: false };
    match &document {
        Tree::Map(entries) if !entries.is_empty() && !writer.dice.one_in(20) => writer.map(entries, 0, false),
        _ => {
            writer.flow(&document, 0);
            writer.end_line();
        }
    }
    let Writer { mut text, is_in_block_scalar, .. } = writer;
    match dice.below(8) {
        0 => text.push_str("...\n"),
        1 if !is_in_block_scalar => _ = text.pop(),
        _ => {}
    }
    let text = if dice.one_in(4) { text.replace('\n', "\r\n") } else { text };
    match dice.below(12) {
        0 => format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        1 | 2 => format!("\u{feff}{text}").into_bytes(),
        _ => text.into_bytes(),
    }
}

struct Writer<'d> {
    dice: &'d mut Dice,
    text: String,
    /// Whether the last line belongs to a literal or folded text.
    is_in_block_scalar: bool,
}

impl Writer<'_> {
    fn add(&mut self, text: &str) {
        self.text.push_str(text);
    }

    fn add_any(&mut self, texts: &[&str]) {
        self.text.push_str(self.dice.pick(texts));
    }

    fn indent(&mut self, column: usize) {
        self.add(&" ".repeat(column));
        self.is_in_block_scalar = false;
    }

    fn end_line(&mut self) {
        match self.dice.below(12) {
            // No text without quotes ends with one of these.
            0 if self.text.ends_with(['"', '\'', ']', '}']) => self.add("# comment"),
            0 | 1 => self.add_any(&[" # comment", "\t# it's: [a", "  #", " ", "\t"]),
            _ => {}
        }
        self.add("\n");
        if self.dice.one_in(10) {
            let column = self.dice.below(10);
            self.indent(column);
            self.add_any(&["\n", "# comment: \"\n", "#\ta\n  # b\n"]);
        }
    }

    /// The first key may follow the dash of a list.
    fn map(&mut self, entries: &[(String, Tree)], column: usize, has_begun: bool) {
        for (index, (key, value)) in entries.iter().enumerate() {
            self.indent(if has_begun && index == 0 { 0 } else { column });
            self.key(key);
            self.value(value, column, true);
        }
    }

    fn key(&mut self, key: &str) {
        let quote = if key == "<<" { "" } else { self.dice.pick(&["", "", "", "", "", "", "'", "\""]) };
        self.add(&format!("{quote}{key}{quote}"));
        self.add_any(&[":", ":", ":", ":", ":", ":", ":", " :"]);
    }

    /// Writes what follows a key or a dash in this column, to the end of a line.
    fn value(&mut self, value: &Tree, column: usize, is_after_key: bool) {
        let space = if is_after_key { self.dice.pick(&[" ", " ", " ", "   ", "\t", " \t"]) } else { " " };
        let deeper = column + 1 + self.dice.below(4);
        match value {
            Tree::Marked(mark, value) => {
                self.add(&format!("{space}{mark}"));
                self.value(value, column, true);
            }
            Tree::Map(entries) if !entries.is_empty() && !self.dice.one_in(4) => {
                let has_begun = self.text.ends_with('-') && !self.dice.one_in(4);
                if has_begun {
                    self.add(" ");
                } else {
                    self.end_line();
                }
                self.map(entries, if has_begun { column + 2 } else { deeper }, has_begun);
            }
            Tree::List(items) if !items.is_empty() && !self.dice.one_in(3) => {
                let column = if self.dice.one_in(2) { column } else { deeper };
                self.end_line();
                for item in items {
                    self.indent(column);
                    self.add("-");
                    self.value(item, column, false);
                }
            }
            Tree::Null if self.dice.one_in(2) => self.end_line(),
            Tree::Text(text) if fits_block(text) && self.dice.one_in(4) => {
                self.add(space);
                self.block_scalar(text, column, deeper);
            }
            _ => {
                if self.dice.one_in(12) {
                    self.end_line();
                    self.indent(deeper);
                } else {
                    self.add(space);
                }
                match value {
                    Tree::Text(text) => self.scalar(text, column, false),
                    _ => self.flow(value, column),
                }
                self.end_line();
            }
        }
    }

    fn block_scalar(&mut self, text: &str, column: usize, deeper: usize) {
        let body = text.trim_end_matches('\n');
        let chomping = ["-", self.dice.pick(&["", "+"]), "+"][(text.len() - body.len()).min(2)];
        let needs_number = body.trim_start_matches('\n').starts_with([' ', '\t']) || self.dice.one_in(8);
        let number = if needs_number { (deeper - column).to_string() } else { String::new() };
        let is_folded = !body.contains('\n') && !body.starts_with([' ', '\t']) && self.dice.one_in(2);
        self.add(&format!("{}{number}{chomping}", if is_folded { ">" } else { "|" }));
        self.add_any(&["\n", "\n", "\n", " # comment\n", "# comment\n", "\t\n"]);
        let body = if is_folded { self.folded(body, 0) } else { body.to_owned() };
        for line in body.split('\n') {
            self.indent(if line.is_empty() { 0 } else { deeper });
            self.add(&format!("{line}\n"));
        }
        self.add(&text[text.trim_end_matches('\n').len()..].replacen('\n', "", 1));
        self.is_in_block_scalar = true;
    }

    /// The text with new lines in the place of some spaces between letters.
    fn folded(&mut self, text: &str, column: usize) -> String {
        let mut folded = String::new();
        for (index, letter) in text.char_indices() {
            let is_between = |it: &str| {
                text[..index].ends_with(char::is_alphanumeric) && it.starts_with(char::is_alphanumeric)
            };
            match letter {
                ' ' if is_between(&text[index + 1..]) && self.dice.one_in(2) => {
                    folded += &format!("\n{:column$}", "");
                }
                _ => folded.push(letter),
            }
        }
        folded
    }

    /// A further line inside of quotes or brackets may begin in any column.
    fn any_column(&mut self, column: usize) -> usize {
        self.dice.pick(&[column + 2, column + 2, column + 1, column, column, column / 2, 0])
    }

    fn scalar(&mut self, text: &str, column: usize, is_in_flow: bool) {
        let any_column = self.any_column(column);
        if fits_plain(text, is_in_flow) && !self.dice.one_in(3) {
            let text = self.folded(text, if is_in_flow { any_column } else { column + 1 });
            return self.add(&text);
        }
        let (quote, escaped) =
            match text.contains(|it: char| it.is_control() && it != '\t') || self.dice.one_in(2) {
                true => ('"', text.chars().map(|letter| self.escaped(letter)).collect()),
                false => ('\'', text.replace('\'', "''")),
            };
        let mut text = self.folded(&escaped, any_column);
        if text.strip_suffix(' ').is_some_and(|it| it.ends_with(char::is_alphanumeric)) && self.dice.one_in(2)
        {
            text = format!("{}\n{:any_column$}", text.trim_end(), "");
        }
        self.add(&format!("{quote}{text}{quote}"));
    }

    fn escaped(&mut self, letter: char) -> String {
        match letter {
            '"' | '\\' => format!("\\{letter}"),
            '\n' => "\\n".to_owned(),
            '\t' => self.dice.pick(&["\t", "\\t"]).to_owned(),
            '\'' if self.dice.one_in(4) => "\\'".to_owned(),
            _ if letter.is_control() || self.dice.one_in(40) => format!("\\u{:04x}", u32::from(letter)),
            _ if letter.is_alphabetic() && self.dice.one_in(60) => format!("\\\n  {letter}"),
            _ => letter.to_string(),
        }
    }

    fn flow(&mut self, value: &Tree, column: usize) {
        match value {
            Tree::Null => self.add_any(&["null", "~", "Null"]),
            Tree::Text(text) => self.scalar(text, column, true),
            Tree::Raw(text) => self.add(text),
            Tree::Marked(mark, value) => {
                self.add(&format!("{mark} "));
                self.flow(value, column);
            }
            Tree::List(items) => self.collection(["[", "]"], items, column, |it, item| it.flow(item, column)),
            Tree::Map(entries) => self.collection(["{", "}"], entries, column, |it, (key, value)| {
                it.key(key);
                if !matches!(value, Tree::Null) || it.dice.one_in(2) {
                    it.add_any(&[" ", " ", "\t"]);
                    it.flow(value, column);
                }
            }),
        }
    }

    fn collection<T>(
        &mut self,
        [open, close]: [&str; 2],
        items: &[T],
        column: usize,
        add: impl Fn(&mut Self, &T),
    ) {
        let has_lines = self.dice.one_in(3);
        let gap = |it: &mut Self| {
            let is_after_sign = it.text.ends_with([',', '[', '{']);
            if has_lines && !it.dice.one_in(4) {
                let column = it.any_column(column);
                it.end_line();
                it.indent(column);
                // Compose refuses a tab that could continue a text without quotes.
                if is_after_sign && it.dice.one_in(6) {
                    it.add("\t");
                }
            } else {
                it.add_any(&["", " ", " ", "\t"]);
            }
        };
        self.add(open);
        for (index, item) in items.iter().enumerate() {
            gap(self);
            add(self, item);
            if index + 1 < items.len() || self.dice.one_in(4) {
                self.add_any(&[",", ",", " ,"]);
            }
        }
        gap(self);
        self.add(close);
    }
}

fn fits_block(text: &str) -> bool {
    let is_odd = |it: char| it.is_control() && !"\n\t".contains(it);
    !text.trim().is_empty()
        && !text.contains(is_odd)
        && text.split('\n').all(|it| it.is_empty() || !it.trim().is_empty())
}

fn fits_plain(text: &str, is_in_flow: bool) -> bool {
    let has_start = match text.as_bytes() {
        [b'-' | b':' | b'?', second, ..] => second.is_ascii_alphabetic() || *second == b'-',
        [first, ..] => first.is_ascii_alphabetic() || b"/$\\(=".contains(first),
        [] => false,
    };
    has_start
        && !text.contains(|it: char| it.is_control() || is_in_flow && ",[]{}".contains(it))
        && ![": ", " #", "? ", "---"].iter().any(|it| text.contains(it))
        && !text.ends_with([' ', ':', '?', '"', '\'', ']', '}', '-'])
        && !["true", "false", "null"].contains(&&text.to_lowercase()[..])
}
