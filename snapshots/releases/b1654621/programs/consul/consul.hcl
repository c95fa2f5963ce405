server = true
node_name = "{name}"
# Without this, Consul writes its id to a file that it does not sync. See bug-node-id-not-synced.toml.
node_id = "00000000-0000-0000-0000-00000000000{number}"
data_dir = "/data"
bind_addr = "{ip}"
client_addr = "{ip}"
bootstrap_expect = {count}
retry_join = [{quoted}]
retry_interval = "1s"
disable_update_check = true
session_ttl_min = "1s"

# The timeouts that Consul recommends for production: an election begins after 1 to 3 s without a leader.
performance {
  raft_multiplier = 1
}

# Frequent snapshots and a short log, so that faults meet both, and nodes that fall behind need a snapshot.
raft_snapshot_interval = "5s"
raft_snapshot_threshold = 64
raft_trailing_logs = 32

ports {
  dns = -1
  serf_wan = -1
}
