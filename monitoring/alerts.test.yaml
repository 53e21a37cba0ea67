# Tests of the alert rules: promtool test rules alerts.test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m

tests:
  - name: a healthy cluster is quiet
    interval: 1m
    input_series:
      - { series: 'up{job="coterie", instance="n1"}', values: "1x180" }
      - { series: 'coterie_ready{job="coterie", instance="n1"}', values: "1x180" }
      - { series: 'coterie_degraded{job="coterie", instance="n1", reason="disk"}', values: "0x180" }
      - {
          series: 'coterie_members{job="coterie", instance="n1", owner="true", state="alive"}',
          values: "2x180",
        }
      - {
          series: 'coterie_members{job="coterie", instance="n1", owner="true", state="dead"}',
          values: "0x180",
        }
      # A node that was removed from the ring is nobody's loss.
      - {
          series: 'coterie_members{job="coterie", instance="n1", owner="false", state="dead"}',
          values: "1x180",
        }
      - { series: 'coterie_disk_free_bytes{job="coterie", instance="n1"}', values: "50x180" }
      - { series: 'coterie_disk_size_bytes{job="coterie", instance="n1"}', values: "100x180" }
      - { series: 'coterie_commit_failures_total{job="coterie", instance="n1"}', values: "3x180" }
      - { series: 'coterie_oldest_hint_age_seconds{job="coterie", instance="n1"}', values: "0x180" }
      - { series: 'coterie_recovering_partitions{job="coterie", instance="n1"}', values: "0x180" }
      - { series: 'coterie_suspect_rows{job="coterie", instance="n1"}', values: "0x180" }
      # One request in 200 fails, and one in ten is wrong in itself.
      - {
          series: 'coterie_request_duration_seconds_count{job="coterie", instance="n1", result="ok"}',
          values: "0+179x180",
        }
      - {
          series: 'coterie_request_duration_seconds_count{job="coterie", instance="n1", result="forbidden"}',
          values: "0+20x180",
        }
      - {
          series: 'coterie_request_duration_seconds_count{job="coterie", instance="n1", result="in_doubt"}',
          values: "0+1x180",
        }
      - {
          series: 'coterie_ring_phase{job="coterie", instance="n1", phase="stable"}',
          values: "1x180",
        }
      - {
          series: 'coterie_ring_phase{job="coterie", instance="n1", phase="joining"}',
          values: "0x180",
        }
      - { series: 'coterie_ring_epoch{job="coterie", instance="n1"}', values: "4x180" }
      - { series: 'coterie_ring_partitions_copied{job="coterie", instance="n1"}', values: "0x180" }
      - {
          series: 'coterie_ring_partitions_leftover{job="coterie", instance="n1"}',
          values: "0x180",
        }
      - {
          series: 'coterie_comparison_age_seconds{job="coterie", instance="n1"}',
          values: "700x180",
        }
      - {
          series: 'coterie_comparison_interval_seconds{job="coterie", instance="n1"}',
          values: "600x180",
        }
    promql_expr_test:
      - {
          expr: "count(ALERTS) or vector(0)",
          eval_time: 3h,
          exp_samples: [{ labels: "{}", value: 0 }],
        }

  - name: a node that is down, not ready, or gone for the others
    interval: 1m
    input_series:
      - { series: 'up{job="coterie", instance="n2"}', values: "0x20" }
      - { series: 'coterie_ready{job="coterie", instance="n3"}', values: "0x20" }
      - {
          series: 'coterie_members{job="coterie", instance="n1", owner="true", state="dead"}',
          values: "1x20",
        }
      - {
          series: 'coterie_members{job="coterie", instance="n1", owner="true", state="unknown"}',
          values: "1x20",
        }
      - {
          series: 'coterie_members{job="coterie", instance="n3", owner="true", state="dead"}',
          values: "1x20",
        }
    alert_rule_test:
      - { alertname: CoterieNodeDown, eval_time: 4m, exp_alerts: [] }
      - alertname: CoterieNodeDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n2 }
            exp_annotations:
              summary: n2 does not answer Prometheus
              runbook: docs/runbook.md#a-node-is-down
      - alertname: CoterieNodeNotReady
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: critical, job: coterie, instance: n3 }
            exp_annotations:
              summary: "n3 runs, but does not serve clients"
              runbook: docs/runbook.md#a-node-does-not-start-or-does-not-serve
              description: "http://n3/readyz says why."
      - alertname: CoterieMemberDead
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, job: coterie }
            exp_annotations:
              summary: 2 nodes that store data are gone
              runbook: docs/runbook.md#a-node-is-down
              description: "`coterie status` names them, and says what to do. Each key may have a copy less."

  - name: all nodes of one cluster stop answering, while another cluster loses one node
    interval: 1m
    input_series:
      - { series: 'up{job="coterie", namespace="shop", instance="n1"}', values: "1x10 0x20" }
      - { series: 'up{job="coterie", namespace="blog", instance="n2"}', values: "1x10 0x20" }
      - { series: 'up{job="coterie", namespace="blog", instance="n3"}', values: "1x30" }
      - {
          series: 'coterie_ready{job="coterie", namespace="shop", instance="n1"}',
          values: "1x10 stale",
        }
      - {
          series: 'coterie_ready{job="coterie", namespace="blog", instance="n2"}',
          values: "1x10 stale",
        }
      - { series: 'coterie_ready{job="coterie", namespace="blog", instance="n3"}', values: "1x30" }
    alert_rule_test:
      - { alertname: CoterieClusterDown, eval_time: 12m, exp_alerts: [] }
      - alertname: CoterieClusterDown
        eval_time: 14m
        exp_alerts:
          - exp_labels: { severity: critical, job: coterie, namespace: shop }
            exp_annotations: &clusterDown
              summary: No node of the cluster answers Prometheus
              runbook: docs/runbook.md#all-nodes-are-down
              description: "All nodes are down, or Prometheus does not find or reach them. `coterie status` tells which."

  - name: all pods vanish from the discovery
    interval: 1m
    input_series:
      - { series: 'up{job="shop/coterie", instance="n1"}', values: "1x10 stale" }
      - { series: 'coterie_ready{job="shop/coterie", instance="n1"}', values: "1x10 stale" }
    alert_rule_test:
      - alertname: CoterieClusterDown
        eval_time: 14m
        exp_alerts:
          - exp_labels: { severity: critical, job: shop/coterie }
            exp_annotations: *clusterDown

  - name: Prometheus has found no node within a day
    interval: 1m
    input_series: []
    alert_rule_test:
      - alertname: CoterieClusterDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: *clusterDown

  - name: in a job for all pods, a node that is down is reported, and another program is not
    interval: 1m
    input_series:
      - { series: 'up{job="kubernetes-pods", instance="n1"}', values: "1x10 0x20" }
      - { series: 'up{job="kubernetes-pods", instance="web"}', values: "1x10 0x20" }
      - { series: 'coterie_ready{job="kubernetes-pods", instance="n1"}', values: "1x10 stale" }
    alert_rule_test:
      - alertname: CoterieNodeDown
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, job: kubernetes-pods, instance: n1 }
            exp_annotations:
              summary: n1 does not answer Prometheus
              runbook: docs/runbook.md#a-node-is-down

  - name: a disk that fills up and then fails
    interval: 1m
    input_series:
      - { series: 'coterie_disk_free_bytes{job="coterie", instance="n1"}', values: "14x20" }
      - { series: 'coterie_disk_size_bytes{job="coterie", instance="n1"}', values: "100x20" }
      - {
          series: 'coterie_commit_failures_total{job="coterie", instance="n1"}',
          values: "0x9 2x10",
        }
      - { series: 'coterie_degraded{job="coterie", instance="n1", reason="disk"}', values: "1x20" }
    alert_rule_test:
      - alertname: CoterieDiskNearlyFull
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, job: coterie, instance: n1 }
            exp_annotations:
              summary: n1 has 14% of its disk left for data
              runbook: docs/runbook.md#a-disk-is-full
              description: "Enlarge the disk, or add a node now. On full disks, writes and ring changes fail, and a node does not start again."
      - { alertname: CoterieCommitsFail, eval_time: 9m, exp_alerts: [] }
      - alertname: CoterieCommitsFail
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, job: coterie, instance: n1 }
            exp_annotations:
              summary: n1 cannot write to its disk
              runbook: docs/runbook.md#a-disk-fails
      - alertname: CoterieDegraded
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1, reason: disk }
            exp_annotations:
              summary: "n1 is degraded: disk"
              runbook: docs/runbook.md#a-node-is-degraded
              description: "`coterie status` tells more."

  - name: nodes that are at their capacity most of the time get one alert, and short bursts get none
    interval: 1m
    input_series:
      - { series: 'coterie_at_capacity{job="coterie", instance="n1"}', values: "1x20" }
      - { series: 'coterie_at_capacity{job="coterie", instance="n2"}', values: "1x5 0 1x14" }
      - {
          series: 'coterie_at_capacity{job="coterie", instance="n3"}',
          values: "0 0 1 0 0 0 1 0 0 0 1 0 0 0 1",
        }
    alert_rule_test:
      - { alertname: CoterieAtCapacity, eval_time: 9m, exp_alerts: [] }
      - alertname: CoterieAtCapacity
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie }
            exp_annotations:
              summary: Clients want more than 2 of the nodes can do
              runbook: docs/runbook.md#requests-are-slow
              description: "Calls wait, and may fail as OVERLOADED. `coterie status` names the busiest bucket. Make fewer calls, or add nodes."

  - name: a node that is avoided for long or again and again gets one alert, and a restart gets none
    interval: 1m
    input_series:
      - series: 'coterie_avoided_seconds{job="coterie", instance="n1", member="n1"}'
        values: "0x20"
      - series: 'coterie_avoided_seconds{job="coterie", instance="n1", member="n2"}'
        values: "_ 5 stale"
      - series: 'coterie_avoided_seconds{job="coterie", instance="n1", member="n3"}'
        values: "60+60x12 stale"
      - series: 'coterie_avoided_seconds{job="coterie", instance="n2", member="n3"}'
        values: "59+60x12 stale"
      - series: 'coterie_avoided_seconds{job="coterie", instance="n1", member="n4"}'
        values: "20 stale 20 stale 20 stale 20 stale 20 stale 20 stale 20 stale"
    alert_rule_test:
      - { alertname: CoterieNodeAvoided, eval_time: 9m, exp_alerts: [] }
      - alertname: CoterieNodeAvoided
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, member: n3 }
            exp_annotations:
              summary: n3 answers late, and was last avoided for 12m 0s
              runbook: docs/runbook.md#a-node-is-avoided
              description: "The other nodes serve its requests. Check its process, CPU, disk and network."
          - exp_labels: { severity: warning, job: coterie, member: n4 }
            exp_annotations:
              summary: n4 answers late, and was last avoided for 20s
              runbook: docs/runbook.md#a-node-is-avoided
              description: "The other nodes serve its requests. Check its process, CPU, disk and network."
      - { alertname: CoterieNodeAvoided, eval_time: 15m, exp_alerts: [] }

  - name: a full disk on which a new node has made space in the files of the database
    interval: 1m
    input_series:
      - { series: 'coterie_disk_free_bytes{job="coterie", instance="n1"}', values: "10x30" }
      - { series: 'coterie_disk_size_bytes{job="coterie", instance="n1"}', values: "100x30" }
      - {
          series: 'coterie_database_reusable_bytes{job="coterie", instance="n1"}',
          values: "0x14 20x16",
        }
    alert_rule_test:
      - alertname: CoterieDiskNearlyFull
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: critical, job: coterie, instance: n1 }
            exp_annotations:
              summary: n1 has 10% of its disk left for data
              runbook: docs/runbook.md#a-disk-is-full
              description: "Enlarge the disk, or add a node now. On full disks, writes and ring changes fail, and a node does not start again."
      - { alertname: CoterieDiskNearlyFull, eval_time: 16m, exp_alerts: [] }

  - name: a disk that misses a scrape now and then silences no alert
    interval: 1m
    input_series:
      - { series: 'coterie_ready{job="coterie", instance="n1"}', values: "1x70" }
      - series: 'coterie_suspect_rows{job="coterie", instance="n1"}'
        values: 2x39 stale 2x30
      - series: 'coterie_recovering_partitions{job="coterie", instance="n1"}'
        values: 5x39 stale 5x30
      - series: 'coterie_disk_free_bytes{job="coterie", instance="n1"}'
        values: 1000-10x59 stale 390-10x10
      - series: 'coterie_disk_size_bytes{job="coterie", instance="n1"}'
        values: 10000x59 stale 10000x10
      - series: 'coterie_storage_responding{job="coterie", instance="n1"}'
        values: 1x39 0 1x18 0 1x10
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="CoterieDamagedRows"}', value: 1 }
          - { labels: '{alertname="CoterieRecovering"}', value: 1 }
          - { labels: '{alertname="CoterieDiskNearlyFull"}', value: 1 }
          - { labels: '{alertname="CoterieDiskFullSoon"}', value: 1 }

  - name: a scrub that does not end
    interval: 1m
    input_series:
      - series: 'coterie_scrub_age_seconds{job="coterie", instance="n1"}'
        values: 691200x70
      - series: 'coterie_scrub_age_seconds{job="coterie", instance="n2"}'
        values: 172800x70
    alert_rule_test:
      - alertname: CoterieScrubOverdue
        eval_time: 61m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1 }
            exp_annotations:
              summary: n1 has not verified its stored data for 8d 0h 0m 0s
              runbook: docs/runbook.md#a-disk-fails
              description: "Damage may be unnoticed. `coterie repair --verify` reads all data now."

  - name: a disk that misses most scrapes
    interval: 1m
    input_series:
      - series: 'coterie_storage_responding{job="coterie", instance="n1"}'
        values: 1x9 0x5 1 0x9
    alert_rule_test:
      - { alertname: CoterieDiskNotResponding, eval_time: 12m, exp_alerts: [] }
      - alertname: CoterieDiskNotResponding
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1 }
            exp_annotations:
              summary: The disk of n1 mostly takes more than a second to answer
              runbook: docs/runbook.md#a-disk-fails
              description: Check the disk. Without its answers, the alerts on space, damaged rows and recovery cannot fire.

  - name: hints, recovery and comparisons that last too long
    interval: 1m
    input_series:
      - {
          series: 'coterie_oldest_hint_age_seconds{job="coterie", instance="n1"}',
          values: "3000+60x90",
        }
      - { series: 'coterie_recovering_partitions{job="coterie", instance="n1"}', values: "5x90" }
      - {
          series: 'coterie_comparison_age_seconds{job="coterie", instance="n1"}',
          values: "0+60x90",
        }
      - {
          series: 'coterie_comparison_interval_seconds{job="coterie", instance="n1"}',
          values: "600x90",
        }
      - {
          series: 'coterie_region_lag_seconds{job="coterie", instance="n1", other_region="us"}',
          values: "0+60x90",
        }
    alert_rule_test:
      - { alertname: CoterieRegionBehind, eval_time: 5m, exp_alerts: [] }
      - alertname: CoterieRegionBehind
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, other_region: us }
            exp_annotations:
              summary: Region us lacks writes of the last 10m 0s
              runbook: docs/runbook.md#a-region-is-behind-or-lost
              description: "These writes are lost if their own region is. Check the link and the nodes there: see `coterie status`."
      - { alertname: CoterieOldHints, eval_time: 10m, exp_alerts: [] }
      - alertname: CoterieOldHints
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1 }
            exp_annotations:
              summary: n1 has kept a write for another node for 1h 10m 0s
              runbook: docs/runbook.md#hints-are-not-delivered
              description: "The other node is down, or does not take it: see `coterie hints`."
      - { alertname: CoterieRecovering, eval_time: 59m, exp_alerts: [] }
      - alertname: CoterieRecovering
        eval_time: 61m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1 }
            exp_annotations:
              summary: n1 has been recovering for an hour
              runbook: docs/runbook.md#a-node-is-recovering
              description: "Its 5 partitions do not count for reads. `coterie status` says for whom it waits."
      - { alertname: CoterieComparisonOverdue, eval_time: 30m, exp_alerts: [] }
      - alertname: CoterieComparisonOverdue
        eval_time: 45m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1 }
            exp_annotations:
              summary: n1 has not found a partition equal to its other replica for 45m 0s
              runbook: docs/runbook.md#replicas-are-not-compared
              description: "The other node is down, or a comparison fails: see `coterie status --json`."

  - name: a ring change that stands still after it has copied for half an hour
    interval: 1m
    input_series:
      - {
          series: 'coterie_ring_phase{job="coterie", instance="n1", phase="joining"}',
          values: "1x180",
        }
      - {
          series: 'coterie_ring_phase{job="coterie", instance="n4", phase="joining"}',
          values: "1x180",
        }
      - { series: 'coterie_ring_epoch{job="coterie", instance="n1"}', values: "5x180" }
      - { series: 'coterie_ring_epoch{job="coterie", instance="n4"}', values: "5x180" }
      - { series: 'coterie_ring_partitions_copied{job="coterie", instance="n1"}', values: "0x180" }
      - {
          series: 'coterie_ring_partitions_copied{job="coterie", instance="n4"}',
          values: "0+1x30 30x150",
        }
      - {
          series: 'coterie_ring_partitions_leftover{job="coterie", instance="n1"}',
          values: "0x180",
        }
      - {
          series: 'coterie_ring_partitions_leftover{job="coterie", instance="n4"}',
          values: "0x180",
        }
    alert_rule_test:
      - { alertname: CoterieRingChangeStuck, eval_time: 85m, exp_alerts: [] }
      - alertname: CoterieRingChangeStuck
        eval_time: 100m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie }
            exp_annotations:
              summary: A ring change has made no progress for an hour
              runbook: docs/runbook.md#a-ring-change-is-stuck
              description: "`coterie ring status` says for whom it waits."

  - name: requests that fail, and rows that stay damaged
    interval: 1m
    input_series:
      - {
          series: 'coterie_request_duration_seconds_count{job="coterie", instance="n1", result="ok"}',
          values: "0+95x70",
        }
      - {
          series: 'coterie_request_duration_seconds_count{job="coterie", instance="n2", result="unavailable"}',
          values: "0+5x70",
        }
      - { series: 'coterie_suspect_rows{job="coterie", instance="n1"}', values: "2x70" }
    alert_rule_test:
      - { alertname: CoterieRequestsFail, eval_time: 4m, exp_alerts: [] }
      - alertname: CoterieRequestsFail
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: critical, job: coterie }
            exp_annotations:
              summary: 5% of the requests fail
              runbook: docs/runbook.md#an-application-gets-errors
              description: "The label result of coterie_request_duration_seconds says how, and `coterie status` where. In an overload, coterie_bucket_overload_total names the bucket."
      - { alertname: CoterieDamagedRows, eval_time: 59m, exp_alerts: [] }
      - alertname: CoterieDamagedRows
        eval_time: 61m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1 }
            exp_annotations:
              summary: n1 has 2 damaged rows that no other replica has repaired
              runbook: docs/runbook.md#a-disk-fails
              description: "Check its disk. `coterie repair` compares the replicas now."

  - name: writes whose condition does not hold are answers, as in any compare-and-set
    interval: 1m
    input_series:
      - {
          series: 'coterie_request_duration_seconds_count{job="coterie", instance="n1", result="ok"}',
          values: "0+60x20",
        }
      - {
          series: 'coterie_request_duration_seconds_count{job="coterie", instance="n1", result="version_mismatch"}',
          values: "0+30x20",
        }
      - {
          series: 'coterie_request_duration_seconds_count{job="coterie", instance="n1", result="fenced"}',
          values: "0+10x20",
        }
    alert_rule_test:
      - { alertname: CoterieRequestsFail, eval_time: 15m, exp_alerts: [] }

  - name: a disk that will be full in less than two days, and one that will last longer
    interval: 10m
    input_series:
      - { series: 'coterie_disk_free_bytes{job="coterie", instance="n1"}', values: "24000-60x200" }
      - { series: 'coterie_disk_free_bytes{job="coterie", instance="n2"}', values: "24000-30x200" }
    alert_rule_test:
      - { alertname: CoterieDiskFullSoon, eval_time: 18h, exp_alerts: [] }
      - alertname: CoterieDiskFullSoon
        eval_time: 20h
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1 }
            exp_annotations:
              summary: n1 will have a full disk within two days, at the pace of the last hours
              runbook: docs/runbook.md#a-disk-is-full
              description: "Enlarge the disk, or add a node while there is space."

  - name: what heals ends its alert
    interval: 1m
    input_series:
      - { series: 'up{job="coterie", instance="n1"}', values: "0x10 1x10" }
      - {
          series: 'coterie_degraded{job="coterie", instance="n1", reason="slow"}',
          values: "1x8 0x12",
        }
      - {
          series: 'coterie_comparison_age_seconds{job="coterie", instance="n1"}',
          values: "4000x14 20x6",
        }
      - {
          series: 'coterie_comparison_interval_seconds{job="coterie", instance="n1"}',
          values: "600x20",
        }
    alert_rule_test:
      - alertname: CoterieComparisonOverdue
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1 }
            exp_annotations:
              summary: n1 has not found a partition equal to its other replica for 1h 6m 40s
              runbook: docs/runbook.md#replicas-are-not-compared
              description: "The other node is down, or a comparison fails: see `coterie status --json`."
      - { alertname: CoterieNodeDown, eval_time: 12m, exp_alerts: [] }
      - { alertname: CoterieDegraded, eval_time: 12m, exp_alerts: [] }
      - { alertname: CoterieComparisonOverdue, eval_time: 16m, exp_alerts: [] }

  # These tests begin at the Unix epoch.
  - name: a certificate that ends soon is reported, and a node without one is not
    interval: 1m
    input_series:
      - {
          series: 'coterie_certificate_expiry_timestamp_seconds{job="coterie", instance="n1"}',
          values: "87300x20",
        }
      - {
          series: 'coterie_certificate_expiry_timestamp_seconds{job="coterie", instance="n2"}',
          values: "999999x20",
        }
      - {
          series: 'coterie_certificate_expiry_timestamp_seconds{job="coterie", instance="n3"}',
          values: "0x20",
        }
    alert_rule_test:
      - alertname: CoterieCertificateExpires
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical, job: coterie, instance: n1 }
            exp_annotations:
              summary: The certificate of n1 expires in 1d 0h 0m 0s
              runbook: docs/runbook.md#a-certificate-expires
              description: "Renew it with `coterie certs node ID --renew`. The node reads the new files by itself."

  - name: a nightly backup that fails, one that never succeeded, and one that is well
    interval: 1m
    input_series:
      - {
          series: 'kube_cronjob_created{namespace="a", cronjob="coterie-backup"}',
          values: "0x2500",
        }
      - {
          series: 'kube_cronjob_status_last_successful_time{namespace="a", cronjob="coterie-backup"}',
          values: "_x180 10800x2300",
        }
      - {
          series: 'kube_cronjob_created{namespace="b", cronjob="coterie-backup"}',
          values: "7200x2500",
        }
      - {
          series: 'kube_cronjob_created{namespace="c", cronjob="coterie-backup"}',
          values: "0x2500",
        }
      - {
          series: 'kube_cronjob_status_last_successful_time{namespace="c", cronjob="coterie-backup"}',
          values: "_x180 10800x1440 97200x900",
        }
    alert_rule_test:
      - { alertname: CoterieBackupMissing, eval_time: 38h, exp_alerts: [] }
      - alertname: CoterieBackupMissing
        eval_time: 41h
        exp_alerts:
          - exp_labels: { severity: critical, namespace: a, cronjob: coterie-backup }
            exp_annotations:
              summary: No backup of the cluster has succeeded for 1d 14h 0m 0s
              runbook: docs/runbook.md#a-backup-is-missing
              description: "The logs of its job say why. Often the volume is full, or the administrator's certificate has expired."
          - exp_labels: { severity: critical, namespace: b, cronjob: coterie-backup }
            exp_annotations:
              summary: No backup of the cluster has succeeded for 1d 15h 0m 0s
              runbook: docs/runbook.md#a-backup-is-missing
              description: "The logs of its job say why. Often the volume is full, or the administrator's certificate has expired."

  - name: authorities, users, connections and backups are reported only for the job that has the trouble
    interval: 1m
    input_series:
      - series: 'process_max_fds{job="coterie", instance="n1"}'
        values: 100x2400
      - series: 'process_max_fds{job="other", instance="n1"}'
        values: 100x2400
      - series: 'coterie_ready{job="coterie", instance="n1"}'
        values: 1x2400
      - series: 'coterie_authority_expiry_timestamp_seconds{job="coterie", instance="n1"}'
        values: 1000000x2400
      - series: 'coterie_authority_expiry_timestamp_seconds{job="other", instance="n1"}'
        values: 0x2400
      - series: 'coterie_client_certificate_expiry_timestamp_seconds{job="coterie", instance="n1"}'
        values: 400000x2400
      - series: 'coterie_client_certificate_expiry_timestamp_seconds{job="other", instance="n1"}'
        values: 0x2400
      - series: 'coterie_connections_refused_total{job="coterie", instance="n1"}'
        values: 0+1x2400
      - series: 'coterie_connections_refused_total{job="other", instance="n1"}'
        values: 5x2400
      - series: 'process_open_fds{job="coterie", instance="n1"}'
        values: 90x2400
      - series: 'process_open_fds{job="other", instance="n1"}'
        values: 90x2400
      - series: 'coterie_last_backup_timestamp_seconds{job="coterie", instance="n1"}'
        values: 1x2400
      - series: 'coterie_last_backup_timestamp_seconds{job="other", instance="n1"}'
        values: 0x2400
    alert_rule_test:
      - alertname: CoterieAuthorityExpires
        eval_time: 37h
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie }
            exp_annotations:
              summary: "An authority of the cluster expires within 30 days"
              runbook: docs/runbook.md#a-certificate-expires
              description: "`coterie certs check` names it. All certificates below it end with it."
      - alertname: CoterieClientCertificateExpires
        eval_time: 37h
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1 }
            exp_annotations:
              summary: "The certificate of a user of n1 expires within a week"
              runbook: docs/runbook.md#a-certificate-expires
              description: "The log of the node names the user."
      - alertname: CoterieConnectionsRefused
        eval_time: 37h
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1 }
            exp_annotations:
              summary: "n1 keeps refusing connections"
              runbook: docs/runbook.md#connections-are-refused
              description: "Its log says whose, and why."
      - alertname: CoterieDescriptorsLow
        eval_time: 37h
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, instance: n1 }
            exp_annotations:
              summary: "n1 has few file descriptors left"
              runbook: docs/runbook.md#a-node-runs-out-of-file-descriptors
              description: "Find the client that does not close its connections, or raise the limit of open files."
      - alertname: CoterieBackupOld
        eval_time: 37h
        exp_alerts:
          - exp_labels: { severity: critical, job: coterie }
            exp_annotations:
              summary: "The last complete backup of the cluster is over 36 hours old"
              runbook: docs/runbook.md#a-backup-is-missing
              description: "The output of `coterie backup` says why."

  - name: a continuous backup has died, and another one was ended while a node was down
    interval: 1m
    input_series:
      - series: 'coterie_backup_lag_seconds{job="coterie", instance="n1", follower="dead"}'
        values: 2+60x20
      - series: 'coterie_backup_lag_seconds{job="coterie", instance="n1", follower="ended"}'
        values: 0x20
      - series: 'coterie_backup_lag_seconds{job="coterie", instance="n2", follower="ended"}'
        values: 2+60x20
    alert_rule_test:
      - alertname: CoterieBackupLags
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical, job: coterie, follower: dead }
            exp_annotations:
              summary: "The backup dead is more than 5 minutes behind"
              runbook: docs/runbook.md#a-backup-lags
              description: "Read the output of `coterie backup --follow`. If it was stopped for good, run it once with `--unfollow`."

  - name: a stuck consumer and a stopped one get one alert each
    interval: 1m
    input_series:
      - series: 'coterie_consumer_stuck_seconds{job="coterie", instance="n1", bucket="orders", consumer="mailer"}'
        values: 0+60x30
      - series: 'coterie_consumer_lag_seconds{job="coterie", instance="n1", bucket="orders", consumer="mailer"}'
        values: 0+60x30
      - series: 'coterie_consumer_stuck_seconds{job="coterie", instance="n1", bucket="orders", consumer="stopped"}'
        values: 0x30
      - series: 'coterie_consumer_lag_seconds{job="coterie", instance="n1", bucket="orders", consumer="stopped"}'
        values: 0+60x30
      - series: 'coterie_consumer_lag_seconds{job="coterie", instance="n1", bucket="orders", consumer="healthy"}'
        values: 1x30
    alert_rule_test:
      - alertname: CoterieConsumerStuck
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, bucket: orders, consumer: mailer }
            exp_annotations:
              summary: "The consumer mailer of orders has been stuck at one key for 5 minutes"
              runbook: docs/runbook.md#a-consumer-is-stuck-or-behind
              description: "`coterie consumer list` names the key and the error."
      - alertname: CoterieConsumerLags
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: warning, job: coterie, bucket: orders, consumer: stopped }
            exp_annotations:
              summary: "The consumer stopped of orders is more than 15 minutes behind"
              runbook: docs/runbook.md#a-consumer-is-stuck-or-behind
              description: "`coterie consumer list` shows whether a process runs it."

  - name: a restart loop fires, and one restart does not
    interval: 1m
    input_series:
      - { series: 'coterie_ready{job="coterie", instance="n1"}', values: "1x40" }
      - { series: 'coterie_ready{job="coterie", instance="n2"}', values: "1x40" }
      - {
          series: 'process_start_time_seconds{job="coterie", instance="n1"}',
          values: "0x19 1x2 2x2 3x2 4x2 5x8",
        }
      - { series: 'process_start_time_seconds{job="coterie", instance="n2"}', values: "0x19 1x20" }
      - { series: 'process_start_time_seconds{job="other", instance="web"}', values: "0+1x40" }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="CoterieNodeRestarts", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{ labels: '{instance="n1"}', value: 1 }]

  - name: a second cluster in the same job hides no alert
    interval: 1m
    input_series:
      - {
          series: 'coterie_backup_lag_seconds{job="pods", namespace="shop", follower="a"}',
          values: "900x20",
        }
      - {
          series: 'coterie_backup_lag_seconds{job="pods", namespace="test", follower="a"}',
          values: "1x20",
        }
    promql_expr_test:
      - expr: count by (namespace) (ALERTS{alertname="CoterieBackupLags", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{namespace="shop"}', value: 1 }]
