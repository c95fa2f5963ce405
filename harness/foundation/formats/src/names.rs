//! Numbers for arbitrary values: models use numbers, files contain any values.

use std::collections::BTreeMap;

use crate::equality;
use crate::node::{Data, Node};
use crate::parse_error::Position;

/// The first number for values that are not numbers themselves.
const FIRST: u64 = 1 << 62;

/// A two-way table. Whole numbers from 0 to 2⁶² − 1 represent themselves, all other values get a greater number.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Names {
    numbers: BTreeMap<String, u64>,
    texts: Vec<String>,
}

impl Names {
    /// The number of a value. Equal values have equal numbers: the order of the entries of a map means nothing.
    pub fn number(&mut self, node: &Node) -> u64 {
        if let Data::Integer(number) = node.data
            && let Ok(number) = u64::try_from(number)
            && number < FIRST
        {
            return number;
        }
        let text = equality::canonical(&node.data);
        if let Some(&number) = self.numbers.get(&text) {
            return number;
        }
        let number = FIRST + self.texts.len() as u64;
        self.texts.push(node.data.to_string());
        self.numbers.insert(text, number);
        number
    }

    /// The number of nil.
    pub fn nil(&mut self) -> u64 {
        self.number(&Node { position: Position { line: 1, column: 1 }, data: Data::Nil })
    }

    /// The value of `number`, as it is first written in the file.
    #[must_use]
    pub fn text(&self, number: u64) -> Option<&str> {
        let index = usize::try_from(number.checked_sub(FIRST)?).ok()?;
        self.texts.get(index).map(String::as_str)
    }

    /// Replaces numbers in a sentence by the values from the file.
    #[must_use]
    pub fn translate(&self, sentence: &str) -> String {
        let mut words = String::with_capacity(sentence.len());
        let mut rest = sentence;
        while let Some(start) = rest.find(|c: char| c.is_ascii_digit()) {
            let end = rest[start..].find(|c: char| !c.is_ascii_digit()).map_or(rest.len(), |end| start + end);
            let digits = &rest[start..end];
            words.push_str(&rest[..start]);
            words.push_str(digits.parse().ok().and_then(|number| self.text(number)).unwrap_or(digits));
            rest = &rest[end..];
        }
        words + rest
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Small numbers do not change. Other values get different numbers and are translated back.
    #[test]
    fn other_values_get_numbers() {
        let mut names = Names::default();
        let node = |data| Node { position: Position { line: 1, column: 1 }, data };
        assert_eq!(names.number(&node(Data::Integer(41))), 41);
        let x = names.number(&node(Data::Keyword("x".to_owned())));
        let minus = names.number(&node(Data::Integer(-1)));
        assert_eq!(x, names.number(&node(Data::Keyword("x".to_owned()))));
        assert_ne!(x, minus);
        assert_eq!(names.translate(&format!("read 1 → {x}, not {minus}")), "read 1 → :x, not -1");
    }
}
