# Alert rules for Prometheus. docs/monitoring.md tells how to load them.
# The annotation `runbook` names the section of the manual that says what to do when an alert fires.
# Times and limits are suggestions: change them to suit your cluster.
#
# A cluster is a job in a namespace. Several clusters of one namespace, or outside Kubernetes, need a job each.
#
# A scrape lacks the metrics of the storage if the disk is slow, and one missing sample restarts the time of `for`.
# So rules read these metrics over a range, mostly with `last_over_time`.
groups:
  - name: coterie
    rules:
      # Every other critical rule needs a node that answers. A target that leaves the discovery has no `up` either.
      # So this rule looks for each cluster that has answered within a day, and after that for any node at all.
      - alert: CoterieClusterDown
        expr: |
          (group by (job, namespace) (last_over_time(coterie_ready[1d]) or up{job=~"(.*/)?coterie"})
            unless group by (job, namespace) (coterie_ready))
            or on () absent(coterie_ready)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "No node of the cluster answers Prometheus"
          runbook: docs/runbook.md#all-nodes-are-down
          description: "All nodes are down, or Prometheus does not find or reach them. `coterie status` tells which."

      # A job with another name may have other programs too. There, a node is a target that has answered as one.
      - alert: CoterieNodeDown
        expr: |
          up{job=~"(.*/)?coterie"} == 0
            or (up == 0 and on (job, namespace, instance) last_over_time(coterie_ready[1d]))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus"
          runbook: docs/runbook.md#a-node-is-down

      # Such a node is never away for long enough to fire the rule above.
      - alert: CoterieNodeRestarts
        expr: |
          changes(process_start_time_seconds[30m]) >= 4
            and on (job, namespace, instance) last_over_time(coterie_ready[30m])
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in half an hour"
          runbook: docs/runbook.md#a-node-restarts-again-and-again
          description: "The end of its log says why. If the log says nothing, the node was probably killed for memory."

      - alert: CoterieNodeNotReady
        expr: coterie_ready == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} runs, but does not serve clients"
          runbook: docs/runbook.md#a-node-does-not-start-or-does-not-serve
          description: "http://{{ $labels.instance }}/readyz says why."

      # Seen by the others, so it also fires for a node that Prometheus does not know.
      - alert: CoterieMemberDead
        expr: max by (job, namespace) (sum by (job, namespace, instance) (coterie_members{owner="true", state=~"dead|left|unknown"})) > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} nodes that store data are gone"
          runbook: docs/runbook.md#a-node-is-down
          description: "`coterie status` names them, and says what to do. Each key may have a copy less."

      # Without the requests that were wrong in themselves, and those whose condition or bookmark was not met.
      - alert: CoterieRequestsFail
        expr: |
          sum by (job, namespace) (rate(coterie_request_duration_seconds_count{result!~"ok|invalid|forbidden|bucket_.*|wrong_cluster|version_mismatch|fenced|out_of_range|behind"}[5m]))
            / sum by (job, namespace) (rate(coterie_request_duration_seconds_count[5m])) > 0.01
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests fail"
          runbook: docs/runbook.md#an-application-gets-errors
          description: "The label result of coterie_request_duration_seconds says how, and `coterie status` where. In an overload, coterie_bucket_overload_total names the bucket."

      # Calls that the SDK refuses reach no node, so CoterieRequestsFail does not count them.
      - alert: CoterieAtCapacity
        expr: count by (job, namespace) (avg_over_time(coterie_at_capacity[5m]) > 0.5) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Clients want more than {{ $value }} of the nodes can do"
          runbook: docs/runbook.md#requests-are-slow
          description: "Calls wait, and may fail as OVERLOADED. `coterie status` names the busiest bucket. Make fewer calls, or add nodes."

      - alert: CoterieDegraded
        expr: coterie_degraded == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is degraded: {{ $labels.reason }}"
          runbook: docs/runbook.md#a-node-is-degraded
          description: "`coterie status` tells more."

      # Seen by the others. The range bridges the moments in which a bad node is quick, or no client is active.
      - alert: CoterieNodeAvoided
        expr: max by (job, namespace, member) (max_over_time(coterie_avoided_seconds[2m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} answers late, and was last avoided for {{ $value | humanizeDuration }}"
          runbook: docs/runbook.md#a-node-is-avoided
          description: "The other nodes serve its requests. Check its process, CPU, disk and network."

      # What is free in the files of the database counts as well. Older releases do not report it.
      - alert: CoterieDiskNearlyFull
        expr: |
          (last_over_time(coterie_disk_free_bytes[5m]) + last_over_time(coterie_database_reusable_bytes[5m])
            or last_over_time(coterie_disk_free_bytes[5m]))
            / last_over_time(coterie_disk_size_bytes[5m]) < 0.15
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left for data"
          runbook: docs/runbook.md#a-disk-is-full
          description: "Enlarge the disk, or add a node now. On full disks, writes and ring changes fail, and a node does not start again."

      - alert: CoterieDiskFullSoon
        expr: predict_linear(coterie_disk_free_bytes[6h], 2 * 86400) < 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} will have a full disk within two days, at the pace of the last hours"
          runbook: docs/runbook.md#a-disk-is-full
          description: "Enlarge the disk, or add a node while there is space."

      - alert: CoterieDiskNotResponding
        expr: avg_over_time(coterie_storage_responding[5m]) < 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} mostly takes more than a second to answer"
          runbook: docs/runbook.md#a-disk-fails
          description: "Check the disk. Without its answers, the alerts on space, damaged rows and recovery cannot fire."

      - alert: CoterieCommitsFail
        expr: increase(coterie_commit_failures_total[5m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write to its disk"
          runbook: docs/runbook.md#a-disk-fails

      - alert: CoterieDamagedRows
        expr: last_over_time(coterie_suspect_rows[5m]) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} damaged rows that no other replica has repaired"
          runbook: docs/runbook.md#a-disk-fails
          description: "Check its disk. `coterie repair` compares the replicas now."

      - alert: CoterieScrubOverdue
        expr: coterie_scrub_age_seconds > 7 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not verified its stored data for {{ $value | humanizeDuration }}"
          runbook: docs/runbook.md#a-disk-fails
          description: "Damage may be unnoticed. `coterie repair --verify` reads all data now."

      - alert: CoterieOldHints
        expr: coterie_oldest_hint_age_seconds > 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has kept a write for another node for {{ $value | humanizeDuration }}"
          runbook: docs/runbook.md#hints-are-not-delivered
          description: "The other node is down, or does not take it: see `coterie hints`."

      - alert: CoterieRegionBehind
        expr: max by (job, namespace, other_region) (coterie_region_lag_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Region {{ $labels.other_region }} lacks writes of the last {{ $value | humanizeDuration }}"
          runbook: docs/runbook.md#a-region-is-behind-or-lost
          description: "These writes are lost if their own region is. Check the link and the nodes there: see `coterie status`."

      - alert: CoterieRecovering
        expr: last_over_time(coterie_recovering_partitions[5m]) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has been recovering for an hour"
          runbook: docs/runbook.md#a-node-is-recovering
          description: "Its {{ $value }} partitions do not count for reads. `coterie status` says for whom it waits."

      # No step, no copied partition and no deleted leftover in an hour, at any node.
      - alert: CoterieRingChangeStuck
        expr: |
          max by (job, namespace) (coterie_ring_phase{phase!="stable"}) == 1
            and max by (job, namespace) (changes(coterie_ring_epoch[10m])) == 0
            and max by (job, namespace) (changes(coterie_ring_partitions_copied[10m])) == 0
            and max by (job, namespace) (changes(coterie_ring_partitions_leftover[10m])) == 0
        for: 50m
        labels: { severity: warning }
        annotations:
          summary: "A ring change has made no progress for an hour"
          runbook: docs/runbook.md#a-ring-change-is-stuck
          description: "`coterie ring status` says for whom it waits."

      - alert: CoterieComparisonOverdue
        expr: coterie_comparison_age_seconds > 3 * coterie_comparison_interval_seconds
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not found a partition equal to its other replica for {{ $value | humanizeDuration }}"
          runbook: docs/runbook.md#replicas-are-not-compared
          description: "The other node is down, or a comparison fails: see `coterie status --json`."

      # Only on Kubernetes, where kube-state-metrics has these. Before the first success, the time since the start counts.
      - alert: CoterieBackupMissing
        expr: |
          time() - (kube_cronjob_status_last_successful_time{cronjob="coterie-backup"}
            or kube_cronjob_created{cronjob="coterie-backup"}) > 36 * 3600
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "No backup of the cluster has succeeded for {{ $value | humanizeDuration }}"
          runbook: docs/runbook.md#a-backup-is-missing
          description: "The logs of its job say why. Often the volume is full, or the administrator's certificate has expired."

      # Nodes whose certificate has expired can neither connect nor be reached.
      - alert: CoterieCertificateExpires
        expr: (coterie_certificate_expiry_timestamp_seconds > 0) - time() < 7 * 86400
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          runbook: docs/runbook.md#a-certificate-expires
          description: "Renew it with `coterie certs node ID --renew`. The node reads the new files by itself."

      - alert: CoterieAuthorityExpires
        expr: min by (job, namespace) (coterie_authority_expiry_timestamp_seconds > 0) - time() < 30 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "An authority of the cluster expires within 30 days"
          runbook: docs/runbook.md#a-certificate-expires
          description: "`coterie certs check` names it. All certificates below it end with it."

      - alert: CoterieClientCertificateExpires
        expr: (coterie_client_certificate_expiry_timestamp_seconds > 0) - time() < 7 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of a user of {{ $labels.instance }} expires within a week"
          runbook: docs/runbook.md#a-certificate-expires
          description: "The log of the node names the user."

      - alert: CoterieConnectionsRefused
        expr: rate(coterie_connections_refused_total[5m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps refusing connections"
          runbook: docs/runbook.md#connections-are-refused
          description: "Its log says whose, and why."

      - alert: CoterieDescriptorsLow
        expr: process_open_fds / process_max_fds > 0.8 and on (job, namespace, instance) coterie_ready
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has few file descriptors left"
          runbook: docs/runbook.md#a-node-runs-out-of-file-descriptors
          description: "Find the client that does not close its connections, or raise the limit of open files."

      - alert: CoterieBackupOld
        expr: time() - max by (job, namespace) (max_over_time(coterie_last_backup_timestamp_seconds[5m]) > 0) > 36 * 3600
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The last complete backup of the cluster is over 36 hours old"
          runbook: docs/runbook.md#a-backup-is-missing
          description: "The output of `coterie backup` says why."

      # The minimum, because a node that was away has missed later marks, or the end of the backup.
      - alert: CoterieBackupLags
        expr: min by (job, namespace, follower) (coterie_backup_lag_seconds) > 300
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The backup {{ $labels.follower }} is more than 5 minutes behind"
          runbook: docs/runbook.md#a-backup-lags
          description: "Read the output of `coterie backup --follow`. If it was stopped for good, run it once with `--unfollow`."

      - alert: CoterieConsumerStuck
        expr: max by (job, namespace, bucket, consumer) (coterie_consumer_stuck_seconds) > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The consumer {{ $labels.consumer }} of {{ $labels.bucket }} has been stuck at one key for 5 minutes"
          runbook: docs/runbook.md#a-consumer-is-stuck-or-behind
          description: "`coterie consumer list` names the key and the error."

      # For a consumer that runs on a schedule, raise the limit above its interval.
      - alert: CoterieConsumerLags
        expr: >-
          max by (job, namespace, bucket, consumer) (coterie_consumer_lag_seconds) > 900
          unless max by (job, namespace, bucket, consumer) (coterie_consumer_stuck_seconds) > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The consumer {{ $labels.consumer }} of {{ $labels.bucket }} is more than 15 minutes behind"
          runbook: docs/runbook.md#a-consumer-is-stuck-or-behind
          description: "`coterie consumer list` shows whether a process runs it."
