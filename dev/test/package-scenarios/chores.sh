# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # sourced by dev/test/package-hosts, which shares the variables
# A year's work on one cluster, with one playbook for each chore, under a writer. No commit is lost, and no agent raises an alarm.
. dev/test/package-scenarios/lib/playbooks.sh

# note_alarms CHORE: adds the alarms that are new in the agents' logs. The test fails at its end, so that one run shows them all.
note_alarms() {
    local host
    touch "$work/alarms"
    for host in "${members[@]}"; do
        on "$host" journalctl --no-pager --unit tamada >"$work/journal"
        grep -q 'I am (node' "$work/journal" || fail "the journal of node$host has no log of the agent"
        awk -v chore="$1" 'FILENAME == ARGV[1] { sub(/^[^ ]+ /, ""); known[$0]; next } /ALARM/ && !($0 in known) { print chore ":", $0 }' \
            "$work/alarms" "$work/journal" >"$work/new-alarms"
        tee -a "$work/alarms" <"$work/new-alarms"
    done
}

# chore FUNCTION
chore() {
    step "$1"
    note_alarms "$1"
}

# last_backup HOST: prints the time in the metric file, as the node exporter would read it.
last_backup() {
    on "$1" runuser -u nobody -- sed -n 's/^tamada_last_backup_timestamp_seconds{scope="demo"} //p' /var/lib/prometheus/node-exporter/tamada-backup.prom
}

has_backups() { run "${members[0]}" postgres <<<"[ \"\$(pgbackrest info | grep -c ' backup: ')\" = $1 ]"; }

set_up_backups() {
    local host began=$EPOCHSECONDS
    # The test counts the backups, so the timer must not take one meanwhile.
    succeeds 'Set up backups' '-e tamada_backup_schedule=2099-01-01'
    has_backups 1
    for host in "${members[@]}"; do
        on "$host" systemctl --quiet is-active tamada-backup.timer || fail "node$host has no backup timer"
        [ "$(last_backup "$host")" -ge "$began" ] || fail "node$host does not report the first backup"
    done
}

# What the timers do at night. Only the primary takes a backup.
nightly_backup() {
    local host began=$EPOCHSECONDS
    for host in "${members[@]}"; do
        on "$host" systemctl start tamada-backup.service
    done
    has_backups 2
    [ "$(last_backup "$(primary)")" -ge "$began" ] || fail "the primary does not report its backup"
}

drain_by_hand() {
    local host other end
    host=$(primary)
    other=$(in_order | sed -n 1p)
    run "$other" <<<"tamadactl tag demo node$host rack=7 --force; tamadactl drain demo node$host --force"
    [ "$(primary)" != "$host" ] || fail "the drained member leads"
    run "$other" <<<"! tamadactl drain demo node$(primary) --force"
    on "$host" systemctl stop tamada
    # Longer than any alarm for an absent member or voter waits.
    end=$((SECONDS + 70))
    while [ $SECONDS -lt $end ]; do writes_go_on; done
    on "$other" tamadactl list >"$work/list"
    grep -q "node$host.*drained" "$work/list" || fail "list does not say drained: $(<"$work/list")"
    sed -n '/ALARM/s/^/list: /p' "$work/list" | tee -a "$work/alarms"
    on "$host" systemctl start tamada
    run "$other" <<<"tamadactl undrain demo node$host --force; tamadactl list | grep 'rack: 7'; tamadactl tag demo node$host --unset rack --force"
}

patch_hosts() {
    local host began=$EPOCHSECONDS
    succeeds 'Patch and reboot'
    for host in "${members[@]}"; do
        [ "$(on "$host" ps -o etimes= 1)" -le $((EPOCHSECONDS - began)) ] || fail "node$host was not rebooted"
    done
    run "${members[0]}" <<<'! tamadactl show-config | grep member_tags'
}

# Prints the serial numbers of the certificates that PostgreSQL and the REST API of every member present.
serials() {
    local host
    for host in "${members[@]}"; do
        on "$proxy" sh -c "for port in '5432 -starttls postgres' 8008; do
            openssl s_client -connect 10.0.0.$host:\$port </dev/null 2>/dev/null | openssl x509 -noout -serial || exit; done"
    done
}

