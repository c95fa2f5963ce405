//! The servers: routes, handlers, and the loop that updates replicas.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use serde::{Deserialize, Serialize};
use stormglass_core::system::Role;
use stormglass_engine_driver::{BoxError, ServerHost};
use stormglass_turmoil::Journal;
use stormglass_turmoil::http::{self, Client};
use tokio::sync::{Mutex, watch};

use super::store::{Change, Replica, Store};
use super::{AxumBug, AxumKv, PORT};
use crate::run_to_completion;

/// The time between two requests of a replica for new changes.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The body of a compare-and-swap request.
#[derive(Serialize, Deserialize)]
pub(super) struct Swap {
    pub(super) expect: u64,
    pub(super) value: u64,
}

/// The response to a read.
#[derive(Serialize, Deserialize)]
pub(super) struct Value {
    pub(super) value: Option<u64>,
}

/// Serves until the host crashes. The first server is the primary, the others are replicas.
pub(super) async fn serve(bug: Option<AxumBug>, host: ServerHost<AxumKv>) -> Result<(), BoxError> {
    let servers = host.servers();
    let primary = servers[0].1;
    let router = if host.address() == primary {
        host.set_role(Role::LEADER);
        let (journal, changes) = Journal::open(host.clone(), "journal").await;
        primary_router(Store::new(journal, changes, bug))
    } else {
        host.set_role(Role::FOLLOWER);
        replica_router(primary, bug)
    };
    http::serve(PORT, router).await
}

type Primary = State<Arc<Mutex<Store>>>;

fn primary_router(store: Store) -> Router {
    Router::new()
        .route("/kv/{key}", get(read).put(write))
        .route("/kv/{key}/swap", post(swap))
        .route("/length", get(length))
        .route("/log/{since}", get(log))
        .with_state(Arc::new(Mutex::new(store)))
}

async fn read(State(store): Primary, Path(key): Path<u64>) -> Json<Value> {
    Json(Value { value: store.lock().await.replica.value(key) })
}

async fn write(State(store): Primary, Path(key): Path<u64>, Json(value): Json<u64>) -> StatusCode {
    let work = async move { store.lock().await.change(Change { key, value }).await };
    match run_to_completion(work).await {
        Ok(()) => StatusCode::NO_CONTENT,
        Err(_) => StatusCode::INTERNAL_SERVER_ERROR,
    }
}

async fn swap(
    State(store): Primary,
    Path(key): Path<u64>,
    Json(swap): Json<Swap>,
) -> Result<Json<bool>, StatusCode> {
    let work = async move {
        let mut store = store.lock().await;
        if store.replica.value(key) != Some(swap.expect) {
            return Ok(false);
        }
        store.change(Change { key, value: swap.value }).await.map(|()| true)
    };
    run_to_completion(work).await.map(Json).map_err(|_| StatusCode::INTERNAL_SERVER_ERROR)
}

async fn length(State(store): Primary) -> Json<usize> {
    Json(store.lock().await.replica.length())
}

async fn log(State(store): Primary, Path(since): Path<usize>) -> Json<Vec<Change>> {
    Json(store.lock().await.replica.since(since).to_vec())
}

/// State shared by the handlers of a replica.
struct Follower {
    replica: watch::Sender<Replica>,
    primary: IpAddr,
    bug: Option<AxumBug>,
}

fn replica_router(primary: IpAddr, bug: Option<AxumBug>) -> Router {
    let follower = Arc::new(Follower { replica: watch::Sender::new(Replica::default()), primary, bug });
    tokio::spawn(replicate(follower.clone()));
    Router::new().route("/kv/{key}", get(read_replica)).with_state(follower)
}

/// Polls the primary for changes.
async fn replicate(follower: Arc<Follower>) {
    let mut primary = Client::new(follower.primary, PORT);
    loop {
        let since = follower.replica.borrow().length();
        if let Ok(response) = primary.get(&format!("/log/{since}")).await
            && let Ok(changes) = response.json::<Vec<Change>>()
        {
            follower
                .replica
                .send_modify(|replica| changes.into_iter().for_each(|change| replica.apply(change)));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

async fn read_replica(
    State(follower): State<Arc<Follower>>,
    Path(key): Path<u64>,
) -> Result<Json<Value>, StatusCode> {
    if follower.bug != Some(AxumBug::ReadsStaleCopy) {
        let length = primary_length(&follower).await.ok_or(StatusCode::SERVICE_UNAVAILABLE)?;
        // This wait is cancelled when the client disconnects.
        let caught_up =
            follower.replica.subscribe().wait_for(|replica| replica.length() >= length).await.is_ok();
        if !caught_up {
            return Err(StatusCode::SERVICE_UNAVAILABLE);
        }
    }
    Ok(Json(Value { value: follower.replica.borrow().value(key) }))
}

/// The number of changes that the primary has now.
async fn primary_length(follower: &Follower) -> Option<usize> {
    let response = Client::new(follower.primary, PORT).get("/length").await.ok()?;
    response.json().ok()
}
