# start-patroni adds the member's name and addresses, and compose.yaml the passwords.
scope: db

etcd3:
  hosts: [etcd1:2379, etcd2:2379, etcd3:2379]

restapi:
  listen: 0.0.0.0:8008

# Read at the first start. Change these later with "patronictl edit-config".
bootstrap:
  initdb: [data-checksums]
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      parameters:
        wal_keep_size: 512MB
        max_slot_wal_keep_size: 2GB

postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data/postgres
  pgpass: /tmp/pgpass
  authentication:
    superuser: {username: postgres}
    replication: {username: replicator}
  parameters:
    unix_socket_directories: ""
  pg_hba:
    - host all all all scram-sha-256
    - host replication replicator all scram-sha-256
