# shellcheck shell=bash disable=SC2154 # sourced by dev/package-hosts, which sets the variables
# Follows docs/getting-started.md, docs/haproxy.md and the uninstall steps.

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
on 1 tamadactl -c /etc/tamada/node.yml list
on 1 grep -q '/opt/tamada/lib/tamada-.*\.aot' "/proc/$(on 1 systemctl show --value -p MainPID tamada)/maps" ||
    fail "the agent does not use the class cache of the package"
sql "$any_primary" 'CREATE TABLE written ()'

say "Adding HAProxy, PgBouncer and keepalived"
on "$proxy" sh -c 'dpkg --install /srv/proxy/*.deb' >/dev/null
awk '/^```/ { code = !code; next } code' "$root/opt/tamada/docs/haproxy.md" | on "$proxy" tee /etc/haproxy/haproxy.cfg >/dev/null
on "$proxy" cp /opt/tamada/integrations/pgbouncer/pgbouncer.ini /etc/pgbouncer/
echo '"postgres" "test-password"' | on "$proxy" tee /etc/pgbouncer/userlist.txt >/dev/null
on "$proxy" systemctl restart haproxy pgbouncer
for host in "${members[@]}"; do
    on "$host" sh -c 'dpkg --install /srv/keepalived/*.deb' >/dev/null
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

say "Powering off the primary's host"
lost=$(primary)
ip link set "node$lost" down
kill -KILL "$(first_process "$lost")"
eventually has_standbys 1
clients_are_routed

say "Uninstalling from a paused cluster"
leader=$(primary)
standby=$(printf '%s\n' "${members[@]}" | grep -vx -e "$leader" -e "$lost")
on "$leader" tamadactl -c /etc/tamada/node.yml pause demo --wait
for host in "$standby" "$leader"; do
    on "$host" systemctl --quiet disable --now tamada
    on "$host" apt-get -qq remove tamada >/dev/null
    on "$host" test ! -e /opt/tamada -a -e /etc/tamada/node.yml || fail "node$host has kept the programs, or lost its configuration"
    # Nothing remains that could fence the server later.
    eventually on "$host" sh -c '! ls -l /proc/[0-9]*/exe 2>/dev/null | grep tamada'
done
prints "$leader" sql "$any_primary" "INSERT INTO written DEFAULT VALUES RETURNING $host_number" || fail "PostgreSQL has stopped serving"
