# Alerting rules of the deployment. `stormglass alerts deployment` tests them with promtool.
# The times fit drills of half a minute that are scraped every second.
groups:
  - name: deployment
    rules:
      # A healthy region: at least half of its nodes answer.
      - record: region:up:healthy
        expr: avg by (region) (up) >= 0.5

      - alert: RegionDown
        expr: avg by (region) (up) < 0.5
        for: 1s
        annotations:
          summary: "Most nodes of {{ $labels.region }} are down."

      # A lost region causes one alert, not one per node. A node that fails elsewhere at the same time still has its own.
      - alert: NodeDown
        expr: up == 0 and on (region) region:up:healthy
        for: 2s
        annotations:
          summary: "{{ $labels.instance }} in {{ $labels.zone }} is down."

      # A controller that is cut off suspects all other regions, so a majority must agree.
      - alert: RegionUnreachable
        expr: |
          avg by (region) (label_replace(probe_success, "region", "$1", "target", "(.*)")) < 0.5
            and on (region) region:up:healthy
        for: 2s
        annotations:
          summary: "The nodes of {{ $labels.region }} are up, but most probes of it fail."

      - alert: RequestsFail
        expr: |
          sum by (region) (rate(requests_total{outcome="error"}[3s])) / sum by (region) (rate(requests_total[3s])) > 0.5
            and on (region) region:up:healthy
        for: 2s
        annotations:
          summary: "The balancers of {{ $labels.region }} fail {{ $value | humanizePercentage }} of their requests."

      - alert: ReplicationBehind
        expr: max by (region) (replication_lag_seconds) > 1
        for: 2s
        annotations:
          summary: "Writes in {{ $labels.region }} have waited {{ $value | humanizeDuration }} for another region."
