# A member that uses Consul as its DCS, through the Consul agent on the same host.
# See three-members.yml for the other settings.
scope: demo
name: node1

restapi:
  listen: 0.0.0.0:8008
  connect_address: 10.0.0.1:8008
  authentication: {username: operator, password: '#FIXME'}

consul:
  host: 127.0.0.1:8500
  token: '#FIXME'             # with Consul's ACLs enabled, and their default policy set to deny
  register_service: true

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
