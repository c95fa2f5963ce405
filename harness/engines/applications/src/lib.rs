//! Ordinary tokio applications under the harness's faults. Only their socket types were changed.
//!
//! | application | description | planted bugs |
//! |---|---|---|
//! | [`axum`] | a key-value store over HTTP with read replicas | replies before the sync; stale reads from a replica |
//! | [`tonic`] | a sharded key-value store over gRPC, with retries | a retried change is applied twice |
//!
//! The applications depend on the engine driver for disks and operations, and on turmoil for sockets. Scenarios and faults are
//! defined elsewhere.

pub mod axum;
pub mod tonic;

use stormglass_engine_driver::Hosted;
use stormglass_subject::{AnySystem, linearizable_kv};
use stormglass_turmoil::TurmoilHosts;

/// The applications with their checks. They are compiled only here.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    vec![
        linearizable_kv::<Hosted<axum::AxumKv>>().engine(TurmoilHosts).without_kernel().erased(),
        linearizable_kv::<Hosted<tonic::TonicKv>>().engine(TurmoilHosts).without_kernel().erased(),
    ]
}

/// Completes work that has begun, even if the client disconnects and the handler is dropped.
async fn run_to_completion<T: Send + 'static>(work: impl Future<Output = T> + Send + 'static) -> T {
    tokio::spawn(work).await.expect("the task is not aborted and does not panic")
}
