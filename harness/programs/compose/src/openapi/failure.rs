//! Why an operation yields no request.

pub(super) type Attempt<T> = Result<T, Failure>;

pub(super) const STREAM: Failure = Failure::Unsuitable("its response is a stream");
pub(super) const UPLOAD: Failure = Failure::Unsuitable("it is an upload or a multipart form");

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Failure {
    /// The operation must not be sent, or needs something that is not supported.
    Unsuitable(&'static str),
    /// A part of the operation does not follow the specification.
    Invalid,
    /// A `$ref` leads nowhere. This is an error if the operation would be used.
    BrokenReference,
    /// A limit of work or size is reached.
    TooLarge,
}

impl Failure {
    pub(super) const fn reason(self) -> &'static str {
        match self {
            Failure::Unsuitable(reason) => reason,
            Failure::Invalid => "its description is not valid OpenAPI",
            Failure::BrokenReference => "it has a `$ref` that leads nowhere",
            Failure::TooLarge => "its description or its request is too large",
        }
    }
}
