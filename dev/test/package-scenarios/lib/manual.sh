# shellcheck shell=bash disable=SC2154 # sourced by scenarios of dev/test/package-hosts, which sets the variables
# Takes commands and settings from the pages that the package has installed.

# block PAGE HEADING [NUMBER]: prints a code block of that section.
block() {
    awk -v heading="$2" -v wanted="${3:-1}" '
        /^```/ { code = !code; count += code && inside; next }
        !code && /^#+ / { sub(/^#+ /, ""); inside = $0 == heading }
        code && inside && count == wanted' "$root/opt/tamada/docs/$1.md" | grep '' || fail "$1.md has no block ${3:-1} under '$2'"
}

# run HOST [USER]: runs the commands on standard input.
run() {
    local script
    script=$(grep '') || fail "there is no command to run"
    on "$1" env -u PGPASSWORD nice runuser -u "${2:-root}" -- bash -ec "$script" </dev/null >"$work/output$1" 2>&1 || fail "node$1: $script: $(tail -n 30 "$work/output$1")"
}

# merge HOST: merges the YAML on standard input into the member's file.
merge() {
    local file=$work/host$1/etc/tamada/node.yml merged
    merged=$(yq --yaml-output --slurp '.[0] * .[1] | del(.. | nulls)' "$file" <(grep ''))
    echo "$merged" >"$file"
}

# setting FILTER: prints a value of the first member's file.
setting() { yq --raw-output "$1" "$work/host${members[0]}/etc/tamada/node.yml"; }

# Prints the members, the leader last.
in_order() {
    local leader
    leader=$(primary)
    printf '%s\n' "${members[@]}" | grep -vx "$leader"
    echo "$leader"
}

# round: gives one member after another the YAML on standard input.
round() {
    local settings host
    settings=$(cat)
    for host in $(in_order); do
        merge "$host" <<<"$settings"
        on "$host" systemctl reload tamada
        writes_go_on
    done
}
