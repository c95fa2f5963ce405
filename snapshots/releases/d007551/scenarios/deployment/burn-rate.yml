# Burn-rate alerts for an objective of 99.9 % successful requests in 30 days. The windows and factors are those that the Site Reliability
# Workbook recommends for pages. The rules read only what clients see, so they fit every system.
groups:
  - name: error-budget
    rules:
      - record: job:errors:ratio_rate5m
        expr: sum by (job) (rate(stormglass_requests_total{outcome="error"}[5m])) / sum by (job) (rate(stormglass_requests_total[5m]))
      - record: job:errors:ratio_rate30m
        expr: sum by (job) (rate(stormglass_requests_total{outcome="error"}[30m])) / sum by (job) (rate(stormglass_requests_total[30m]))
      - record: job:errors:ratio_rate1h
        expr: sum by (job) (rate(stormglass_requests_total{outcome="error"}[1h])) / sum by (job) (rate(stormglass_requests_total[1h]))
      - record: job:errors:ratio_rate6h
        expr: sum by (job) (rate(stormglass_requests_total{outcome="error"}[6h])) / sum by (job) (rate(stormglass_requests_total[6h]))

      # The long window shows that much of the budget is gone. The short one shows that requests still fail.
      - alert: FastBurn
        expr: job:errors:ratio_rate1h > 14.4 * 0.001 and job:errors:ratio_rate5m > 14.4 * 0.001
        annotations:
          summary: "{{ $labels.job }} has used 2 % of its error budget within an hour."

      - alert: SlowBurn
        expr: job:errors:ratio_rate6h > 6 * 0.001 and job:errors:ratio_rate30m > 6 * 0.001
        annotations:
          summary: "{{ $labels.job }} has used 5 % of its error budget within six hours."
