groups:
  - name: starling
    rules:
      - alert: StarlingNodeDown
        expr: up{job="starling"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: Other nodes took over its devices. Its pending readings stay on its disk until it starts again.

      - alert: StarlingGone
        expr: absent(up{job="starling"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No node of Starling is known
          description: Either none runs, or the scrape does not find them. Devices are turned away, and keep what they can.

      - alert: StarlingNodeNotReady
        expr: starling_node_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is up and not ready"
          description: GET /readyz and its log say why. A log that could not be synced stays closed until the node starts again.

      - alert: StarlingNotAcceptingReadings
        expr: >-
          sum by (job, instance)
          (rate(starling_http_requests_total{route=~"/data|.*/write(_lp)?", method="POST", status="503"}[5m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} turns readings away"
          description: Its ingest log is full (--log-limit) or closed, it is stopping, or a sender of lines exceeds its rate. Look at the store first.

      - alert: StarlingLogFilling
        expr: starling_ingest_log_bytes / starling_ingest_log_limit_bytes > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the ingest log of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: The log holds readings that are not stored yet. At --log-limit the node answers 503.

      - alert: StarlingStoringLate
        expr: starling_readings_pending_age_seconds > 120
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "a reading has waited {{ $value | humanizeDuration }} on {{ $labels.instance }} to be stored"
          description: /history and /anomalies lack the pending readings. The store is unreachable or too slow.

      - alert: StarlingStoreUnreachable
        expr: starling_store_reachable == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the store"
          description: Readings are accepted and scored, and wait in the ingest log. /history and /anomalies answer 503.

      - alert: StarlingStoreNeedsAttention
        expr: max by (job, cause) (starling_store_troubles) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the store needs attention ({{ $labels.cause }})"
          description: "`GET /cluster` says what is wrong and what to do (store.trouble)."

      - alert: StarlingLedgerGap
        expr: >-
          starling_readings_accepted_total - starling_readings_stored_total - starling_readings_pending
          - starling_readings_duplicates_total - starling_readings_discarded_total - starling_readings_damaged_total != 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the ledger of {{ $labels.instance }} does not balance: {{ $value }} readings"
          description: accepted = stored + pending + duplicates + discarded + damaged, at any moment. This is a bug; keep the data folder.

      - alert: StarlingReadingsDamaged
        expr: increase(starling_readings_damaged_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} lost accepted readings to damage on its disk"
          description: The damaged segment is kept in its data folder.

      - alert: StarlingReadingsOrphaned
        expr: max by (job) (starling_readings_orphaned) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} readings remain in logs of nodes that are gone"
          description: Start those nodes again, or store what they hold with `starling drain`.

      - alert: StarlingReadingsRejected
        expr: increase(starling_readings_rejected_total[15m]) > 100
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} refused {{ $value | humanize }} readings as malformed in 15 minutes"
          description: The answers say which field is wrong.

      - alert: StarlingMembersDisagree
        expr: >-
          max by (job) (starling_members{status="alive"}) > min by (job) (starling_members{status="alive"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Nodes see different members
          description: The network is partitioned, or their cluster keys differ. Both sides accept, score and store readings.

      - alert: StarlingMembersDead
        expr: max by (job) (starling_members{status="dead"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes are dead"
          description: "`starling cluster` names them. The pruner waits meanwhile."

      - alert: StarlingMembersFlapping
        expr: changes(starling_members{status="alive"}[15m]) > 8
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} sees members come and go"
          description: Each change moves devices' states. Check for packet loss and for nodes short of CPU.

      - alert: StarlingNoPruner
        expr: sum by (job) (starling_pruner_leader) < 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: No node leads the pruner
          description: Check Redis. Silent devices are not hidden or deleted, and models are not retrained. Nothing else is affected.

      - alert: StarlingTwoPruners
        expr: sum by (job) (starling_pruner_leader) > 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes lead the pruner"
          description: The store accepts changes only from the newest leader. Do all nodes have the same --lease?

      - alert: StarlingPrunerWaits
        expr: >-
          increase(starling_prune_waits_total[1h]) > 0
          and increase(starling_prune_waits_total[1h]) >= increase(starling_prune_runs_total[1h])
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The pruner waits
          description: "`starling prune plan` shows the reason."

      - alert: StarlingPrunerStuck
        expr: >-
          time() - max by (job) (starling_pruner_last_run_timestamp_seconds > 0) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the pruner last ran {{ $value | humanizeDuration }} ago"
          description: A leader's log says why its runs fail. With a longer --prune-every this rule needs a higher threshold.

      - alert: StarlingGossipRefused
        expr: sum by (job, instance, reason) (increase(starling_gossip_datagrams_refused_total[10m])) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses gossip: {{ $labels.reason }}"
          description: The sender has a different cluster key or version, or is not a member. The node's log names it.

      - alert: StarlingAlertsGivenUp
        expr: increase(starling_alerts_given_up_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gave up sending alerts to a webhook"
          description: The receiver refused them, or was unreachable for too long. The node's log says which.

      - alert: StarlingAlertsWaiting
        expr: starling_alerts_pending > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} alerts wait to be delivered"
          description: Check that the webhook's receiver responds.

      - alert: StarlingSlowWrites
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(starling_http_request_duration_seconds_bucket{route=~"/data|.*/write(_lp)?", method="POST"}[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to accept readings"
          description: The disk of its ingest log syncs slowly.

      - alert: StarlingErrors
        expr: sum by (job, instance, route) (rate(starling_http_requests_total{status="500"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} answers {{ $labels.route }} with 500"
          description: This is a bug. The node's log has the request's id and the reason.