# renews [OPTIONS]: under a client that connects to each member in turn, and verifies it with the CAs in /trusted.crt.
renews() {
    serials >"$work/serials"
    : >"$control/refused"
    on "$proxy" systemd-run --quiet --collect --unit=verifier bash -c 'while sleep 0.3; do for host in $(</members); do
        psql -XAtq "host=10.0.0.$host user=writer password=writer dbname=postgres sslmode=verify-full sslrootcert=/trusted.crt" -c "SELECT 1" >/dev/null 2>>/refused
        curl --silent --show-error --cacert /trusted.crt "https://10.0.0.$host:8008/liveness" >/dev/null 2>>/refused; done; done'
    succeeds 'Renew the certificates' "${1:-}"
    on "$proxy" systemctl stop verifier
    [ ! -s "$control/refused" ] || fail "connections have failed: $(head "$control/refused")"
    serials >"$work/renewed"
    ! grep -Fxf "$work/serials" "$work/renewed" || fail "these certificates are still in use"
}

renew_certificates() {
    cp "$control/root/ca/ca.crt" "$control/trusted.crt"
    renews
}

change_authority() {
    run "$proxy" <<<'tamada --generate-members /next 10.0.0.1 10.0.0.2 10.0.0.3; cat /next/ca.crt >>/trusted.crt'
    renews '-e tamada_certificates=/next'
    cp "$control"/next/ca.{crt,key} "$control/root/ca/"
    cmp "$control/root/ca/ca.crt" "$work/host1/etc/tamada/ca.crt" || fail "node1 does not trust only the new CA"
}

rotate_passwords() {
    local raft rest old=$password
    raft=$(setting .raft.password) rest=$(setting .restapi.authentication.password)
    setting '.. | .password? // empty' >"$work/old-passwords"
    succeeds 'Rotate the passwords'
    password=$(setting .postgresql.authentication.superuser.password)
    ! grep -rlFf "$work/old-passwords" "$work"/host[1-3]/etc/tamada || fail "these files have an old password"
    [ "$(setting '.. | .password? // empty' | sort -u | wc -l)" = 5 ] || fail "the five passwords are not all different"
    grep -q '^# ' "$work/host1/etc/tamada/node.yml" || fail "the file has lost its comments"
    ! password=$old sql "$any_primary" 'SELECT 1' 2>/dev/null || fail "the superuser's old password works"
    run 1 <<<"! PATRONI_CTL_USERNAME=operator PATRONI_CTL_PASSWORD=$rest tamadactl reload demo --force"
    run 1 <<<"! PATRONI_RAFT_PASSWORD=$raft tamadactl show-config"
}

# The page's command removes node2, which is made the leader first.
replace_host() {
    provide 4
    sed -i '/node3:/a\    node4: {ansible_host: 10.0.0.4}' "$control/root/inventory.yml"
    use_members 1 2 3 4
    succeeds 'Install, or add a host'
    on 4 systemctl --quiet is-active tamada-backup.timer || fail "node4 has no backup timer"
    [ "$(primary)" = 2 ] || run 1 <<<'tamadactl switchover demo --candidate node2 --force'
    eventually is_healthy
    succeeds 'Remove a host'
    note_alarms replace_host
    use_members 1 3 4
    cut_power 2
    ! grep -l 10.0.0.2:2222 "$work"/host[134]/etc/tamada/node.yml || fail "these files name the removed voter"
    run 1 <<<'! { tamadactl show-config; tamadactl list --format tsv; } | grep node2'
    doctor 1 >"$work/doctor" || fail "$(<"$work/doctor")"
    ! grep 'partner_addrs is out of date' "$work/doctor" || fail "the doctor reports the list of partners"
    # The playbook also works without the host, as after its loss.
    succeeds 'Remove a host'
    sed -i '/node2:/d' "$control/root/inventory.yml"
}

restore() {
    make_mistake
    succeeds Restore
    cp "$work/before-target" "$acknowledged"
}

succeeds 'Install, or add a host'
password=$(setting .postgresql.authentication.superuser.password)
start_writer
note_alarms install

chore set_up_backups
chore drain_by_hand
chore patch_hosts
chore renew_certificates
chore change_authority
chore rotate_passwords
chore nightly_backup
chore replace_host
chore restore
nothing_is_disclosed
[ ! -s "$work/alarms" ] || fail "these alarms were raised: $(<"$work/alarms")"
say "All $(wc -l <"$work/promised") rows that were acknowledged and not restored away are there, and no alarm was raised"
