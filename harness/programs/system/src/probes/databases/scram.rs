//! The client's side of SCRAM-SHA-256 (RFC 5802 and RFC 7677), without channel binding and without SASLprep.

use base64::prelude::{BASE64_STANDARD, Engine};
use hmac::{Hmac, KeyInit, Mac};
use sha2::{Digest, Sha256};

use super::connection::{Result, malformed, xor};
use crate::probes::Reply;

pub(super) const MECHANISM: &str = "SCRAM-SHA-256";

/// The most iterations that a server may ask for. PostgreSQL's default is 4,096, and MongoDB's is 15,000.
const MAX_ITERATIONS: u32 = 1_000_000;

/// One exchange.
#[derive(Clone)]
pub(super) struct Scram {
    nonce: String,
    /// The client's first message without its header.
    first_bare: String,
    /// The final message that the server must send, once it is known.
    expected: Option<String>,
}

impl Scram {
    /// Returns an exchange whose nonce is derived from `number`.
    pub(super) fn new(user: &str, number: u64) -> Self {
        Self::with_nonce(user, format!("stormglass{number:016x}"))
    }

    /// Starts the exchange, also after a failed one, and returns the client's first message.
    pub(super) fn first_message(&mut self) -> String {
        self.expected = None;
        format!("n,,{}", self.first_bare)
    }

    /// Returns the client's final message, which answers the server's first one.
    pub(super) fn answer(&mut self, challenge: &[u8], password: &str) -> Result<String> {
        let invalid = || malformed("SCRAM challenge");
        let challenge =
            str::from_utf8(challenge).ok().filter(|_| self.expected.is_none()).ok_or_else(invalid)?;
        let field = |name| challenge.split(',').find_map(|field| field.strip_prefix(name));
        let nonce = field("r=").filter(|nonce| nonce.starts_with(&self.nonce)).ok_or_else(invalid)?;
        let salt = field("s=").and_then(|salt| BASE64_STANDARD.decode(salt).ok()).ok_or_else(invalid)?;
        let iterations: u32 = field("i=").and_then(|count| count.parse().ok()).ok_or_else(invalid)?;
        if !(1..=MAX_ITERATIONS).contains(&iterations) {
            return Err(Reply::Failed(format!(
                "the server asks for {iterations} SCRAM iterations; expected 1 to {MAX_ITERATIONS}"
            )));
        }
        let salted = pbkdf2::pbkdf2_hmac_array::<Sha256, 32>(password.as_bytes(), &salt, iterations);
        let without_proof = format!("c=biws,r={nonce}");
        let transcript = format!("{},{challenge},{without_proof}", self.first_bare);
        let client_key = sign(&salted, "Client Key");
        let proof = xor(&client_key, &sign(&Sha256::digest(client_key), &transcript));
        let signature = sign(&sign(&salted, "Server Key"), &transcript);
        self.expected = Some(format!("v={}", BASE64_STANDARD.encode(signature)));
        Ok(format!("{without_proof},p={}", BASE64_STANDARD.encode(proof)))
    }

    /// Checks the server's final message.
    pub(super) fn verify(&self, message: &[u8]) -> Result<()> {
        match &self.expected {
            Some(expected) if message.starts_with(expected.as_bytes()) => Ok(()),
            _ => Err(malformed("SCRAM signature")),
        }
    }

    fn with_nonce(user: &str, nonce: String) -> Self {
        let user = user.replace('=', "=3D").replace(',', "=2C");
        Self { first_bare: format!("n={user},r={nonce}"), nonce, expected: None }
    }
}

fn sign(key: &[u8], text: &str) -> [u8; 32] {
    let mut mac = Hmac::<Sha256>::new_from_slice(key).expect("HMAC takes keys of any length");
    mac.update(text.as_bytes());
    mac.finalize().into_bytes().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    const NONCE: &str = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";

    fn start() -> Scram {
        Scram::with_nonce("user", NONCE[..20].into())
    }

    #[test]
    fn the_exchange_matches_the_example_of_rfc_7677() {
        let mut scram = start();
        assert_eq!(scram.first_message(), "n,,n=user,r=rOprNGfwEbeRWgbNEkqO");
        let answer =
            scram.answer(format!("r={NONCE},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096").as_bytes(), "pencil");
        assert_eq!(answer, Ok(format!("c=biws,r={NONCE},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=")));
        assert_eq!(scram.verify(b"v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="), Ok(()));
        assert!(scram.verify(b"v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=").is_err());
    }

    #[test]
    fn a_foreign_nonce_or_an_extreme_iteration_count_is_rejected() {
        for (nonce, iterations) in [("other", 1), (NONCE, 0), (NONCE, u32::MAX)] {
            assert!(start().answer(format!("r={nonce},s=AAAA,i={iterations}").as_bytes(), "pencil").is_err());
        }
    }

    #[test]
    fn separators_in_a_user_name_are_escaped() {
        assert!(Scram::new("a=b,c", 1).first_message().starts_with("n,,n=a=3Db=2Cc,r="));
    }
}
