# For promtool: which alarm is raised when.
rule_files:
  - ../../../../../../monitoring/prometheus/rules.yml
evaluation_interval: 1m

tests:
  - name: a pipeline that does not run
    interval: 1m
    input_series:
      - series: millrace_pipeline_running{instance="a", pipeline="counts"}
        values: 1 1 1 0x10
    alert_rule_test:
      - { eval_time: 4m, alertname: MillracePipelineDown }
      - eval_time: 6m
        alertname: MillracePipelineDown
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, pipeline: counts }
            exp_annotations:
              summary: "Pipeline counts does not run. 'millrace status' says why."

  - name: a pipeline that waits for a sink, briefly and for long
    interval: 1m
    input_series:
      - series: millrace_pipeline_stalled{instance="a", pipeline="archive"}
        values: 0 1 0 0 1x5
    alert_rule_test:
      - { eval_time: 2m, alertname: MillracePipelineStalled }
      - eval_time: 6m
        alertname: MillracePipelineStalled
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, pipeline: archive }
            exp_annotations:
              summary: "Pipeline archive makes no progress, and its tables are stale. 'millrace status' says what it waits for."

  - name: a pipeline whose feed reports a problem
    interval: 1m
    input_series:
      - series: millrace_pipeline_running{instance="a", pipeline="copy"}
        values: 1x10
      - series: millrace_pipeline_healthy{instance="a", pipeline="copy"}
        values: 1 1 1 0x10
    alert_rule_test:
      - { eval_time: 4m, alertname: MillracePipelineUnhealthy }
      - eval_time: 6m
        alertname: MillracePipelineUnhealthy
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, pipeline: copy }
            exp_annotations:
              summary: "Pipeline copy runs, but its results may be stale or wrong. 'millrace status' says why."

  - name: a slot that retains WAL
    interval: 1m
    input_series:
      - series: millrace_cdc_retained_wal_bytes{instance="a", server="db:5432", slot="millrace_orders"}
        values: 1000x4 2147483648x20
    alert_rule_test:
      - { eval_time: 10m, alertname: MillraceRetainsWal }
      - eval_time: 20m
        alertname: MillraceRetainsWal
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, server: "db:5432", slot: millrace_orders }
            exp_annotations:
              summary: "Slot millrace_orders retains 2GiB of WAL at db:5432, whose disk can fill up."

  - name: it falls behind, or only has much to read and catches up
    interval: 1m
    input_series:
      - series: millrace_source_lag_rows{instance="a", pipeline="slow", topic="orders", split="orders-0"}
        values: 0+20000x40
      - series: millrace_source_lag_rows{instance="a", pipeline="new", topic="orders", split="orders-0"}
        values: 9000000-20000x40
    alert_rule_test:
      - eval_time: 30m
        alertname: MillraceFallsBehind
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, pipeline: slow, topic: orders }
            exp_annotations:
              summary: "Pipeline slow has 600000 events of orders to read yet, and they become more."

  - name: state that is not written any more, while rows come and while none do
    interval: 1m
    input_series:
      - series: millrace_pipeline_snapshot_timestamp_seconds{instance="a", pipeline="busy"}
        values: 0x40
      - series: millrace_pipeline_rows_in_total{instance="a", pipeline="busy"}
        values: 0+100x40
      - series: millrace_pipeline_snapshot_timestamp_seconds{instance="a", pipeline="idle"}
        values: 0x40
      - series: millrace_pipeline_rows_in_total{instance="a", pipeline="idle"}
        values: 5x40
    alert_rule_test:
      - eval_time: 20m
        alertname: MillraceStateNotSaved
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, pipeline: busy }
            exp_annotations:
              summary: "The state of pipeline busy was last saved 20m 0s ago. The disk may be full or slow."

  - name: a few dead letters, and many
    interval: 1m
    input_series:
      - series: millrace_pipeline_rows_in_total{instance="a", pipeline="good"}
        values: 0+10000x30
      - series: millrace_pipeline_dead_letters_total{instance="a", pipeline="good"}
        values: 0+1x30
      - series: millrace_pipeline_rows_in_total{instance="a", pipeline="bad"}
        values: 0+100x30
      - series: millrace_pipeline_dead_letters_total{instance="a", pipeline="bad"}
        values: 0+50x30
    alert_rule_test:
      - eval_time: 20m
        alertname: MillraceDeadLetters
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, pipeline: bad }
            exp_annotations:
              summary: "More than one in a hundred events of pipeline bad cannot be used. 'millrace read millrace.dead-letters' shows them."

  - name: memory that lasts is nearly full
    interval: 1m
    input_series:
      - series: jvm_memory_used_bytes{job="millrace", instance="a", area="heap", id="PS Old Gen"}
        values: 95x30
      - series: jvm_memory_max_bytes{job="millrace", instance="a", area="heap", id="PS Old Gen"}
        values: 100x30
    alert_rule_test:
      - eval_time: 20m
        alertname: MillraceMemoryNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: "Millrace at a has little memory left. MILLRACE_JAVA_OPTIONS=-Xmx… gives it more."

  - name: the disk is nearly full
    interval: 1m
    input_series:
      - series: millrace_disk_free_bytes{instance="a"}
        values: 150x30
      - series: millrace_disk_reserve_bytes{instance="a"}
        values: 100x30
    alert_rule_test:
      - eval_time: 20m
        alertname: MillraceDiskNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: "The disk of Millrace at a is nearly full. New events are refused once only its reserve is free."

  - name: a webhook refuses every request, and another only some
    interval: 1m
    input_series:
      - series: millrace_webhook_consecutive_refusals{route="stripe"}
        values: 0+1x30
      - series: millrace_webhook_consecutive_refusals{route="github"}
        values: 0+1x9 0+1x9 0+1x9
    alert_rule_test:
      - eval_time: 25m
        alertname: MillraceWebhookRefused
        exp_alerts:
          - exp_labels: { severity: warning, route: stripe }
            exp_annotations:
              summary: "The webhook route stripe has refused its latest requests. Check the table's secret; the log has the reason."

  - name: one leader loses its standby, and another never had one
    interval: 1m
    input_series:
      - series: millrace_leader{instance="a"}
        values: 1x20
      - series: millrace_standbys{instance="a"}
        values: 1x5 0x14
      - series: millrace_leader{instance="b"}
        values: 1x20
      - series: millrace_standbys{instance="b"}
        values: 0x20
    alert_rule_test:
      - eval_time: 15m
        alertname: MillraceStandbyMissing
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: "Millrace at a no longer has a standby. Start one with 'millrace up --standby'."
