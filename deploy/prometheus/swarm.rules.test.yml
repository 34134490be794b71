# promtool test rules swarm.rules.test.yml
rule_files: [swarm.rules.yml]
tests:
  - name: all managers go down
    interval: 1m
    input_series:
      - { series: 'swarm_manager_leader{instance="m1"}', values: 1x5 stale }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 5m, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="SwarmManagersDown"}', value: 1 }
  - name: backups are fresh, old or missing
    interval: 1m
    input_series:
      - { series: 'swarm_backup_interval_seconds{instance="fresh"}', values: 3600x10 }
      - { series: 'swarm_backup_age_seconds{instance="fresh"}', values: 3000+60x10 }
      - { series: 'swarm_backup_interval_seconds{instance="old"}', values: 3600x10 }
      - { series: 'swarm_backup_age_seconds{instance="old"}', values: 7200+60x10 }
      - { series: 'swarm_backup_interval_seconds{instance="missing"}', values: 3600x10 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="SwarmBackupOverdue", alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - { labels: '{instance="old"}', value: 1 }
          - { labels: '{instance="missing"}', value: 1 }
  - name: certificates are fresh, expiring or missing
    interval: 1m
    input_series:
      - { series: 'swarm_route_certificate_expiry_seconds{Host="fresh"}', values: 864000x20 }
      - { series: 'swarm_route_certificate_expiry_seconds{Host="expiring"}', values: 86400x20 }
      - { series: 'swarm_route_certificate_expiry_seconds{Host="missing"}', values: 0x20 }
    promql_expr_test:
      - expr: count by (Host) (ALERTS{alertname="SwarmRouteCertificateExpires", alertstate="firing"})
        eval_time: 19m
        exp_samples:
          - { labels: '{Host="expiring"}', value: 1 }
          - { labels: '{Host="missing"}', value: 1 }
