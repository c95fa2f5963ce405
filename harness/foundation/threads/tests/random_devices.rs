//! Reads of the random devices follow the seed. This program has its own `getrandom`, which reads `/dev/urandom`.

#![cfg(all(target_os = "linux", target_env = "gnu", any(target_arch = "x86_64", target_arch = "aarch64")))]
#![allow(
    unsafe_code,
    clippy::disallowed_types,
    reason = "the tests call the C library, and use random hash keys"
)]

use std::fs::File;
use std::hash::{BuildHasher, RandomState};
use std::io::{IoSliceMut, Read};
use std::os::unix::fs::FileExt;
use std::sync::LazyLock;

use stormglass_core::prelude::*;
use stormglass_core::random::Seed;
use stormglass_threads::outside::{Machine, Real, allow, confine, on_fresh_thread, seeded};

type Bytes = [u8; 21];

struct Strict;

impl Machine for Strict {
    fn allows(&self, _: Real) -> bool {
        false
    }

    fn address(&self) -> Option<Address> {
        None
    }

    fn clocks(&self) -> (Time, Time) {
        (Time::ZERO, Time::ZERO)
    }
}

#[unsafe(no_mangle)]
unsafe extern "C" fn getrandom(buffer: *mut u8, len: usize, _flags: u32) -> isize {
    if len > 0 {
        // SAFETY: the buffer has `len` bytes.
        urandom().read_exact(unsafe { std::slice::from_raw_parts_mut(buffer, len) }).unwrap();
    }
    len.cast_signed()
}

fn urandom() -> File {
    File::open("/dev/urandom").unwrap()
}

/// The bytes that `fill` gets in a run of this seed.
fn run(seed: u64, fill: fn(&mut Bytes)) -> Bytes {
    let mut bytes = Bytes::default();
    let ((), refusal) =
        on_fresh_thread(|| seeded(Some(Seed(seed)), || confine(&Strict, || fill(&mut bytes))));
    assert_eq!(refusal, None);
    bytes
}

#[track_caller]
fn assert_follows_the_seed(fill: fn(&mut Bytes)) {
    let [one, other, again] = [1, 2, 1].map(|seed| run(seed, fill));
    assert_eq!(one, again);
    assert!(one[..8] != other[..8] && one[16..] != other[16..], "{one:?} {other:?}");
}

#[test]
fn files_of_std_follow_the_seed() {
    assert_follows_the_seed(|bytes| urandom().read_exact(bytes).unwrap());
    assert_follows_the_seed(|bytes| File::open("/dev/random").unwrap().read_exact(bytes).unwrap());
    assert_follows_the_seed(|bytes| urandom().read_exact_at(bytes, 0).unwrap());
    assert_follows_the_seed(|bytes| {
        let (start, end) = bytes.split_at_mut(10);
        assert_eq!(urandom().read_vectored(&mut [start, &mut [], end].map(IoSliceMut::new)).unwrap(), 21);
    });
}

#[test]
fn descriptors_and_streams_of_the_c_library_follow_the_seed() {
    // SAFETY: the paths are C strings, and the lengths are those of the buffers.
    unsafe {
        assert_follows_the_seed(|bytes| {
            let file = libc::open(c"/dev/urandom".as_ptr(), libc::O_RDWR);
            assert_eq!(libc::read(file, bytes.as_mut_ptr().cast(), bytes.len()), 21);
            libc::close(file);
        });
        assert_follows_the_seed(|bytes| {
            let stream = libc::fopen(c"/dev/urandom".as_ptr(), c"rb".as_ptr());
            assert_eq!(libc::fread(bytes.as_mut_ptr().cast(), 1, bytes.len(), stream), 21);
            assert_eq!(libc::fclose(stream), 0);
        });
    }
}

#[test]
fn a_descriptor_of_an_earlier_run_follows_the_current_seed_and_is_real_outside() {
    static KEPT: LazyLock<File> = LazyLock::new(urandom);
    let fill = |bytes: &mut Bytes| (&*KEPT).read_exact(bytes).unwrap();
    assert_follows_the_seed(fill);
    let mut real = [Bytes::default(); 2];
    real.iter_mut().for_each(fill);
    assert!(real[0] != real[1] && !real.contains(&run(1, fill)));
}

#[test]
fn each_read_gets_other_bytes() {
    let bytes = run(1, |bytes| bytes.chunks_mut(8).for_each(|part| urandom().read_exact(part).unwrap()));
    assert_ne!(bytes[..8], bytes[8..16]);
}

#[test]
fn hash_keys_follow_the_seed_although_the_thread_has_real_ones() {
    let fill = |bytes: &mut Bytes| bytes.fill_with(|| RandomState::new().hash_one(0) as u8);
    fill(&mut Bytes::default());
    assert_follows_the_seed(fill);
}

#[test]
fn allowed_reads_and_other_devices_are_real() {
    let allowed = |bytes: &mut Bytes| allow(Real::Randomness, || urandom().read_exact(bytes).unwrap());
    assert_ne!(run(1, allowed), run(1, allowed));
    assert_eq!(run(1, |bytes| File::open("/dev/zero").unwrap().read_exact(bytes).unwrap()), [0; 21]);
}
