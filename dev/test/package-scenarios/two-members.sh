# shellcheck shell=bash disable=SC2034,SC2154 # sourced by dev/test/package-hosts, which shares the variables
# The two-member sample with its voter, and what the units promise.

boot_installed
say "Starting a member and the voter before their addresses exist"
on "$proxy" install -o root -g postgres -m 640 /opt/tamada/examples/two-members-voter.yml /etc/tamada/voter.yml
on "$proxy" sed -i "s/'#FIXME'/test-password/" /etc/tamada/voter.yml
voters=(1 2 "$proxy")
configure 1 two-members
configure 2 two-members
on 2 sed -i '/^bootstrap:/,/^$/d' /etc/tamada/node.yml
has_restarted() { [ "$(on "$1" systemctl show --value -p NRestarts "$2")" -gt 0 ]; }
for late in 1:tamada "$proxy:tamada-raft-voter"; do
    host=${late%:*} unit=${late#*:}
    ip -n "node$host" address delete "10.0.0.$host/24" dev eth0
    on "$host" systemctl --quiet --no-block enable --now "$unit"
    eventually has_restarted "$host" "$unit"
    ip -n "node$host" address add "10.0.0.$host/24" dev eth0
done
on 2 systemctl --quiet enable --now tamada
eventually has_standbys 1
is_voter() { on 2 tamadactl store-servers | grep -F "$1"; }
eventually is_voter 10.0.0.2:2222
# Only a synchronous standby can be promoted.
is_synchronous() { on 2 tamadactl list | grep '^| node2 .*| Sync Standby '; }
eventually is_synchronous
eventually doctor 2

# shellcheck disable=SC2016 # expanded on that host
on 1 sh -c 'grep -E "^Max core file size +0 " "/proc/$(head -n 1 /var/lib/postgresql/tamada/postmaster.pid)/limits"' >/dev/null ||
    fail "PostgreSQL may write core files"

say "Restarting the voter, and powering off the primary's host"
on "$proxy" systemctl restart tamada-raft-voter
eventually doctor 2
cut_power 1
eventually prints 2 primary
