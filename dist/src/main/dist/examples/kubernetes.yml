# A member in a pod that uses the Kubernetes API as its DCS. See kubernetes/ for complete manifests, which use
# environment variables for the per-pod settings.
# See three-members.yml for the other settings.
scope: demo
name: demo-0                  # the pod name

restapi:
  listen: 0.0.0.0:8008
  connect_address: 10.0.0.1:8008
  authentication: {username: operator, password: '#FIXME'}

kubernetes:
  namespace: databases
  labels: {application: tamada}
  use_endpoints: true         # the leader's Service needs no selector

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
  pgpass: /var/lib/tamada/pgpass
  authentication:
    superuser: {username: postgres, password: '#FIXME'}
    replication: {username: replicator, password: '#FIXME'}
    rewind: {username: rewinder, password: '#FIXME'}
