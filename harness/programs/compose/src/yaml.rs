//! Turns the events of a YAML text into nodes. Aliases and `<<` are resolved.

use std::collections::BTreeMap;
use std::rc::Rc;

use granit_parser::{Event, Marker, Parser, StrInput};

use crate::dialect::{parser, repaired};
use crate::merging::Resets;
use crate::node::{File, Node, Result, Tag, Value};
use crate::size::Size;

const DEEPEST: usize = 64;

struct Reader<'t> {
    parser: Parser<'t, StrInput<'t>>,
    file: &'t Rc<File>,
    anchors: BTreeMap<usize, Node>,
    size: &'t Size,
}

/// The documents of a file.
pub(crate) fn documents(file: &Rc<File>, size: &Size) -> Result<Vec<Node>> {
    let text = repaired(&file.source.text);
    let (mut reader, mut documents) =
        (Reader { parser: parser(&text), file, anchors: BTreeMap::new(), size }, Vec::new());
    loop {
        match reader.next()? {
            (Event::StreamEnd { .. }, _) => return Ok(documents),
            (Event::StreamStart { .. } | Event::DocumentStart { .. } | Event::DocumentEnd { .. }, _) => {}
            first => documents.push(reader.node(first, 0)?),
        }
    }
}

impl<'t> Reader<'t> {
    fn at(&self, mark: &Marker) -> Node {
        Node::new(self.file.clone(), (mark.line(), mark.col()))
    }

    fn next(&mut self) -> Result<(Event<'t>, Marker)> {
        match self.parser.next().expect("no event is read after the last one or after an error") {
            Ok((event, span)) => Ok((event, span.start)),
            Err(error) => {
                Err(self.at(error.marker()).error(format!("this is not valid YAML: {}", error.info())))
            }
        }
    }

    fn node(&mut self, (event, mark): (Event<'t>, Marker), depth: usize) -> Result<Node> {
        let mut node = self.at(&mark);
        let too_deep = || node.error(format!("with its aliases, the file has more than {DEEPEST} levels"));
        let (value, anchor, tag) = match event {
            _ if depth > DEEPEST => return Err(too_deep()),
            Event::Alias { anchor_id, .. } => {
                let inside = || node.error("an alias cannot be inside of its anchor");
                let anchor = self.anchors.get(&anchor_id).ok_or_else(inside)?;
                return if depth + height(anchor) > DEEPEST {
                    Err(too_deep())
                } else {
                    self.size.copy(anchor, &node)
                };
            }
            Event::Scalar { value, style, anchor_id, tag, .. } => {
                let is_typed = match tag.as_ref().map(|tag| tag.core_suffix().unwrap_or(tag.suffix())) {
                    None => style.is_plain(),
                    Some("binary") => return Err(node.error("`!!binary` is not supported; write the text")),
                    Some(name) => ["null", "bool", "int", "float", "timestamp"].contains(&name),
                };
                let value = match &value[..] {
                    "" | "~" | "null" | "Null" | "NULL" if is_typed => Value::Null,
                    _ if is_typed => Value::Plain(value.into_owned()),
                    _ if style.is_omitted() => Value::Text(String::new()),
                    _ => Value::Text(value.into_owned()),
                };
                (value, anchor_id, tag)
            }
            Event::SequenceStart { anchor_id, tag, .. } => (self.list(depth)?, anchor_id, tag),
            Event::MappingStart { anchor_id, tag, .. } => (self.map(depth)?, anchor_id, tag),
            _ => return Err(node.error("this is not valid YAML")),
        };
        if let Value::Map(entries) = &value
            && let Some((key, _)) = entries.first()
        {
            node.place = key.place;
        }
        node.value = value;
        node.tag = tag.and_then(|tag| match tag.suffix() {
            "reset" => Some(Tag::Reset),
            "override" => Some(Tag::Override),
            _ => None,
        });
        self.size.add(1, 0, &node)?;
        if anchor != 0 {
            self.anchors.insert(anchor, self.size.copy(&node, &node)?);
        }
        Ok(node)
    }

    fn list(&mut self, depth: usize) -> Result<Value> {
        let mut items = Vec::new();
        loop {
            match self.next()? {
                (Event::SequenceEnd { .. }, _) => return Ok(Value::List(items)),
                first => items.push(self.node(first, depth + 1)?),
            }
        }
    }

    fn map(&mut self, depth: usize) -> Result<Value> {
        let (mut entries, mut merged, mut lines) = (Vec::new(), Vec::new(), BTreeMap::new());
        loop {
            let key = match self.next()? {
                (Event::MappingEnd { .. }, _) => break,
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
            match (&key.value, &mut value.value) {
                (Value::Plain(name), Value::List(maps)) if name == "<<" => {
                    // In such a list, tags have no effect on earlier files in Compose.
                    maps.iter_mut().for_each(|map| _ = Resets::take(map));
                    merged.append(maps);
                }
                (Value::Plain(name), _) if name == "<<" => merged.push(value),
                _ => entries.push((key, value)),
            }
        }
        // Compose removes a key with `!reset` first, so it does not hide one that `<<` adds.
        for (key, _) in entries.iter().filter(|(_, value)| value.tag == Some(Tag::Reset)) {
            lines.remove(key.name());
        }
        for map in &merged {
            let is_new = |(key, value): &&(Node, Node)| {
                value.tag == Some(Tag::Reset) || lines.insert(key.name().to_owned(), 0).is_none()
            };
            entries.extend(map.entries()?.iter().filter(is_new).cloned());
        }
        Ok(Value::Map(entries))
    }
}

fn height(node: &Node) -> usize {
    match &node.value {
        Value::List(items) => items.iter().map(|item| 1 + height(item)).max(),
        Value::Map(entries) => entries.iter().map(|(_, value)| 1 + height(value)).max(),
        _ => None,
    }
    .unwrap_or(0)
}
