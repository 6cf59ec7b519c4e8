# shellcheck shell=bash disable=SC2154 # sourced by dev/test/package-hosts, which sets the variables
# The three-member sample behind HAProxy, PgBouncer and keepalived.
. dev/test/package-scenarios/lib/manual.sh

# Writes through PgBouncer and HAProxy, and through the virtual address, reach the primary. HAProxy's other port leads to a standby.
clients_are_routed() {
    local leader route rows
    leader=$(primary)
    for route in 'host=10.0.0.9 port=6432' host=10.0.0.100; do
        eventually prints "$leader" sql "$route" "INSERT INTO written DEFAULT VALUES RETURNING $host_number"
    done
    rows=$(sql "$any_primary" 'SELECT count(*) FROM written')
    eventually prints "$rows" sql 'host=10.0.0.9 port=5001' 'SELECT count(*) FROM written WHERE pg_is_in_recovery()'
}

# The guide's application has printed an order that the present primary took.
application_writes() { grep -q "|10.0.0.$(primary)\$" "$work/host$proxy/orders"; }

boot_installed
say "Forming a cluster"
for host in "${members[@]}"; do
    configure "$host"
    on "$host" runuser -u postgres -- tamada --validate-config /etc/tamada/node.yml || fail "the sample configuration is invalid"
    doctor "$host" || fail "doctor reports problems for the sample configuration"
done
for host in "${members[@]}"; do
    on "$host" systemctl --quiet enable --now tamada
done
eventually has_standbys 2
on 1 env TAMADA_JAVA_OPTS=-Xlog:class+load:file=/classes tamadactl -c /etc/tamada/node.yml show-config
on 1 grep -q 'CtlMain source: shared' /classes || fail "tamadactl does not use the class cache of the package"
on 1 tamadactl -c /etc/tamada/node.yml list
on 1 grep -q '/opt/tamada/lib/tamada-.*\.aot' "/proc/$(on 1 systemctl show --value -p MainPID tamada)/maps" ||
    fail "the agent does not use the class cache of the package"
sql "$any_primary" 'CREATE TABLE written ()'

say "Adding HAProxy, PgBouncer and keepalived"
on "$proxy" apt-get install haproxy pgbouncer >/dev/null
block clients HAProxy | on "$proxy" tee /etc/haproxy/haproxy.cfg >/dev/null
on "$proxy" cp /opt/tamada/integrations/pgbouncer/pgbouncer.ini /etc/pgbouncer/
echo '"postgres" "test-password"' | on "$proxy" tee /etc/pgbouncer/userlist.txt >/dev/null
on "$proxy" systemctl restart haproxy pgbouncer
for host in "${members[@]}"; do
    on "$host" apt-get install keepalived curl >/dev/null
    on "$host" cp /opt/tamada/integrations/keepalived/keepalived.conf /etc/keepalived/
    on "$host" systemctl restart keepalived
done
clients_are_routed

say "Switching over"
former=$(primary)
on 1 tamadactl -c /etc/tamada/node.yml switchover demo --force
eventually has_standbys 2
[ "$(primary)" != "$former" ] || fail "node$former is still the primary"
clients_are_routed
for host in "${members[@]}"; do
    doctor "$host" || fail "the running cluster has problems"
done

say "Reloading and restarting a standby, with a class cache of its own"
echo TAMADA_START_CACHE=/var/lib/tamada | on "$former" tee /etc/tamada/environment >/dev/null
for order in reload restart stop start; do
    on "$former" systemctl "$order" tamada
done
on "$former" sh -c 'ls /var/lib/tamada/tamada-*.aot' >/dev/null || fail "the agent wrote no class cache to TAMADA_START_CACHE"
eventually has_standbys 2

say "Connecting the guide's application"
block getting-started '6. Create a user and a database' | on "$proxy" psql -Xq -v ON_ERROR_STOP=1 "$any_primary dbname=postgres user=postgres"
block getting-started '7. Connect the application' >"$work/host$proxy/application"
on "$proxy" systemd-run --quiet sh -c 'bash /application >/orders'
eventually application_writes

say "Powering off the primary's host"
lost=$(primary)
cut_power "$lost"
eventually has_standbys 1
clients_are_routed
eventually application_writes
block on-call '1. Check that a standby has taken over' | run "$(primary)"
