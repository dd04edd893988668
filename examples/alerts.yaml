# Prometheus alerting rules for the metrics of `quorate status -o prometheus`; see docs/operations/monitoring.md.
groups:
    - name: quorate
      rules:
          - alert: QuorateStatusMissing
            expr: absent(quorate_status_timestamp_seconds)
            for: 15m
            labels: { severity: warning }
            annotations:
                summary: Prometheus has no metrics from quorate status.
          - alert: QuorateStatusStale
            expr: time() - quorate_status_timestamp_seconds > 900
            labels: { severity: warning }
            annotations:
                summary: quorate status has not reported on {{ $labels.cluster }} for 15 minutes.
          - alert: QuorateEtcdQuorumLost
            expr: 2 * sum by (cluster) (quorate_etcd_member_healthy) <= count by (cluster) (quorate_etcd_member_healthy)
            for: 2m
            labels: { severity: critical }
            annotations:
                summary: Most etcd members of {{ $labels.cluster }} are unhealthy or unreachable. Run quorate status.
          - alert: QuorateApiDown
            expr: quorate_api_ready{via="endpoint"} == 0
            for: 2m
            labels: { severity: critical }
            annotations:
                summary: The API endpoint of {{ $labels.cluster }} is not ready. Run quorate status.
          - alert: QuorateDnsDown
            expr: quorate_findings{check="cluster-dns", level="problem"} > 0
            for: 2m
            labels: { severity: critical }
            annotations:
                summary: The DNS Service of {{ $labels.cluster }} resolves no name. Run quorate doctor.
          # During a rolling reboot, a different host is down every few minutes.
          - alert: QuorateHostUnreachable
            expr: quorate_host_reachable == 0
            for: 20m
            labels: { severity: warning }
            annotations:
                summary: "{{ $labels.host }} of {{ $labels.cluster }} is unreachable over SSH."
          - alert: QuorateProblem
            expr: quorate_findings{level="problem"} > 0
            for: 1h
            labels: { severity: warning }
            annotations:
                summary: The check {{ $labels.check }} has failed on {{ $labels.cluster }} for an hour. Run quorate status.
          - alert: QuorateCertificateExpiring
            expr: quorate_certificate_expiry_timestamp_seconds - time() < 14 * 86400
            labels: { severity: warning }
            annotations:
                summary: A certificate of {{ $labels.host }} in {{ $labels.cluster }} expires within 14 days. Run quorate certs list.
          # Eight days allow for a weekly window. A gap in the metric does not restart the count.
          - alert: QuorateRebootOverdue
            expr: last_over_time(quorate_host_reboot_required[6h]) == 1
            for: 8d
            labels: { severity: warning }
            annotations:
                summary: "{{ $labels.host }} of {{ $labels.cluster }} has required a reboot for 8 days."
          - alert: QuorateHostDrained
            expr: time() - quorate_host_drained_timestamp_seconds > 86400
            labels: { severity: warning }
            annotations:
                summary: "{{ $labels.host }} of {{ $labels.cluster }} has been drained for a day. After its repair, run quorate undrain {{ $labels.host }}."
          # A repair that succeeds takes less time.
          - alert: QuorateHostFenced
            expr: quorate_host_fenced == 1 and time() - quorate_host_drained_timestamp_seconds > 1800
            labels: { severity: warning }
            annotations:
                summary: "{{ $labels.host }} of {{ $labels.cluster }} has died, and is not back after 30 minutes. Fix it and run quorate undrain {{ $labels.host }}, or replace it."
          - alert: QuorateScheduleBlocked
            expr: quorate_unattended_fault == 1 or on (cluster) time() - quorate_schedule_blocked_timestamp_seconds > 86400
            labels: { severity: warning }
            annotations:
                summary: Unattended runs on {{ $labels.cluster }} are blocked. Run quorate status.
          # For an hourly timer. An invocation also reports outside its window, and during a pause.
          - alert: QuorateTimerStopped
            expr: time() - quorate_schedule_seen_timestamp_seconds > 6 * 3600
            labels: { severity: warning }
            annotations:
                summary: The timer for {{ $labels.schedule }} on {{ $labels.cluster }} has not reported for 6 hours.
