//! Turns the events of a YAML text into nodes. Aliases and `<<` are resolved.

use std::collections::BTreeMap;
use std::rc::Rc;

use yaml_rust2::parser::{self, Event, Parser};
use yaml_rust2::scanner::{Marker, TScalarStyle};

use crate::node::{File, Node, Result, Tag, Value};

/// With aliases, a short text can stand for any number of values.
const MOST_VALUES: usize = 200_000;
const MOST_BYTES: usize = 64 << 20;
const DEEPEST: usize = 64;

struct Reader<'t> {
    parser: Parser<std::str::Chars<'t>>,
    file: &'t Rc<File>,
    /// Each one with its number of values and bytes.
    anchors: BTreeMap<usize, (Node, [usize; 2])>,
    size: [usize; 2],
}

/// The documents of a file.
pub(crate) fn documents(file: &Rc<File>) -> Result<Vec<Node>> {
    let parser = Parser::new_from_str(&file.source.text);
    let (mut reader, mut documents) =
        (Reader { parser, file, anchors: BTreeMap::new(), size: [0; 2] }, Vec::new());
    loop {
        match reader.next()? {
            (Event::StreamEnd, _) => return Ok(documents),
            (Event::StreamStart | Event::DocumentStart | Event::DocumentEnd, _) => {}
            first => documents.push(reader.node(first, 0)?),
        }
    }
}

impl Reader<'_> {
    fn at(&self, mark: &Marker, value: Value) -> Node {
        Node { value, tag: None, file: self.file.clone(), place: (mark.line(), mark.col()), origin: None }
    }

    fn next(&mut self) -> Result<(Event, Marker)> {
        self.parser.next_token().map_err(|error| {
            self.at(error.marker(), Value::Null).error(format!("this is not valid YAML: {}", error.info()))
        })
    }

    fn grow(&mut self, [values, bytes]: [usize; 2], depth: usize, mark: &Marker) -> Result<()> {
        self.size = [self.size[0] + values, self.size[1] + bytes];
        if self.size[0] > MOST_VALUES || self.size[1] > MOST_BYTES || depth > DEEPEST {
            let limits = format!("{MOST_VALUES} values, {} MiB or {DEEPEST} levels", MOST_BYTES >> 20);
            return Err(self
                .at(mark, Value::Null)
                .error(format!("with its aliases, the file has more than {limits}")));
        }
        Ok(())
    }

    fn node(&mut self, (event, mark): (Event, Marker), depth: usize) -> Result<Node> {
        let before = self.size;
        self.grow([1, 0], depth, &mark)?;
        let (value, anchor, tag) = match event {
            Event::Alias(anchor) => {
                let unknown = || self.at(&mark, Value::Null).error("an alias cannot be inside of its anchor");
                let (node, size) = self.anchors.get(&anchor).cloned().ok_or_else(unknown)?;
                self.grow(size, depth + height(&node), &mark)?;
                return Ok(node);
            }
            Event::Scalar(text, style, anchor, tag) => {
                self.grow([0, text.len()], depth, &mark)?;
                let is_plain =
                    style == TScalarStyle::Plain && tag.as_ref().is_none_or(|tag| tag.suffix != "str");
                let value = match &text[..] {
                    "" | "~" | "null" | "Null" | "NULL" if is_plain => Value::Null,
                    _ if is_plain => Value::Plain(text),
                    _ => Value::Text(text),
                };
                (value, anchor, tag)
            }
            Event::SequenceStart(anchor, tag) => (self.list(depth)?, anchor, tag),
            Event::MappingStart(anchor, tag) => (self.map(depth)?, anchor, tag),
            _ => return Err(self.at(&mark, Value::Null).error("this is not valid YAML")),
        };
        let place = match &value {
            Value::Map(entries) if let Some((key, _)) = entries.first() => key.place,
            _ => (mark.line(), mark.col()),
        };
        let node = Node { tag: tag.as_ref().and_then(own_tag), place, ..self.at(&mark, value) };
        if anchor != 0 {
            self.anchors.insert(anchor, (node.clone(), [self.size[0] - before[0], self.size[1] - before[1]]));
        }
        Ok(node)
    }

    fn list(&mut self, depth: usize) -> Result<Value> {
        let mut items = Vec::new();
        loop {
            match self.next()? {
                (Event::SequenceEnd, _) => return Ok(Value::List(items)),
                first => items.push(self.node(first, depth + 1)?),
            }
        }
    }

    fn map(&mut self, depth: usize) -> Result<Value> {
        let (mut entries, mut merged, mut lines) = (Vec::new(), Vec::new(), BTreeMap::new());
        loop {
            let key = match self.next()? {
                (Event::MappingEnd, _) => break,
                first => self.node(first, depth + 1)?,
            };
            let first = self.next()?;
            let mut value = self.node(first, depth + 1)?;
            if value.is_null() {
                value.place = key.place;
            }
            if let Some(line) = lines.insert(key.text()?.to_owned(), key.place.0) {
                return Err(key.error(format!("the key `{}` is already in line {line}", key.name())));
            }
            match (&key.value, &value.value) {
                (Value::Plain(name), Value::List(maps)) if name == "<<" => {
                    merged.extend(maps.iter().cloned());
                }
                (Value::Plain(name), _) if name == "<<" => merged.push(value),
                _ => entries.push((key, value)),
            }
        }
        for map in &merged {
            entries.extend(
                map.entries()?
                    .iter()
                    .filter(|(key, _)| lines.insert(key.name().to_owned(), 0).is_none())
                    .cloned(),
            );
        }
        Ok(Value::Map(entries))
    }
}

