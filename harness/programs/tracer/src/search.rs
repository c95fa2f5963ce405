//! Finds bytes in megabytes of code.

/// The indexes at which a pattern begins. Matches do not overlap.
///
/// `memchr` is fastest, but twenty times slower than the C library if it is compiled without optimisation, as in a user's `cargo test`.
pub(crate) fn find_all(bytes: &[u8], pattern: &[u8]) -> Vec<usize> {
    match cfg!(debug_assertions) {
        true => with_c_library(bytes, pattern),
        false => memchr::memmem::find_iter(bytes, pattern).collect(),
    }
}

#[allow(unsafe_code, reason = "nix lacks this function")]
fn with_c_library(bytes: &[u8], pattern: &[u8]) -> Vec<usize> {
    assert!(!pattern.is_empty(), "an empty pattern matches everywhere");
    let (mut indexes, mut rest) = (Vec::new(), bytes);
    loop {
        // SAFETY: both pointers and lengths are those of live slices, which the function only reads.
        let found =
            unsafe { libc::memmem(rest.as_ptr().cast(), rest.len(), pattern.as_ptr().cast(), pattern.len()) };
        if found.is_null() {
            return indexes;
        }
        let index = found.addr() - bytes.as_ptr().addr();
        indexes.push(index);
        rest = &bytes[index + pattern.len()..];
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_libraries_find_the_same() {
        for bytes in [&b""[..], b"a", b"ab", b"aaaaa", b"abxaabab"] {
            for pattern in [&b"ab"[..], b"aa", b"xaa"] {
                let expected = Vec::from_iter(memchr::memmem::find_iter(bytes, pattern));
                assert_eq!(with_c_library(bytes, pattern), expected);
            }
        }
    }
}
