# The first of three members with the embedded Raft DCS; no external DCS is needed. The other two use this
# file with their own `name`, addresses and `partner_addrs`. The cluster tolerates the loss of any one member.
#   tamada --generate-members        writes all three files; see tamada --help
#   tamada --validate-config FILE    checks the configuration
#   tamada doctor FILE               also checks the host, the DCS and the logins
scope: demo
name: node1

restapi:
  listen: 0.0.0.0:8008
  connect_address: 10.0.0.1:8008
  authentication: {username: operator, password: '#FIXME'}

raft:
  self_addr: 10.0.0.1:2222
  partner_addrs: ['10.0.0.2:2222', '10.0.0.3:2222']
  data_dir: /var/lib/tamada/store
  password: '#FIXME'

# Used only when the cluster is bootstrapped. Afterwards, change these settings with `tamadactl edit-config`.
bootstrap:
  dcs:
    profile: fast                  # fail over after 5 s; `default` (30 s) suits distant or overloaded hosts
    synchronous_mode: quorum       # a commit waits for either standby, so a failover loses none
    synchronous_mode_strict: true  # never commit on one host alone; writes begin when the first standby streams
    primary_start_timeout: 0       # after a crash of PostgreSQL, fail over at once if both standbys are there
    failsafe_mode: quorum          # without the DCS, the primary keeps running while it reaches a standby
    postgresql:
      use_pg_rewind: true
      parameters: {max_connections: 100, shared_buffers: 1GB}
      pg_hba:
        - local all all peer
        - host all all 127.0.0.1/32 scram-sha-256      # the agent itself
        - host replication replicator 10.0.0.0/24 scram-sha-256
        - host all all 10.0.0.0/24 scram-sha-256
  initdb: [data-checksums, {encoding: UTF8}]

postgresql:
  listen: 0.0.0.0:5432
  connect_address: 10.0.0.1:5432
  data_dir: /var/lib/postgresql/tamada
  # bin_dir: /usr/lib/postgresql/17/bin   # needed if several versions are installed
  authentication:
    superuser: {username: postgres, password: '#FIXME'}
    replication: {username: replicator, password: '#FIXME'}
    rewind: {username: rewinder, password: '#FIXME'}