fn own_tag(tag: &parser::Tag) -> Option<Tag> {
    [("reset", Tag::Reset), ("override", Tag::Override)]
        .into_iter()
        .find(|(name, _)| tag.suffix == *name)
        .map(|(_, own)| own)
}

fn height(node: &Node) -> usize {
    let inner = node
        .items()
        .unwrap_or_default()
        .iter()
        .chain(node.entries().unwrap_or_default().iter().map(|(_, value)| value));
    inner.map(|it| 1 + height(it)).max().unwrap_or(0)
}

/// The text that Compose makes of a value in `environment`. It reads numbers, truth values and dates, and writes them again.
pub(crate) fn as_variable(node: &Node) -> Result<String> {
    let Value::Plain(text) = &node.value else { return node.text().map(str::to_owned) };
    let digits = text.replace('_', "");
    let unsigned = digits.strip_prefix(['-', '+']).unwrap_or(&digits);
    let (rest, radix) = [("0x", 16), ("0o", 8), ("0b", 2), ("0", 8), ("", 10)]
        .into_iter()
        .find_map(|(prefix, radix)| Some((unsigned.strip_prefix(prefix)?, radix)))
        .unwrap_or_default();
    let is_numeric = text.starts_with(|first: char| first.is_ascii_digit() || "+-.".contains(first))
        && !rest.starts_with(['-', '+']);
    let is_decimal = unsigned.bytes().all(|it| it.is_ascii_digit() || b".eE+-".contains(&it));
    let is_date = text.len() == 10
        && text
            .bytes()
            .enumerate()
            .all(|(index, it)| if [4, 7].contains(&index) { it == b'-' } else { it.is_ascii_digit() });
    Ok(match &text[..] {
        "True" | "TRUE" | "False" | "FALSE" => text.to_ascii_lowercase(),
        _ if is_date => format!("{text} 00:00:00 +0000 UTC"),
        _ if is_numeric && let Ok(number) = u64::from_str_radix(rest, radix) => {
            format!("{}{number}", if digits.starts_with('-') && number > 0 { "-" } else { "" })
        }
        _ if is_numeric
            && is_decimal
            && let Some(number) = digits.parse::<f64>().ok().filter(|it| it.is_finite()) =>
        {
            as_in_go(number)
        }
        _ => text.clone(),
    })
}

fn as_in_go(number: f64) -> String {
    let scientific = format!("{number:e}");
    match scientific.split_once('e').and_then(|(digits, power)| Some((digits, power.parse::<i32>().ok()?))) {
        Some((digits, power)) if !(-4..21).contains(&power) => format!("{digits}e{power:+03}"),
        _ => number.to_string(),
    }
}
