# shellcheck shell=bash disable=SC2034,SC2154 # sourced by dev/test/package-hosts, which shares the variables
# The first year of a server that pg_createcluster made, after docs/migration.md has turned it into a cluster.
. dev/test/package-scenarios/lib/year.sh

prepare_host() {
    install_packages "$1"
    block migration '5. Add members' | sed "s/17/$version/" | run "$1"
    run "$1" <<END
install -d -o postgres -g postgres /etc/postgresql/$version{,/main,/main/conf.d}
echo "listen_addresses = '*'" >/etc/postgresql/$version/main/conf.d/network.conf
END
}

take_over() {
    local host started
    started=$(sql "$any_primary" 'SELECT pg_postmaster_start_time()')
    block getting-started '1. Install' 2 | grep -v systemctl | run 1
    block migration '1. Disable the old service' | run 1
    sql "$any_primary" "$(block migration '2. Create the roles' | sed "s/#FIXME/$password/")"
    block migration '3. Generate the configuration' | sed "1i export PGPASSWORD=$password" | run 1
    block migration '3. Generate the configuration' 2 | sed "s/#FIXME/$password/" | merge 1
    block migration '4. Start the agent' | run 1
    for host in 2 3; do
        create "$host" "$clean"
        prepare_host "$host"
        join "$host"
    done
    eventually has_standbys 2
    prints "$started" sql "$any_primary" 'SELECT pg_postmaster_start_time()' >/dev/null || fail "the server was restarted"
    block migration '5. Add members' 2 | run 1
}

say "Setting up a server without Tamada"
create 1 "$clean"
run 1 <<END
apt update
apt install postgresql
echo "listen_addresses = '*'" >/etc/postgresql/$version/main/conf.d/network.conf
echo 'host all,replication all 10.0.0.0/24 scram-sha-256' >>/etc/postgresql/$version/main/pg_hba.conf
systemctl restart postgresql@$version-main
runuser -u postgres -- psql -c "ALTER USER postgres PASSWORD '$password'"
END
use_members 1
start_writer
step take_over
for host in "${members[@]}"; do
    run "$host" nobody <<<"pg_lsclusters | grep '5432 .* /var/lib/postgresql/$version/main'; PGPASSWORD=$password psql -h localhost -U postgres -c 'SELECT 1'"
done
live_through_the_year
