name: {name}
data-dir: /data/etcd
initial-cluster: {peers}
listen-peer-urls: http://{ip}:2380
initial-advertise-peer-urls: http://{ip}:2380
listen-client-urls: http://{ip}:2379
advertise-client-urls: http://{ip}:2379
heartbeat-interval: 100
election-timeout: 1000
pre-vote: true
# Far below the default, so that short runs take snapshots too.
snapshot-count: 100
