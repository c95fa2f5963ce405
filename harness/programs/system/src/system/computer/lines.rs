//! Cuts the output of programs into lines.

use stormglass_linux::{Job, Stream};

use super::{Computer, Happening, Writer, beyond};
use crate::system::launch::Launch;
use crate::system::layout::Member;
use crate::system::maelstrom::Maelstrom;
use crate::system::programs::Cx;

/// A longer line is cut into several.
const LINE_MAX: usize = 16 << 10;
/// The same for the standard output of a job with an input, whose lines are answers.
const ANSWER_MAX: usize = 16 << 20;
/// Each line is an event. So that short lines cannot exhaust the memory, each counts as this many bytes of the limit on output.
const LINE_COST: u64 = 64;

impl Computer {
    pub(super) fn add_output(
        &mut self,
        writer: Writer,
        bytes: &[u8],
        (member, launch): (&Member, &Launch),
        cx: &mut Cx<'_>,
        out: &mut Vec<Happening>,
    ) {
        self.lines += bytes.iter().filter(|&&byte| byte == b'\n').count() as u64;
        let most = launch.limits.output / LINE_COST;
        if self.lines > most {
            return self.fail(
                beyond("output", &format!("programs have printed more than {most} lines"), launch),
                cx,
            );
        }
        let is_out = matches!(writer, Writer::Job(_, Stream::Out));
        let (is_message, is_answer) =
            (is_out && Maelstrom::is_spoken_by(member), is_out && member.address.client().is_some());
        let longest = if is_message || is_answer { ANSWER_MAX } else { LINE_MAX };
        let line = self.unfinished.entry(writer).or_default();
        for piece in bytes.split_inclusive(|&byte| byte == b'\n').flat_map(|piece| piece.chunks(LINE_MAX)) {
            line.extend_from_slice(piece);
            if line.ends_with(b"\n") || line.len() >= longest {
                let text =
                    if is_message { String::from_utf8_lossy(line).into_owned() } else { printable(line) };
                out.push(match writer {
                    Writer::Job(job, stream) => Happening::Line(job, stream, text),
                    Writer::File(_) => Happening::Logged(text),
                });
                line.clear();
            }
        }
    }

    pub(super) fn finish_lines(&mut self, job: Job, out: &mut Vec<Happening>) {
        for stream in [Stream::Out, Stream::Error] {
            let line = self.unfinished.remove(&Writer::Job(job, stream)).filter(|line| !line.is_empty());
            out.extend(line.map(|line| Happening::Line(job, stream, printable(&line))));
        }
    }
}

/// The text of a line without colours and other control characters, which would act on the user's terminal.
pub(in crate::system) fn printable(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(bytes);
    let (mut line, mut letters) = (String::new(), text.trim_end_matches(['\n', '\r']).chars().peekable());
    while let Some(letter) = letters.next() {
        if letter == '\x1b' && letters.next_if_eq(&'[').is_some() {
            letters.find(|last| ('@'..='~').contains(last));
        } else if letter.is_control() && letter != '\t' {
            line.extend(letter.escape_default());
        } else {
            line.push(letter);
        }
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_have_no_control_characters() {
        assert_eq!(printable(b"\x1b[1;32mINFO\x1b[0m\tup\x07 \xff\r\n"), "INFO\tup\\u{7} \u{fffd}");
    }
}
