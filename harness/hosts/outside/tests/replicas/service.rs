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
        let Some(backup) = backup else { return StatusCode::OK };
        let answer = http.put(format!("http://{backup}/{number}")).send().await;
        let copied = answer.is_ok_and(|it| it.status().is_success());
        if copied || gives_up { StatusCode::OK } else { StatusCode::BAD_GATEWAY }
    };
    let routes = axum::Router::new()
        .route("/{number}", put(write))
        .route("/", get(async || LARGEST.load(SeqCst).to_string()));
    axum::serve(tokio::net::TcpListener::bind("0.0.0.0:80").await?, routes).await
}
