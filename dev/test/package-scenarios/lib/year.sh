# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # sourced by scenarios of dev/test/package-hosts, which shares the variables
# What an administrator does to a cluster in its first year, with the commands and settings of the manual.
. dev/test/package-scenarios/lib/manual.sh
. dev/test/package-scenarios/lib/writer.sh

version=$(ls "$root/usr/lib/postgresql")
create "$proxy" "$root"
run "$proxy" <<<'systemctl stop postgresql; apt install curl'

install_packages() { block getting-started '1. Install' 2 | run "$1"; }

has_tls() { [ "$(setting .restapi.certfile)" != null ]; }

# start_member HOST SOURCE: with the file that was generated on SOURCE.
start_member() {
    [ "$1" = "$2" ] || cp -a "$work/host$2/members" "$work/host$1/"
    block getting-started '2. Configure' 2 | sed "s/node1/node$1/" | if [ -e "$work/host$1/members/node$1.crt" ]; then cat; else grep node.yml; fi | run "$1"
    block getting-started '2. Configure' 3 | sed 's/ *#.*/ || [ $? = 3 ]/' | run "$1"
    block getting-started '3. Start' | run "$1"
}

# join HOST
join() {
    ! has_tls || cp "$work"/ca.{crt,key} "$work/host${members[0]}/members/"
    block operations 'Add a member' | sed "s/node4=10.0.0.4/node$1=10.0.0.$1/" | run "${members[0]}"
    start_member "$1" "${members[0]}"
    use_members "${members[@]}" "$1"
    list_partners
}

# Without a reload, so that the next one finds this change too.
list_partners() {
    local host
    for host in "${members[@]}"; do
        merge "$host" <<<"raft: {partner_addrs: [$(printf "'10.0.0.%s:2222'\n" "${members[@]}" | grep -v "\.$host:" | paste -sd,)]}"
    done
}

switch_over() { block getting-started '5. Test a switchover' | run "${members[0]}"; }

measure_switchover() {
    step switch_over
    switchover_gap=$gap
}

# each COMMAND: for every member, the leader last.
each() {
    local host
    for host in $(in_order); do
        "$1" "$host"
        eventually is_healthy
    done
}

# refuses_reload HOST TEXT: with this line added to the member's file.
refuses_reload() {
    local file=$work/host$1/etc/tamada/node.yml before
    before=$(<"$file")
    echo "$2" >>"$file"
    ! on "$1" systemctl reload tamada 2>/dev/null || fail "the reload succeeded with $2"
    echo "$before" >"$file"
    on "$1" systemctl reload tamada
}

make_mistakes() {
    refuses_reload 1 'tags: [unclosed'
    refuses_reload "$(primary)" "$(block failover 'Set up the watchdog' 2)"
    on 1 journalctl -u tamada -p warning >"$work/warnings"
    grep -q 'was not reloaded' "$work/warnings" || fail "the journal does not file errors as such"
    ! grep 'no action' "$work/warnings" || fail "the journal files routine lines as warnings"
    run 1 <<<'! grep -q MALLOC_ARENA_MAX "/proc/$(pgrep -ox postgres)/environ"'
}

load_softdog() {
    cp dev/test/package-scenarios/lib/modprobe "$work/host$1/usr/local/sbin/"
    block failover 'Set up the watchdog' | run "$1"
}

add_watchdog() {
    each load_softdog
    { block failover 'Set up the watchdog' 2 && echo '  driver: testing'; } | round
    eventually on "$(primary)" sh -c 'journalctl -u tamada | grep "Armed watchdog"'
}

install_callback() {
    block clients 'Virtual IP address' >"$work/host$1/etc/tamada/callback.sh"
    block clients 'Virtual IP address' 2 | run "$1"
    block security 'sudo and PAM' | run "$1"
}

address_follows() { eventually prints "$(primary)" sql host=10.0.0.100 "SELECT $host_number"; }

add_virtual_address() {
    block clients Callbacks | round
    each install_callback
    address_follows
}

new_authority() {
    openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj "/CN=authority $1" -keyout "$work/ca.key" -out "$work/ca.crt" 2>/dev/null
}

