//! What the metrics of nodes measure.

pub(crate) fn help(name: &str) -> Option<&'static str> {
    Some(match name {
        "requests_total" => "the requests that a balancer has answered",
        "healthy_backends" => "the servers that a balancer considers healthy",
        "served_total" => "the requests that a server has answered",
        "probe_success" => "0 while a controller suspects the target region, else 1",
        "store_leader" => "1 on the leader of a region's store, 0 on its other replicas",
        "replication_lag_seconds" => "how long writes have waited for another region",
        "backup_age_seconds" => {
            "the age of the newest backup that this leader has made, or of its leadership if it has made none"
        }
        "copy_age_seconds" => "how long writes have waited for a replica or a backup in another region",
        _ => return None,
    })
}
