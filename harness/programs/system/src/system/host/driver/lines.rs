//! Cuts the output of programs into lines.

use stormglass_linux::{Job, Stream};

use super::{HostDriver, ProcessEvent, Writer};
use crate::system::host::context::Cx;
use crate::system::host::errors::beyond;
use crate::system::host::member::Member;
use crate::system::output::text::printable;
use crate::system::settings::launch::Launch;
use crate::system::settings::maelstrom::Maelstrom;

/// A longer line is cut into several.
const LINE_MAX: usize = 16 << 10;
/// The same for the standard output of a job with an input, whose lines are answers.
const ANSWER_MAX: usize = 16 << 20;
/// Each line is an event. So that short lines cannot exhaust the memory, each counts as this many bytes of the limit on output.
const LINE_COST: u64 = 64;
/// What the harness of tests in Rust prints before a test.
const OF_LIBTEST: [&[u8]; 2] = [b"\n", b"running 1 test\n"];

impl HostDriver {
    pub(super) fn add_output(
        &mut self,
        writer: Writer,
        bytes: &[u8],
        (member, launch): (&Member, &Launch),
        cx: &mut Cx<'_>,
        out: &mut Vec<ProcessEvent>,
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
        let (is_message, is_answer) = (
            is_out && Maelstrom::is_spoken_by(member),
            is_out && member.address.client().is_some() && !member.runs_script(),
        );
        let longest = if is_message || is_answer { ANSWER_MAX } else { LINE_MAX };
        let line = self.unfinished.entry(writer).or_default();
        for piece in bytes.split_inclusive(|&byte| byte == b'\n').flat_map(|piece| piece.chunks(LINE_MAX)) {
            line.extend_from_slice(piece);
            if is_out && launch.is_test() && OF_LIBTEST.contains(&&line[..]) {
                line.clear();
            } else if line.ends_with(b"\n") || line.len() >= longest {
                let text =
                    if is_message { String::from_utf8_lossy(line).into_owned() } else { printable(line) };
                out.push(match writer {
                    Writer::Job(job, stream) => ProcessEvent::Line(job, stream, text),
                    Writer::File(_) => ProcessEvent::Logged(text),
                });
                line.clear();
            }
        }
    }

    pub(super) fn finish_lines(&mut self, job: Job, out: &mut Vec<ProcessEvent>) {
        for stream in [Stream::Out, Stream::Error] {
            let line = self.unfinished.remove(&Writer::Job(job, stream)).filter(|line| !line.is_empty());
            out.extend(line.map(|line| ProcessEvent::Line(job, stream, printable(&line))));
        }
    }
}
