# A member that uses etcd through the v2 API. etcd 3.6 removed that API, so prefer etcd3.
# See three-members.yml for the other settings.
scope: demo
name: node1

restapi:
  listen: 0.0.0.0:8008
  connect_address: 10.0.0.1:8008
  authentication: {username: operator, password: '#FIXME'}

etcd:
  hosts: ['10.0.0.11:2379', '10.0.0.12:2379', '10.0.0.13:2379']
  username: tamada            # with etcd's authentication enabled, and a role for /service/demo/ only
  password: '#FIXME'
  # protocol: https
  # cacert: /etc/tamada/etcd-ca.crt
  # cert: /etc/tamada/etcd-client.crt
  # key: /etc/tamada/etcd-client.key

bootstrap:
  dcs:
    synchronous_mode: quorum  # a commit waits for any one standby, so a failover loses none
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
