# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # sourced by dev/test/package-hosts, which shares the variables
# The shipped playbooks, run over SSH from the proxy's host, under a writer. Each is also interrupted and run again.
. dev/test/package-scenarios/lib/year.sh

control=$work/host$proxy
transcript=$control/transcript

# A new host as a provider hands it over: with SSH, Python and an account that may use sudo.
provide() {
    create "$1" "$clean"
    run "$1" <<<"apt update; apt install openssh-server python3 python3-apt sudo
        useradd --create-home admin; echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
        mkdir ~admin/.ssh; echo '$(<"$control/root/.ssh/id_ed25519.pub")' >~admin/.ssh/authorized_keys; systemctl start ssh"
    run "$proxy" <<<"ssh-keyscan 10.0.0.$1 >>~/.ssh/known_hosts"
}

# A host that the playbook has rebooted has left its container.
boot_rebooted() {
    local host
    for host in "${members[@]}"; do
        kill -0 "${supervisors[$host]}" 2>/dev/null || boot "$host"
    done
}

# play HEADING [OPTIONS]: runs the manual's command on a terminal, as verbosely as it can be. It gets `answer` if it asks, and is
# killed once it prints `interrupt`. `target` replaces the page's time.
play() {
    local command end=$((SECONDS + 1200)) answered=''
    command=$(block operations "$1" | grep ansible-playbook | sed "s|\$PWD/tamada_.*deb|/tamada.deb|; s/2026-01-31 12:00:00+00/${target:-}/")
    say "$1${interrupt:+, interrupted at: $interrupt}"
    echo "$command -vvv --diff ${2:-}; echo \$? >/result" >"$control/command"
    rm -f "$control"/{result,typed}
    touch "$control/typed" && : >"$control/output"
    on "$proxy" systemd-run --quiet --collect --unit=play --uid=root --working-directory=/root --setenv=LC_ALL=C.UTF-8 --setenv=ANSIBLE_NOCOLOR=1 \
        --setenv=TERM=xterm sh -c 'tail -f /typed | script --quiet --flush --command "sh /command" /output >/dev/null'
    until [ -s "$control/result" ] || { [ -n "${interrupt:-}" ] && grep -qF "$interrupt" "$control/output"; }; do
        [ $SECONDS -lt $end ] || fail "the playbook has not ended: $(tail -n 60 "$control/output")"
        if [ -z "$answered" ] && grep -q "type the cluster's name:" "$control/output"; then
            # What is typed before the prompt reads is discarded.
            printf '%s\r' "${answer:-demo}" >>"$control/typed"
            sleep 1
        fi
        ! grep -q 'Require the confirmation' "$control/output" || answered=yes
        boot_rebooted
        sleep 0.2
    done
    # The unit of a playbook that has ended may be gone.
    on "$proxy" systemctl kill --signal=KILL play 2>/dev/null || true
    eventually on "$proxy" sh -c '! systemctl status play'
    cat "$control/output" >>"$transcript"
    [ -n "${interrupt:-}" ] || return "$(<"$control/result")"
    [ ! -s "$control/result" ] || fail "the playbook has ended before '$interrupt': $(tail -n 60 "$control/output")"
}

succeeds() { play "$@" || fail "$(grep -A 60 '^fatal:\|^failed:\|^ERROR' "$control/output" | head -n 150)"; }

# is_refused TEXT HEADING [OPTIONS]
is_refused() {
    ! play "${@:2}" || fail "the playbook has succeeded"
    grep -qF "$1" "$control/output" || fail "the playbook does not say '$1': $(grep -A 60 '^fatal:\|^failed:\|^ERROR' "$control/output" | head -n 150)"
}

changes_nothing() {
    succeeds 'Install, or add a host'
    [ "$(grep -c ' changed=0 ' "$control/output")" = ${#members[@]} ] || fail "a second run has changed something: $(grep '^TASK\|^changed:' "$control/output")"
}

timeline() { echo $((16#$(sql "$any_primary" 'SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)'))); }

# offer HOST VERSION: puts a package into the host's repository.
offer() {
    mkdir -p "$work/tool/DEBIAN"
    printf 'Package: tool\nVersion: %s\nArchitecture: all\nMaintainer: none\nDescription: is upgraded\n' "$2" >"$work/tool/DEBIAN/control"
    (
        cd "$work/host$1/srv/packages" || exit
        mkdir -p "tool$2"
        dpkg-deb --build "$work/tool" "tool$2/tool.deb" >/dev/null
        dpkg-scanpackages "tool$2" >>Packages 2>/dev/null
    )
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

# Chooses the target, and then makes a change that the restore must undo.
make_mistake() {
    writes_go_on
    cp "$acknowledged" "$work/before-target"
    target=$(sql "$any_primary" 'SELECT clock_timestamp() FROM pg_sleep(1)')
    writes_go_on
    sql "$any_primary" 'DELETE FROM orders'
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

nothing_is_disclosed() {
    setting '.. | .password? // empty' >"$work/secrets"
    sed -sn 2p "$control/root/ca/ca.key" "$work"/host[1-4]/etc/tamada/node.key >>"$work/secrets"
    base64 -w 48 "$work/host1/etc/tamada/node.yml" | head -n 1 >>"$work/secrets"
    ! grep -qFf "$work/secrets" "$transcript" || fail "the output has a secret"
    for host in "${members[@]}"; do
        ! on "$host" journalctl | grep -Ff "$work/secrets" >/dev/null || fail "the journal of node$host has a secret"
        [ -z "$(on "$host" find /etc /run /root /home /tmp -name ca.key)" ] || fail "node$host has the key of the CA"
    done
}

run "$proxy" <<<'apt install ansible-core openssh-client; ssh-keygen -q -t ed25519 -N "" -f ~/.ssh/id_ed25519; echo "User admin" >~/.ssh/config'
block operations Ansible | sed '1i cd' | run "$proxy"
for host in "${members[@]}"; do
    provide "$host"
done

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
