# SPDX-License-Identifier: GPL-3.0-or-later
# Patroni on server a (192.0.2.1). On b, change `name`, `listen` and `connect_address`. Only postgres may read this file.
scope: evote
name: a

restapi:
  listen: 192.0.2.1:8008
  connect_address: 192.0.2.1:8008
  cafile: /etc/evote/tls/ca.pem
  certfile: /etc/evote/tls/host.pem
  keyfile: /etc/evote/tls/host.key
  verify_client: required
ctl:
  cacert: /etc/evote/tls/ca.pem
  certfile: /etc/evote/tls/host.pem
  keyfile: /etc/evote/tls/host.key
etcd3:
  hosts: 192.0.2.1:2379,192.0.2.2:2379,192.0.2.3:2379
  protocol: https
  cacert: /etc/evote/tls/ca.pem
  cert: /etc/evote/tls/host.pem
  key: /etc/evote/tls/host.key
watchdog:
  mode: automatic # with /dev/watchdog, a primary whose Patroni hangs is reset

bootstrap:
  initdb: [data-checksums, encoding: UTF8]
  dcs: # read once; later, use `patronictl edit-config`
    # A dead primary is replaced after `ttl` seconds. Patroni requires ttl >= 20 and loop_wait + 2 * retry_timeout <= ttl.
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    primary_start_timeout: 15 # for a crashed PostgreSQL to recover; the default is five minutes
    synchronous_mode: true # only a node that has every confirmed commit is promoted
    synchronous_mode_strict: false # a lone surviving node continues
    postgresql:
      use_pg_rewind: true
      use_slots: false # a slot would keep the order of all votes while a node is away
      parameters:
        max_connections: 200
        wal_keep_size: 128MB # a node that misses more needs `patronictl reinit`
        max_wal_size: 64MB # half of that, since a former primary rejoins from its last checkpoint

postgresql:
  listen: 192.0.2.1:5432
  connect_address: 192.0.2.1:5432
  bin_dir: /usr/lib/postgresql/15/bin
  data_dir: /var/lib/postgresql/evote
  pgpass: /var/lib/postgresql/evote.pgpass
  authentication:
    superuser:
      username: postgres
      password: PASSWORD_OF_postgres
      sslmode: verify-full
      sslrootcert: /etc/evote/tls/ca.pem
    replication:
      username: replicator
      password: PASSWORD_OF_replicator
      sslmode: verify-full
      sslrootcert: /etc/evote/tls/ca.pem
  basebackup:
    checkpoint: fast
  pg_hba:
    - local all postgres peer
    - hostssl all all 192.0.2.0/24 scram-sha-256
    - hostssl replication replicator 192.0.2.0/24 scram-sha-256
  parameters:
    unix_socket_directories: /var/run/postgresql
    ssl: "on"
    ssl_cert_file: /etc/evote/tls/host.pem
    ssl_key_file: /etc/evote/tls/host.key
    wal_sender_timeout: 10s # commits wait this long for a silent standby; the default is a minute
    wal_receiver_timeout: 10s
    wal_retrieve_retry_interval: 500ms
    # These keep ballots durable and unlinkable.
    synchronous_commit: "on"
    wal_recycle: "off"
    log_statement: none
    log_min_duration_statement: -1
    log_min_duration_sample: -1
    log_transaction_sample_rate: 0
    log_duration: "off"
    log_error_verbosity: terse
    log_min_error_statement: panic
    log_parameter_max_length: 0
    log_parameter_max_length_on_error: 0
