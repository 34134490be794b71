groups:
  - name: swarm
    rules:
      - alert: SwarmWithoutLeader
        expr: sum(swarm_manager_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No manager leads
          description: Writes wait until a majority of the managers is reachable. Start the managers that are missing; swarmctl cluster status shows them.
      - alert: SwarmManagersDown
        expr: absent(swarm_manager_leader)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No manager reports metrics
          description: Every manager is down, locked, or waiting for quorum after a restart, or Prometheus cannot scrape them.
      - alert: SwarmBackupOverdue
        expr: swarm_backup_interval_seconds unless (swarm_backup_age_seconds < 2 * swarm_backup_interval_seconds)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no backup from the last two intervals"
          description: swarmctl cluster status shows the error.
      - alert: SwarmManagerLost
        expr: count(swarm_node_manager == 1) < max_over_time(count(swarm_node_manager == 1)[1h:1m])
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} managers are left"
          description: When half of the managers are lost, all writes stop. Bring the missing ones back, or replace them.
      - alert: SwarmNodeDown
        expr: max(swarm_manager_nodes{state="down"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} nodes are down"
          description: Their tasks run elsewhere. swarmctl node ls shows them; swarmctl node remove forgets those that do not return.
      - alert: SwarmTasksWait
        expr: sum by (Reason) (swarm_tasks_waiting) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} tasks have no node: {{ $labels.Reason }}"
          description: swarmctl service explain says what would help.
      - alert: SwarmServiceRestarts
        expr: sum by (Service) (increase(swarm_service_restarts_total[10m])) > 5
        labels: { severity: warning }
        annotations:
          summary: "Tasks of {{ $labels.Service }} end again and again"
          description: swarmctl service ps and swarmctl service logs show why.
      - alert: SwarmWritesSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(swarm_store_commit_duration_seconds_bucket[5m]))) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Writes take longer than a second
          description: Most often the disk of a manager is slow, or the network between managers.
      - alert: SwarmDataNearLimit
        expr: max(swarm_store_size_bytes) / max(swarm_store_limit_bytes) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The swarm's data has {{ $value | humanizePercentage }} of its limit"
          description: At the limit, new objects are refused. Remove what is no longer needed, or raise it with swarmctl cluster update default --data-limit.
      - alert: SwarmRouteCertificateExpires
        expr: max by (Host) (swarm_route_certificate_expiry_seconds) - time() < 7 * 86400
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "The certificate for {{ $labels.Host }} is missing or expires within a week"
          description: swarmctl route ls shows the last error.
      - alert: SwarmIngressProxyDown
        expr: swarm_ingress_up == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The ingress proxy on {{ $labels.instance }} does not serve"
          description: swarmctl ingress inspect shows why.