# certify HOST [DIRECTORY]
certify() {
    local directory=$work/host$1/etc/tamada/${2:-}
    mkdir -p "$directory"
    openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj "/CN=node$1" -CA "$work/ca.crt" -CAkey "$work/ca.key" -keyout "$directory/node.key" \
        -addext "subjectAltName=IP:10.0.0.$1" -addext basicConstraints=CA:false -out "$directory/node.crt" 2>/dev/null
    cp "$work/ca.crt" "$directory"
    run "$1" <<<"cd /etc/tamada/${2:-}; chown root:postgres *.crt *.key; chmod 640 *.crt *.key"
}

names_unfinished() { run 1 <<<"tamadactl doctor | grep $1"; }

turn_on_tls() {
    new_authority 1
    each certify
    block security 'Turn on TLS' 1 | round
    names_unfinished raft.tls_optional
    run "$proxy" <<<'curl -f http://10.0.0.1:8008/health'
    block security 'Turn on TLS' 2 | round
    run "$proxy" <<<'! curl -f http://10.0.0.1:8008/health'
    eventually prints 2 sql "$any_primary" 'SELECT count(*) FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE ssl'
    # `--generate-config` has put the server's rules into the member's file, where they override the dynamic configuration.
    block security 'Turn on TLS' 3 | round
    eventually clear_text_fails
}

clear_text_fails() { ! sql "$any_primary sslmode=disable" 'SELECT 1' 2>/dev/null; }

refuses_clear_text() { clear_text_fails || fail "a login in clear text works"; }

install_pgbackrest() {
    run "$1" <<<'apt install pgbackrest'
    block backups 'Archive with pgBackRest' | sed "s|/var/lib/postgresql/tamada|$(setting .postgresql.data_dir)|" >"$work/host$1/etc/pgbackrest.conf"
}

back_up() { block backups 'Scheduled backups' | run "$1" postgres; }

add_backups() {
    each install_pgbackrest
    block backups 'Archive with pgBackRest' 2 | run "$(primary)" postgres
    block backups 'Archive with pgBackRest' 3 >"$work/host1/archive.yml"
    run 1 <<<'tamadactl edit-config --force --apply /archive.yml'
    eventually on 1 sh -c '[ "$(tamadactl list | grep -c "^|.*archive_mode")" = 3 ]'
    run 1 <<<'tamadactl restart demo --rolling --force'
    block backups 'Archive with pgBackRest' 4 | run "$(primary)" postgres
    each back_up
    run 1 postgres <<<'[ "$(pgbackrest info | grep -c "full backup:")" = 1 ]'
}

rotate_secrets() {
    local host number raft rest
    for host in "${members[@]}"; do
        block security "Rotate PostgreSQL's passwords" | merge "$host"
    done
    sql "$any_primary" "$(block security "Rotate PostgreSQL's passwords" 2)"
    password=$(setting .postgresql.authentication.superuser.password)
    block security "Rotate PostgreSQL's passwords" 3 | grep reload | run 1

    raft=$(setting .raft.password) rest=$(setting .restapi.authentication.password)
    for number in 1 2 3; do
        [ $number != 3 ] || names_unfinished raft.alternate_password
        block security 'Rotate the REST and Raft passwords' $number | sed "s/old-raft-secret/$raft/; s/old-rest-secret/$rest/" | round
        run 1 <<<'tamadactl reload demo --force'
    done
    run 1 <<<"! PATRONI_RAFT_PASSWORD=$raft tamadactl show-config"
    run 1 <<<"! PATRONI_CTL_USERNAME=operator PATRONI_CTL_PASSWORD=$rest tamadactl reload demo --force"

    new_authority 2
    for host in "${members[@]}"; do
        certify "$host" next
    done
    block security 'Renew certificates' | by_line
    eventually on 1 tamadactl doctor demo
}

# Runs each line on standard input once, or on every member if its comment says so.
by_line() {
    local lines line host hosts
    mapfile -t lines
    for line in "${lines[@]}"; do
        hosts=${members[0]}
        [[ $line != *'on each host'* ]] || hosts=$(in_order)
        for host in $hosts; do
            run "$host" <<<"$line"
        done
    done
}

