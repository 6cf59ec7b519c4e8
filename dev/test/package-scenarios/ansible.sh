# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # sourced by dev/test/package-hosts, which shares the variables
# The shipped playbooks, run over SSH from the proxy's host, under a writer. Each is also interrupted and run again.
. dev/test/package-scenarios/lib/playbooks.sh

changes_nothing() {
    succeeds 'Install, or add a host'
    [ "$(grep -c ' changed=0 ' "$control/output")" = ${#members[@]} ] || fail "a second run has changed something: $(grep '^TASK\|^changed:' "$control/output")"
}

patch_hosts() {
    local host before began=$EPOCHSECONDS
    before=$(timeline)
    for host in "${members[@]}"; do
        offer "$host" 1 && run "$host" <<<'dpkg --install /srv/packages/tool1/tool.deb' && offer "$host" 2
    done
    interrupt='rebooting server' play 'Patch and reboot'
    succeeds 'Patch and reboot'
    [ "$(timeline)" = $((before + 1)) ] || fail "timeline $before has become $(timeline)"
    for host in "${members[@]}"; do
        prints 2 on "$host" dpkg-query --show --showformat='${Version}' tool >/dev/null || fail "node$host was not upgraded"
        [ "$(on "$host" ps -o etimes= 1)" -le $((EPOCHSECONDS - began)) ] || fail "node$host was not rebooted"
    done
}

is_restored() {
    cp "$work/before-target" "$acknowledged"
    nothing_is_lost
    prints 12345 on "${members[0]}" sh -c 'tamadactl show-config | sed -n "s/^maximum_lag_on_failover: //p"' >/dev/null || fail "the dynamic configuration is lost"
    ! grep -s 'method' "$work"/host?/etc/tamada/node.yml || fail "the restore method is left"
}

has_old_data() { run "$1" <<<'ls /var/lib/postgresql/tamada.before-*/global/pg_control'; }

# The manual's way back from a restore that has failed.
undo_restore() {
    local host leader
    leader=$(primary)
    target='2020-01-01 00:00:00+00' is_refused 'The restore has failed' Restore
    for host in "${members[@]}"; do
        block recovery 'The DCS lost its data' | grep -v 'systemctl start' | run "$host"
    done
    for host in "${members[@]}"; do
        run "$host" <<<'cd /etc/tamada; [ ! -e restore.json ] || { rm restore.json; cp node.yml.before-restore node.yml; }
            cd /var/lib/postgresql; rm -rf tamada tamada.intent*; mv tamada.before-* tamada'
    done
    run "$leader" <<<'systemctl start tamada'
    eventually sql "host=10.0.0.$leader" 'SELECT 1'
    for host in "${members[@]}"; do
        run "$host" <<<'systemctl start tamada'
    done
}

restore_with_setbacks() {
    make_mistake
    answer=no is_refused 'nothing was stopped' Restore
    is_healthy >/dev/null || fail "a declined restore has changed the cluster"
    target='2020-01-01 00:00:00+00' is_refused 'The restore has failed' Restore
    is_refused 'unfinished restore' 'Install, or add a host'
    ! primary 2>/dev/null || fail "there is a primary after a failed restore"
    interrupt='Empty the DCS' play Restore
    interrupt='Wait until the restored member leads' play Restore
    answer=no succeeds Restore
    is_restored
    each has_old_data
}

restore_later_backup() {
    back_up "$(primary)"
    make_mistake
    succeeds Restore
    is_restored
}

add_host() {
    provide 4
    sed -i '/node3:/a\    node4: {ansible_host: 10.0.0.4}' "$control/root/inventory.yml"
    run 4 <<<'apt install pgbackrest' && cp "$work/host1/etc/pgbackrest.conf" "$work/host4/etc/"
    use_members 1 2 3 4
    succeeds 'Install, or add a host'
    changes_nothing
    [ "$(grep -l 10.0.0.4:2222 "$work"/host?/etc/tamada/node.yml | wc -l)" = 4 ] || fail "not every file names the new voter"
}

# All hosts are lost. The backups and a copy of the dynamic configuration are left.
restore_on_new_hosts() {
    local host
    on 1 tamadactl show-config >"$control/dynamic.yml"
    make_mistake
    # Returns once the WAL is in the archive.
    run "$(primary)" postgres <<<'pgbackrest --stanza=demo check'
    for host in "${members[@]}"; do
        cut_power "$host"
        sed -i "/node$host:/d" "$control/root/inventory.yml"
    done
    use_members 5 6 7
    for host in "${members[@]}"; do
        provide "$host"
        run "$host" <<<'apt install pgbackrest' && cp "$work/host1/etc/pgbackrest.conf" "$work/host$host/etc/"
        sed -i "/hosts:/a\    node$host: {ansible_host: 10.0.0.$host}" "$control/root/inventory.yml"
    done
    is_refused 'needs its dynamic configuration' Restore '-e tamada_package=/tamada.deb'
    succeeds Restore '-e tamada_package=/tamada.deb -e tamada_restore_configuration=/dynamic.yml'
    password=$(setting .postgresql.authentication.superuser.password)
    is_restored
    back_up "$(primary)"
}

is_refused 'Leave out --limit' 'Install, or add a host' '--limit node2'
interrupt='Write them to /etc/tamada' play 'Install, or add a host'
interrupt='Start the agent' play 'Install, or add a host'
calmly succeeds 'Install, or add a host'
password=$(setting .postgresql.authentication.superuser.password)
is_healthy >/dev/null || fail "the playbook has ended before the cluster is healthy"
refuses_clear_text
changes_nothing

start_writer
step add_backups
run 1 <<<'tamadactl edit-config --force -s maximum_lag_on_failover=12345'
calmly step patch_hosts
step undo_restore
step restore_with_setbacks
step restore_later_backup
calmly step add_host
nothing_is_disclosed
step restore_on_new_hosts
say "All $(wc -l <"$work/promised") rows that were acknowledged and not restored away are there"
