# shellcheck shell=bash disable=SC2154 # sourced by dev/test/package-hosts, which sets the variables
# Each member uses only the etcd server on its own host, and keeps its data below /usr.

boot_installed
say "Forming a cluster beside etcd"
for host in "${members[@]}"; do
    on "$host" sh -c 'apt-get install etcd-server && systemctl stop etcd && rm -rf /var/lib/etcd/default' >/dev/null
    on "$host" tee /etc/default/etcd >/dev/null <<END
ETCD_NAME=node$host
ETCD_LISTEN_PEER_URLS=http://10.0.0.$host:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://10.0.0.$host:2380
ETCD_INITIAL_CLUSTER=node1=http://10.0.0.1:2380,node2=http://10.0.0.2:2380,node3=http://10.0.0.3:2380
END
    on "$host" systemctl --no-block start etcd
    on "$host" install -d -o postgres -g postgres -m 700 /usr/local/pgsql
    configure "$host" etcd3
    # The lease outlasts every wait of this test, so only a handover can replace the primary.
    on "$host" sed -i -e 's/^  hosts: .*/  hosts: [127.0.0.1:2379]/' -e 's|data_dir: .*|data_dir: /usr/local/pgsql/data|' \
        -e 's/^  dcs:$/&\n    ttl: 900/' /etc/tamada/node.yml
done
for host in "${members[@]}"; do
    on "$host" systemctl --quiet enable --now tamada
done
eventually has_standbys 2
# Only a quorum standby is sure to have every commit.
has_quorum() { [ "$(on 1 tamadactl list | grep -c '| Quorum Standby ')" = 2 ]; }
eventually has_quorum

say "Shutting down the primary's host"
leader=$(primary)
is_replaced() { primary | grep -v "$leader"; }
on "$leader" systemctl --no-block start poweroff.target
eventually is_replaced
eventually has_standbys 1
