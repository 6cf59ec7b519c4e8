# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # sourced by scenarios of dev/test/package-hosts, which shares the variables
# Provides three empty hosts, and runs the shipped playbooks on them over SSH from the proxy's host.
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
    command=$(block ansible "$1" | grep -m 1 ansible-playbook | sed "s|\$PWD/tamada_.*deb|/tamada.deb|; s/2026-01-31 12:00:00+00/${target:-}/")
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

# Chooses the target, and then makes a change that the restore must undo.
make_mistake() {
    writes_go_on
    cp "$acknowledged" "$work/before-target"
    target=$(sql "$any_primary" 'SELECT clock_timestamp() FROM pg_sleep(1)')
    writes_go_on
    sql "$any_primary" 'DELETE FROM orders'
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
block ansible Ansible | sed '1i cd' | run "$proxy"
for host in "${members[@]}"; do
    provide "$host"
done
