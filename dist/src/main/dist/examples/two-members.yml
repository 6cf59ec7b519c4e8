# One of two members with the embedded Raft DCS. Two voters have no majority after one fails, so a third voter
# runs on any small host without PostgreSQL: see two-members-voter.yml.
#
# A commit waits for the standby, so a failover loses none. While the standby is down, the primary commits
# alone and cannot be replaced. Strict mode would block commits instead. Only three members avoid both.
#
# See three-members.yml for the other settings.
scope: demo
name: node1

restapi:
  listen: 0.0.0.0:8008
  connect_address: 10.0.0.1:8008
  authentication: {username: operator, password: '#FIXME'}

raft:
  self_addr: 10.0.0.1:2222
  partner_addrs: ['10.0.0.2:2222', '10.0.0.9:2222']
  data_dir: /var/lib/tamada/store
  password: '#FIXME'

bootstrap:
  dcs:
    synchronous_mode: true
    postgresql:
      use_pg_rewind: true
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
  authentication:
    superuser: {username: postgres, password: '#FIXME'}
    replication: {username: replicator, password: '#FIXME'}
    rewind: {username: rewinder, password: '#FIXME'}
