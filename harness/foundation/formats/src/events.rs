//! The events of an input in any format, one after another.

use std::io::BufRead;

use crate::assumptions::Assumptions;
use crate::event::{Event, Process};
use crate::fields::Fields;
use crate::format::Format;
use crate::parse_error::{ParseError, ReadError};
use crate::stamp::Stamp;
use crate::{edn, json, log};

/// An event and its time.
pub(crate) struct Timed {
    pub(crate) event: Event,
    pub(crate) stamp: Option<Stamp>,
}

impl Timed {
    pub(crate) fn new(event: Event, stamp: Option<Stamp>) -> Timed {
        Timed { event: Event { time: stamp.and_then(Stamp::whole), ..event }, stamp }
    }
}

/// A map or a line of a file.
#[expect(clippy::large_enum_variant, reason = "nearly all items are events")]
pub(crate) enum Item {
    Event(Timed),
    /// The invocation and the completion of one operation.
    Record(Box<[Timed; 2]>),
    Nemesis,
    OtherLine,
}

enum Reader<R> {
    Edn(edn::Reader<R>),
    Json(json::Reader<R>),
    Log(log::Reader<R>),
}

/// Reads the events of clients, and counts everything else.
pub(crate) struct Events<R> {
    reader: Reader<R>,
    /// The completion of the last record.
    completion: Option<Timed>,
    /// Whether each map is a whole operation. The first map of a client decides.
    pub(crate) are_records: Option<bool>,
    /// Whether any event names its process.
    pub(crate) has_processes: bool,
    pub(crate) read: u64,
    pub(crate) of_nemesis: u64,
    pub(crate) other_lines: u64,
}

impl<R: BufRead> Events<R> {
    pub(crate) fn new(format: Format, input: R) -> Events<R> {
        let reader = match format {
            Format::Json => Reader::Json(json::Reader::new(input)),
            Format::EtcdLog => Reader::Log(log::Reader::new(input)),
            Format::Edn | Format::Auto => Reader::Edn(edn::Reader::new(input)),
        };
        let has_processes = format == Format::EtcdLog;
        Events {
            reader,
            completion: None,
            are_records: None,
            has_processes,
            read: 0,
            of_nemesis: 0,
            other_lines: 0,
        }
    }

    /// See [`log::Reader::is_etcd_log`].
    pub(crate) const fn is_etcd_log(&self) -> bool {
        matches!(&self.reader, Reader::Log(log) if log.is_etcd_log())
    }

    pub(crate) fn next(&mut self, assumed: &mut Assumptions) -> Result<Option<Timed>, ReadError> {
        let mut next = self.completion.take();
        while next.is_none() {
            match self.next_item(assumed)? {
                None => return Ok(None),
                Some(Item::Nemesis) => self.of_nemesis += 1,
                Some(Item::OtherLine) => self.other_lines += 1,
                Some(Item::Event(event)) => next = Some(event),
                Some(Item::Record(both)) => {
                    let [invocation, completion] = *both;
                    (next, self.completion) = (Some(invocation), Some(completion));
                }
            }
        }
        self.read += 1;
        Ok(next)
    }

    fn next_item(&mut self, assumed: &mut Assumptions) -> Result<Option<Item>, ReadError> {
        let map = match &mut self.reader {
            Reader::Edn(reader) => reader.next_value()?,
            Reader::Json(reader) => reader.next_value()?,
            Reader::Log(reader) => return reader.next(),
        };
        let Some(fields) = map.map(Fields::of).transpose()? else { return Ok(None) };
        if fields.is_of_nemesis() {
            return Ok(Some(Item::Nemesis));
        }
        if self.are_records == Some(true) && !self.has_processes && fields.has_process() {
            let found = "an operation with a process, after others without one".to_owned();
            let expected = "a process in all operations, or in none".to_owned();
            return Err(ParseError { position: fields.position, found, expected }.into());
        }
        self.has_processes |= fields.has_process();
        if !*self.are_records.get_or_insert_with(|| fields.is_record()) {
            return Ok(Some(fields.event(assumed)?));
        }
        let mut record = fields.record(assumed)?;
        // Records without processes may overlap, so each has a process of its own.
        if let (Item::Record(both), false) = (&mut record, self.has_processes) {
            both.iter_mut().for_each(|timed| timed.event.process = Process::Number(self.read / 2));
        }
        Ok(Some(record))
    }
}
