# shellcheck shell=bash disable=SC2154 # sourced by scenarios of dev/test/package-hosts, which sets the variables
# A client that commits ten times a second, and the checks of what it has seen.

# Each line of `acknowledged` has the ID of a row and the time in milliseconds.
start_writer() {
    sql "$any_primary" "CREATE USER writer PASSWORD 'writer'; CREATE TABLE orders (id int PRIMARY KEY); GRANT INSERT ON orders TO writer"
    on "$proxy" tee /writer >/dev/null <<'END'
psql=(/usr/lib/postgresql/*/bin/psql)
hosts=(1)
for ((id = 1; ; )); do
    for host in "${hosts[@]}"; do
        id=$((id + 1))
        "${psql[0]}" -XAtq "host=10.0.0.$host user=writer password=writer dbname=postgres connect_timeout=2 tcp_user_timeout=2000
            keepalives_idle=1 keepalives_interval=1" -c "INSERT INTO orders VALUES ($id)" 2>/dev/null || continue
        echo "$id $((${EPOCHREALTIME/./} / 1000))" >>/acknowledged
        hosts=("$host")
        sleep 0.1
        continue 2
    done
    read -ra hosts </members
done
END
    acknowledged=$work/host$proxy/acknowledged
    touch "$acknowledged"
    use_members "${members[@]}"
    on "$proxy" systemd-run --quiet bash /writer
    writes_go_on
}

# use_members HOST...
use_members() {
    members=("$@")
    echo "$*" >"$work/host$proxy/members"
    any_primary="host=$(printf '10.0.0.%s\n' "$@" | paste -sd,) target_session_attrs=read-write"
}

has_acknowledged() { [ "$(wc -l <"$acknowledged")" -ge "$1" ]; }
writes_go_on() { eventually has_acknowledged $(($(wc -l <"$acknowledged") + 5)); }

nothing_is_lost() {
    cut -d' ' -f1 "$acknowledged" >"$work/promised"
    sql "$any_primary" 'SELECT id FROM orders' >"$work/kept"
    ! grep -vxFf "$work/kept" "$work/promised" || fail "these acknowledged rows are lost"
}

is_healthy() {
    local verdict host=10.0.0.${members[0]}:8008
    verdict=$(on "$proxy" sh -c "curl -sk https://$host/verdict || curl -s http://$host/verdict")
    jq --compact-output '.state, .reasons[]' <<<"$verdict"
    [ "$(jq --raw-output .state <<<"$verdict")" = healthy ] && has_standbys $((${#members[@]} - 1))
}

# step COMMAND...: afterwards the cluster must be healthy and have every commit. Sets `gap` to the longest wait for a commit.
step() {
    local first
    first=$(wc -l <"$acknowledged")
    say "$*"
    "$@"
    eventually is_healthy
    writes_go_on
    nothing_is_lost
    ! grep -s '' "$work"/host?/watchdog-fired || fail "a watchdog has fired"
    gap=$(tail -n "+$first" "$acknowledged" | awk 'NR > 1 && $2 - last > most { most = $2 - last } { last = $2 } END { print most }')
    say "    longest gap: $gap ms"
}

# planned COMMAND...: a step that may stop writes no longer than a switchover. The allowance is for hosts that share their CPUs, and is
# shorter than any wait for a lease.
planned() {
    step "$@"
    [ "$gap" -le $((switchover_gap + 3000)) ] || fail "$* stopped writes for $gap ms, and a switchover for $switchover_gap ms"
}

# calmly COMMAND...: planned work, during which no agent may log an alarm or an error.
calmly() {
    local host began=$EPOCHSECONDS
    "$@"
    for host in "${members[@]}"; do
        ! on "$host" journalctl --no-pager -u tamada --since "@$began" | grep -E ' (ALARM|ERROR|CRITICAL): ' ||
            fail "node$host has logged an alarm or an error during: $*"
    done
}
