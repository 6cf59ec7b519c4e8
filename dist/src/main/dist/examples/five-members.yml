# One of five members: three in one data center and two in another. The three run the embedded DCS, which
# tolerates the loss of any one of them. The other two are replicas that can become the leader but do not
# vote: their files omit `self_addr` and `data_dir` from `raft`.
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

bootstrap:
  dcs:
    synchronous_mode: quorum
    synchronous_node_count: 1
    postgresql:
      use_pg_rewind: true
      pg_hba:
        - local all all peer
        - host all all 127.0.0.1/32 scram-sha-256      # the agent itself
        - host replication replicator 10.0.0.0/16 scram-sha-256
        - host all all 10.0.0.0/16 scram-sha-256
  initdb: [data-checksums, {encoding: UTF8}]

postgresql:
  listen: 0.0.0.0:5432
  connect_address: 10.0.0.1:5432
  data_dir: /var/lib/postgresql/tamada
  authentication:
    superuser: {username: postgres, password: '#FIXME'}
    replication: {username: replicator, password: '#FIXME'}
    rewind: {username: rewinder, password: '#FIXME'}

tags:
  failover_priority: 2      # the other data center uses 1; with equal WAL positions, the higher priority wins
