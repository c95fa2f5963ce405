scope: main
name: "{name}"

restapi:
  listen: "{ip}:8008"
  connect_address: "{ip}:8008"

etcd3:
  hosts: "{etcd.endpoints}"

bootstrap:
  dcs:
    # Patroni needs loop_wait + 2 * retry_timeout <= ttl. These times are short, so that faults of a few seconds cause failovers.
    ttl: 5
    loop_wait: 1
    retry_timeout: 2
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true

postgresql:
  listen: "{ip}:5432"
  connect_address: "{ip}:5432"
  data_dir: /data/postgres
  bin_dir: /usr/lib/postgresql/15/bin
  pgpass: /tmp/pgpass
  use_unix_socket: true
  authentication:
    superuser: { username: postgres }
    replication: { username: postgres }
  pg_hba:
    - local all all trust
    - local replication all trust
    - host all all all trust
    - host replication all all trust
  parameters:
    unix_socket_directories: /tmp
    log_line_prefix: "[%p] "
    shared_buffers: 4MB
    min_wal_size: 2MB
    recovery_init_sync_method: syncfs
    wal_retrieve_retry_interval: 500ms
    wal_receiver_timeout: 4s
    wal_sender_timeout: 4s
    idle_in_transaction_session_timeout: 2s

watchdog:
  mode: "off"

log:
  format: "%(levelname)s: %(message)s"