add_host() {
    local preparation
    create 4 "$clean"
    for preparation in prepare_host load_softdog install_callback install_pgbackrest; do
        "$preparation" 4
    done
    join 4
}

retire_host() {
    block operations 'Remove a member' | head -n 1 | run 3
    use_members 1 2 4
    block operations 'Remove a member' | tail -n 1 | sed 's/node2/node3/' | run 1
    list_partners
    cut_power 3
}

patch_host() {
    block operations 'Patch the hosts' | sed "s/node1/node$1/; s/systemctl reboot/systemctl --no-block reboot/" | run "$1"
    wait "${supervisors[$1]}" || true
    # The others must manage without it, and a real host would not boot on their CPUs.
    writes_go_on
    boot "$1"
    block operations 'Patch the hosts' 2 | sed "s/node1/node$1/" | run "$1"
    eventually is_healthy
    address_follows
}

stop_and_start() {
    local host hosts
    hosts=$(in_order)
    block operations 'Stop and start the whole cluster' | by_line
    for host in $hosts; do
        run "$host" <<<'! pgrep -x postgres'
        on "$host" systemctl --no-block poweroff
        wait "${supervisors[$host]}" || true
    done
    for host in $hosts; do
        boot "$host"
    done
}

upgrade_package() {
    local host
    dpkg-deb --raw-extract "$root/tamada.deb" "$work/newer"
    sed -i 's/^Version: .*/&+1/' "$work/newer/DEBIAN/control"
    for host in "${members[@]}"; do
        dpkg-deb -Znone --build "$work/newer" "$work/host$host/tamada_NEWER_amd64.deb" >/dev/null
    done
    on 1 chmod 751 /etc/tamada /var/lib/tamada /var/lib/postgresql
    block upgrades 'Upgrade the agent' | grep -v 'tamadactl resume' | by_line
    # The manual's condition for the last command.
    eventually on 1 sh -c 'tamadactl list | grep "| Leader  *| running "'
    block upgrades 'Upgrade the agent' | grep 'tamadactl resume' | run 1
    run 1 <<<'[ "$(stat -c %a /etc/tamada /var/lib/tamada /var/lib/postgresql | sort -u)" = 751 ]'
}

crash_agent() {
    local host agent
    host=$(primary)
    agent=$(on "$host" systemctl show --value -p MainPID tamada)
    on "$host" kill -KILL "$agent"
    eventually on "$host" sh -c "systemctl is-active tamada && [ \$(systemctl show --value -p MainPID tamada) != $agent ]"
}

lose_primary() {
    local lost
    lost=$(primary)
    cut_power "$lost"
    writes_go_on
    address_follows
    nothing_is_lost
    boot "$lost"
}

uninstall() {
    local host
    block operations Uninstall | grep -v 'external DCS only' | by_line
    for host in "${members[@]}"; do
        on "$host" test ! -e /opt/tamada -a -e /etc/tamada/node.yml || fail "node$host has kept the programs, or lost its configuration"
        # Nothing remains that could fence the server later.
        eventually on "$host" sh -c '! ls -l /proc/[0-9]*/exe 2>/dev/null | grep tamada'
    done
    # There is no verdict any more.
    # shellcheck disable=SC2317 # replaces the function that the steps call
    is_healthy() { has_standbys 2; }
}

# Needs a healthy cluster under the writer, and the scenario's `prepare_host HOST`.
live_through_the_year() {
    measure_switchover
    planned make_mistakes
    planned add_watchdog
    planned add_virtual_address
    has_tls || planned turn_on_tls
    refuses_clear_text
    planned add_backups
    # PostgreSQL now completes and archives its last WAL segment when it stops.
    measure_switchover
    calmly planned rotate_secrets
    calmly planned add_host
    calmly planned retire_host
    calmly planned each patch_host
    calmly planned upgrade_package
    step stop_and_start
    step crash_agent
    step lose_primary
    planned uninstall
    say "All $(wc -l <"$work/promised") acknowledged rows are there"
}
