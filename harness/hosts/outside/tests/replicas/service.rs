//! A primary and a backup on axum that keep the largest number that they were given.

use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::time::Duration;

use axum::extract::Path;
use axum::http::StatusCode;
use axum::routing::{get, put};

static LARGEST: AtomicU64 = AtomicU64::new(0);

pub fn client() -> reqwest::Client {
    reqwest::Client::builder().timeout(Duration::from_secs(1)).build().unwrap()
}

/// With `BUG=gives-up`, a primary acknowledges a write that its backup lacks.
pub async fn serve(backup: Option<&'static str>) -> std::io::Result<()> {
    let (http, gives_up) = (client(), std::env::var("BUG").is_ok_and(|it| it == "gives-up"));
    let write = async move |Path(number): Path<u64>| {
        LARGEST.fetch_max(number, SeqCst);
        match backup {
            Some(backup)
                if http.put(format!("http://{backup}/{number}")).send().await.is_err() && !gives_up =>
            {
                StatusCode::BAD_GATEWAY
            }
            _ => StatusCode::OK,
        }
    };
    let routes = axum::Router::new()
        .route("/{number}", put(write))
        .route("/", get(async || LARGEST.load(SeqCst).to_string()));
    axum::serve(tokio::net::TcpListener::bind("0.0.0.0:80").await?, routes).await
}
