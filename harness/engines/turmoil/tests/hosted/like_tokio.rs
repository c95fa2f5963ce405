//! The same source, compiled against tokio and against this crate, has the same results. tokio uses a temporary folder and loopback.
#![cfg(target_os = "linux")]
#![allow(clippy::duplicate_mod, reason = "each file is compiled twice")]

use crate::script::{Output, lines, scenario};

/// Adds each expression with its value, or with its kind of error. No library can create the kind `Uncategorized`.
macro_rules! show {
    ($out:ident: $($result:expr),+ $(,)?) => {{ $(
        let result = $result.map_err(|error: std::io::Error| error.kind());
        $out.push(format!("{} = {result:?}", stringify!($result)).replace("Uncategorized", "Other"));
    )+ }};
}

#[path = "like_tokio"]
mod real {
    use tokio::{fs, net};
    pub(super) mod files;
    pub(super) mod sockets;
}

#[path = "like_tokio"]
mod simulated {
    use stormglass_turmoil::{fs, net};
    pub(super) mod files;
    pub(super) mod sockets;
}

#[track_caller]
fn compare<F: Future<Output = Output> + Send + 'static>(
    real: impl Future<Output = Output>,
    simulated: impl Fn() -> F + Send + Sync + 'static,
) {
    let real =
        tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(real).unwrap();
    let simulated = lines(&scenario(), move |_| simulated());
    for (index, (expected, found)) in real.iter().zip(&simulated).enumerate() {
        assert_eq!(expected, found, "after {:#?}", &real[index.saturating_sub(4)..index]);
    }
    assert_eq!(real.len(), simulated.len());
}

#[test]
fn random_operations_on_files() {
    for seed in 0..12 {
        let folder = tempfile::tempdir().unwrap();
        compare(real::files::random(folder.path().into(), seed), move || {
            simulated::files::random("/var/data".into(), seed)
        });
    }
}

#[test]
fn listeners() {
    compare(real::sockets::listeners(), simulated::sockets::listeners);
}

#[test]
fn streams() {
    compare(real::sockets::streams(), simulated::sockets::streams);
}

#[test]
fn halves() {
    compare(real::sockets::halves(), simulated::sockets::halves);
}

#[test]
fn waiting_tasks() {
    compare(real::sockets::waiting_tasks(), simulated::sockets::waiting_tasks);
}

#[test]
fn datagrams() {
    compare(real::sockets::datagrams(), simulated::sockets::datagrams);
}
