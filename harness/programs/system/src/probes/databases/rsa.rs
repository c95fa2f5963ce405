//! RSA encryption with OAEP padding and SHA-1 (RFC 8017), which MySQL uses for passwords on connections without TLS.

use base64::prelude::{BASE64_STANDARD, Engine};
use num_bigint::BigUint;
use sha1::{Digest, Sha1};

use super::connection::{Reader, Result, malformed, xor};
use crate::probes::Reply;

const HASH_LEN: usize = 20;

/// Encrypts `message` with a public key in PEM format. The seed of the padding is derived from `number`.
pub(super) fn encrypt(pem: &[u8], message: &[u8], number: u64) -> Result<Vec<u8>> {
    let (modulus, exponent) = parse_key(pem).map_err(|_| malformed("RSA key"))?;
    let len = modulus.bits().div_ceil(8) as usize;
    let Some(zeros) = len.checked_sub(message.len() + 2 * HASH_LEN + 2) else {
        return Err(Reply::Denied("the password is too long for the RSA key of the server".into()));
    };
    let seed = Sha1::digest(number.to_be_bytes());
    let block = mask(&[&Sha1::digest([])[..], &vec![0; zeros], &[1], message].concat(), &seed);
    let padded = [mask(&seed, &block), block].concat();
    let cipher = BigUint::from_bytes_be(&padded).modpow(&exponent, &modulus).to_bytes_be();
    Ok([vec![0; len - cipher.len()], cipher].concat())
}

/// Masks `bytes` with the output of MGF1 for `seed`.
fn mask(bytes: &[u8], seed: &[u8]) -> Vec<u8> {
    let mut masked = Vec::new();
    for (counter, chunk) in (0u32..).zip(bytes.chunks(HASH_LEN)) {
        masked.extend(xor(chunk, &Sha1::digest([seed, &counter.to_be_bytes()].concat())));
    }
    masked
}

/// Returns the modulus and the exponent of a `SubjectPublicKeyInfo`.
fn parse_key(pem: &[u8]) -> Result<(BigUint, BigUint)> {
    const INTEGER: u8 = 2;
    const BIT_STRING: u8 = 3;
    const SEQUENCE: u8 = 0x30;
    let text: String =
        String::from_utf8_lossy(pem).lines().filter(|line| !line.contains(['-', '\0'])).collect();
    let der = BASE64_STANDARD.decode(text).map_err(|_| malformed("key"))?;
    let mut info = element(&mut Reader(&der), SEQUENCE)?;
    let _algorithm = element(&mut info, SEQUENCE)?;
    let mut bits = element(&mut info, BIT_STRING)?;
    let _unused_bits = bits.byte()?;
    let mut key = element(&mut bits, SEQUENCE)?;
    let modulus = BigUint::from_bytes_be(element(&mut key, INTEGER)?.0);
    let exponent = BigUint::from_bytes_be(element(&mut key, INTEGER)?.0);
    // The upper limits bound the time of the exponentiation.
    if !(512..=16384).contains(&modulus.bits()) || exponent.bits() > 64 {
        return Err(malformed("key"));
    }
    Ok((modulus, exponent))
}

/// Reads a DER element with the given tag, and returns its content.
fn element<'m>(reader: &mut Reader<'m>, tag: u8) -> Result<Reader<'m>> {
    let len = match reader.array()? {
        [found, _] if found != tag => return Err(malformed("key")),
        [_, len @ 0..=0x7f] => len.into(),
        [_, 0x81] => reader.byte()?.into(),
        [_, 0x82] => u16::from_be_bytes(reader.array()?).into(),
        _ => return Err(malformed("key")),
    };
    reader.take(len).map(Reader)
}
