//! Reads an archive without its compression. Images have gzip or zstd. A user may also have compressed a saved image with `xz` or `bzip2`, and then needs that program.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom, Take};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use flate2::bufread::GzDecoder;
use ruzstd::decoding::errors::{FrameDecoderError, ReadFrameHeaderError};
use ruzstd::decoding::{BlockDecodingStrategy, FrameDecoder};

type Source = BufReader<Take<File>>;

/// A real file, or a part of one.
#[derive(Clone, Default)]
pub(super) struct Blob {
    pub(super) path: PathBuf,
    pub(super) start: u64,
    pub(super) len: u64,
}

impl Blob {
    pub(super) fn whole(path: &Path) -> io::Result<Blob> {
        Ok(Blob { path: path.to_owned(), start: 0, len: path.metadata()?.len() })
    }

    pub(super) fn reader(&self) -> io::Result<Source> {
        let mut file = File::open(&self.path)?;
        file.seek(SeekFrom::Start(self.start))?;
        Ok(BufReader::with_capacity(1 << 16, file.take(self.len)))
    }
}

pub(super) fn open(archive: &Blob) -> io::Result<Box<dyn Read>> {
    Ok(match decoder(archive)? {
        Some(decoder) => Box::new(BufReader::with_capacity(1 << 16, decoder)),
        None => Box::new(archive.reader()?),
    })
}

/// `None` unless the first bytes of an archive are those of a compression.
pub(super) fn decoder(archive: &Blob) -> io::Result<Option<Box<dyn Read>>> {
    let mut source = archive.reader()?;
    let start = source.fill_buf()?;
    Ok(Some(match start {
        [0x1f, 0x8b, ..] => Box::new(Gzip(Some(GzDecoder::new(source)))),
        [0x28, 0xb5, 0x2f, 0xfd, ..] => Box::new(Zstd { source, frame: FrameDecoder::new() }),
        _ if start.starts_with(b"\xfd7zXZ\0") => Box::new(Tool::start("xz", source)?),
        _ if start.starts_with(b"BZh91AY") => Box::new(Tool::start("bzip2", source)?),
        _ => return Ok(None),
    }))
}

fn damaged(why: impl std::fmt::Display) -> io::Error {
    io::Error::other(format!("its compressed data is damaged: {why}"))
}

/// Reads all members of a file. Unlike `MultiGzDecoder`, it accepts the zeros with which some versions of `tar` pad their output.
struct Gzip(Option<GzDecoder<Source>>);

impl Read for Gzip {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while let Some(member) = &mut self.0 {
            let len = member.read(buffer).map_err(damaged)?;
            if len > 0 || buffer.is_empty() {
                return Ok(len);
            }
            let source = member.get_mut();
            while source.fill_buf()?.first() == Some(&0) {
                source.consume(1);
            }
            let has_more = !source.fill_buf()?.is_empty();
            self.0 = self.0.take().filter(|_| has_more).map(|member| GzDecoder::new(member.into_inner()));
        }
        Ok(0)
    }
}

/// Reads all frames of a file. The format `zstd:chunked` has many, and its index is in skippable ones.
struct Zstd {
    source: Source,
    frame: FrameDecoder,
}

impl Read for Zstd {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let Zstd { source, frame } = self;
        while frame.can_collect() == 0 {
            if !frame.is_finished() {
                frame.decode_blocks(&mut *source, BlockDecodingStrategy::UptoBlocks(1)).map_err(damaged)?;
                continue;
            }
            if frame.get_checksum_from_data().is_some_and(|sum| Some(sum) != frame.get_calculated_checksum())
            {
                return Err(damaged("a frame has a wrong checksum"));
            }
            if source.fill_buf()?.is_empty() {
                return Ok(0);
            }
            match frame.reset(&mut *source) {
                Err(FrameDecoderError::ReadFrameHeaderError(ReadFrameHeaderError::SkipFrame {
                    length,
                    ..
                })) => _ = io::copy(&mut source.take(length.into()), &mut io::sink())?,
                other => other.map_err(damaged)?,
            }
        }
        frame.read(buffer)
    }
}

/// A program that decompresses a file, and ends with its owner.
struct Tool(Child);

impl Tool {
    fn start(program: &str, mut source: Source) -> io::Result<Tool> {
        let (mut command, (input, mut feed)) = (Command::new(program), io::pipe()?);
        command.arg("-dc").stdin(input).stdout(Stdio::piped()).stderr(Stdio::null());
        let tool = command.spawn().map(Tool).map_err(|error| {
            io::Error::other(format!("it needs the program `{program}`, which cannot start: {error}"))
        })?;
        // If this fails, the program reports that its input is cut.
        std::thread::Builder::new().spawn(move || io::copy(&mut source, &mut feed))?;
        Ok(tool)
    }
}

impl Read for Tool {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match self.0.stdout.as_mut().expect("it has a pipe").read(buffer)? {
            0 if !buffer.is_empty() && !self.0.wait()?.success() => {
                Err(damaged("its decompressor has failed"))
            }
            len => Ok(len),
        }
    }
}

impl Drop for Tool {
    fn drop(&mut self) {
        _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

#[cfg(test)]
mod tests {
    use ruzstd::encoding::{CompressionLevel, compress_to_vec};

    use super::*;

    fn gzip(text: &str) -> Vec<u8> {
        let mut bytes = Vec::new();
        flate2::read::GzEncoder::new(text.as_bytes(), Default::default()).read_to_end(&mut bytes).unwrap();
        bytes
    }

    fn zstd(text: &str) -> Vec<u8> {
        compress_to_vec(text.as_bytes(), CompressionLevel::Fastest)
    }

    fn read(parts: &[&[u8]]) -> io::Result<String> {
        let file = tempfile::NamedTempFile::new()?;
        std::fs::write(&file, parts.concat())?;
        io::read_to_string(open(&Blob::whole(file.path())?)?)
    }

    #[test]
    fn all_members_and_frames_are_read() {
        let skippable = b"\x50\x2a\x4d\x18\x05\0\0\0index";
        assert_eq!(read(&[b"ab"]).unwrap(), "ab");
        assert_eq!(read(&[&gzip("a"), &gzip(""), &gzip("b"), &[0; 512]]).unwrap(), "ab");
        assert_eq!(read(&[&zstd("a"), skippable, &zstd("b"), skippable]).unwrap(), "ab");
    }

    #[test]
    fn a_cut_a_wrong_trailer_and_trailing_text_are_damage() {
        for whole in [gzip("layer"), zstd("layer")] {
            let (last, start) = whole.split_last().unwrap();
            for end in [&[][..], &[!last], &[*last, b'x']] {
                assert!(read(&[start, end]).unwrap_err().to_string().contains("damaged"));
            }
        }
    }
}
