# What somebody should look at. Each says for how long it has to last, so that a restart wakes nobody.
groups:
  - name: millrace
    rules:
      - alert: MillraceDown
        expr: up{job="millrace"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Millrace at {{ $labels.instance }} does not answer."

      - alert: MillracePipelineDown
        expr: millrace_pipeline_running == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} does not run. 'millrace status' says why."

      - alert: MillracePipelineStalled
        expr: millrace_pipeline_stalled == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} makes no progress, and its tables are stale. 'millrace status' says what it waits for."

      - alert: MillracePipelineUnhealthy
        expr: |
          millrace_pipeline_healthy == 0 and on (instance, pipeline) millrace_pipeline_running == 1
          unless on (instance, pipeline) millrace_pipeline_stalled == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} runs, but its results may be stale or wrong. 'millrace status' says why."

      - alert: MillracePipelineRestarts
        expr: increase(millrace_pipeline_restarts_total[1h]) > 3
        labels: { severity: warning }
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} fails again and again. 'millrace logs {{ $labels.pipeline }}' says why."

      - alert: MillraceFallsBehind
        expr: |
          sum by (instance, pipeline, topic) (millrace_source_lag_rows) > 100000
          and sum by (instance, pipeline, topic) (deriv(millrace_source_lag_rows[10m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} has {{ $value }} events of {{ $labels.topic }} to read yet, and they become more."

      - alert: MillraceDeadLetters
        expr: |
          sum by (instance, pipeline) (increase(millrace_pipeline_dead_letters_total[10m]))
          > 0.01 * sum by (instance, pipeline) (increase(millrace_pipeline_rows_in_total[10m]))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "More than one in a hundred events of pipeline {{ $labels.pipeline }} cannot be used. 'millrace read millrace.dead-letters' shows them."

      - alert: MillraceStateNotSaved
        expr: |
          time() - millrace_pipeline_snapshot_timestamp_seconds > 600
          and on (instance, pipeline) rate(millrace_pipeline_rows_in_total[10m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The state of pipeline {{ $labels.pipeline }} was last saved {{ $value | humanizeDuration }} ago. The disk may be full or slow."

      - alert: MillraceRetainsWal
        expr: millrace_cdc_retained_wal_bytes > 1024 * 1024 * 1024
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Slot {{ $labels.slot }} retains {{ $value | humanize1024 }}B of WAL at {{ $labels.server }}, whose disk can fill up."

      - alert: MillraceSlotUnused
        expr: millrace_cdc_slot_active == 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Nothing reads slot {{ $labels.slot }} at {{ $labels.server }}. Unless its table is being copied, start its pipeline or drop the slot."

      - alert: MillraceWebhookRefused
        expr: millrace_webhook_consecutive_refusals >= 3
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The webhook route {{ $labels.route }} has refused its latest requests. Check the table's secret; the log has the reason."

      - alert: MillraceMemoryNearlyFull
        expr: |
          sum by (instance) (jvm_memory_used_bytes{job="millrace", area="heap", id=~".*(Old|Tenured).*"})
          > 0.9 * sum by (instance) (jvm_memory_max_bytes{job="millrace", area="heap", id=~".*(Old|Tenured).*"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Millrace at {{ $labels.instance }} has little memory left. MILLRACE_JAVA_OPTIONS=-Xmx… gives it more."

      - alert: MillraceDiskNearlyFull
        expr: millrace_disk_free_bytes < 2 * millrace_disk_reserve_bytes
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The disk of Millrace at {{ $labels.instance }} is nearly full. New events are refused once only its reserve is free."

      - alert: MillraceTablesDiffer
        expr: millrace_verify_different_tables > 0
        labels: { severity: critical }
        annotations:
          summary: "Tables of Millrace at {{ $labels.instance }} have wrong rows. 'millrace status' names them, and 'millrace verify' shows the rows."

      - alert: MillraceVerificationFailing
        expr: millrace_verify_failed_tables > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Millrace at {{ $labels.instance }} could not verify some tables. 'millrace verify --last' says why."

      - alert: MillraceBackupFailing
        expr: millrace_backup_failing > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The scheduled backup of Millrace at {{ $labels.instance }} fails. 'millrace status' says why."

      - alert: MillraceStandbyMissing
        expr: millrace_standbys == 0 and max_over_time(millrace_standbys[1d]) > 0 and millrace_leader == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Millrace at {{ $labels.instance }} no longer has a standby. Start one with 'millrace up --standby'."
