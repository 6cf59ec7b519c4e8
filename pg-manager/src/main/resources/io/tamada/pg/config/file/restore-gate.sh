#!/bin/sh
# Written by Tamada. A standby runs its restore_command through this script, which answers as that
# command does, with three exceptions:
#
#   - A segment with less WAL than the standby's own file of that name is refused.
#   - The segment of a parent timeline is cut at the fork point.
#   - A request that the agent gives up ends with status 1, instead of stopping the server.
#
# Arguments: the name of a WAL file, the path to restore it to, and the restore_command.
# Exit status 1 makes PostgreSQL read its own file.

# pg_rewind, and a point-in-time recovery from a copy of this directory, get the command as it is.
case $2 in
pg_wal/RECOVERY* | pg_xlog/RECOVERY*) ;;
*) exec /bin/sh -c "$3" ;;
esac
if [ -e recovery.signal ] && [ ! -e standby.signal ]; then
    exec /bin/sh -c "$3"
elif [ -e recovery.conf ]; then
    grep -q standby_mode recovery.conf
    [ $? != 1 ] || exec /bin/sh -c "$3"
fi

# PostgreSQL empties this directory when recovery begins, and backups omit its contents.
gate_state=pg_snapshots/tamada
gate_own=${2%/*}/$1

# Prints the integer of $2 bytes at offset $3 of file $1.
number() {
    echo $(($(od -An -td"$2" -j"$3" -N"$2" "$1" 2>/dev/null) + 0))
}

# Prints the WAL position at which segment $1 starts, if its size is $2.
position() {
    set -- "${1#????????}" "$2"
    echo $(((0x${1%????????} << 32) + 0x${1#????????} * $2))
}

# Whether file $1, which starts at WAL position $2, has the page at offset $3. A page that was not
# written has zeros, or the address from before the file was recycled.
has_page() {
    [ "$(number "$1" 8 $(($3 + 8)))" = $(($2 + $3)) ]
}

# Prints how many bytes of segment $1, whose size is $2, precede the end of its timeline in the
# history that the server follows.
before_fork() (
    keep=$2
    history=${gate_own%/*}/${gate_first%????????????????}.history
    if [ "$gate_first" != "$1" ] && [ -f "$history" ]; then
        while read -r parent end _; do
            case $parent in '' | *[!0-9]*) continue ;; esac
            # After a recovery to an earlier point, a later timeline can fork off first.
            [ "$parent" -ge $((0x${1%????????????????})) ] || continue
            end=$(((0x${end%/*} << 32) + 0x${end#*/} - $(position "$1" "$2")))
            [ "$end" -ge "$keep" ] || keep=$end
        done <"$history"
    fi
    echo "$keep"
)

# Whether the standby's own file has all WAL of the copy $2 of segment $1, and is not the same file.
lacks_wal() (
    size=$(wc -c <"$2")
    start=$(position "$1" "$size")
    has_page "$gate_own" "$start" 0 || exit 1
    has_page "$2" "$start" 0 || exit 0
    [ "$(cksum <"$2")" != "$(cksum <"$gate_own")" ] || exit 1
    page=$(number "$2" 4 36)
    last=0
    beyond=$((size / page))
    while [ $((beyond - last)) -gt 1 ]; do
        middle=$(((last + beyond) / 2))
        if has_page "$2" "$start" $((middle * page)); then last=$middle; else beyond=$middle; fi
    done
    length=$((last * page))
    if ! has_page "$gate_own" "$start" $((length + page)); then
        offset=$length
        for byte in $(od -An -v -tu1 -j"$length" -N"$page" "$2"); do
            offset=$((offset + 1))
            [ "$byte" = 0 ] || length=$offset
        done
    fi
    [ "$(head -c "$length" "$2" | cksum)" = "$(head -c "$length" "$gate_own" | cksum)" ]
)

# A WAL sender may have the standby's file open, and would not notice a new one. But a link into the
# archive must not be written through.
replace_own() {
    if [ -f "$gate_own" ] && [ ! -L "$gate_own" ] && [ "$(stat -c %h "$gate_own")" = 1 ]; then
        cat "$1" 1<>"$gate_own"
    else
        mv "$1" "$gate_own"
    fi
}

# Makes the first $3 of the $4 bytes of the copy $2 the standby's own segment $1. If PostgreSQL
# restored it, archive_mode = always would archive it, and the archive would refuse it for good.
keep_cut() (
    cut=$2.cut
    status=${2%/*}/archive_status/$1
    # A new file, because the command may have made a link into the archive.
    [ "$(number "$2" 4 32)" = "$4" ] &&
        { head -c "$3" "$2" && head -c $(($4 - $3)) /dev/zero; } >"$cut" &&
        ! lacks_wal "$1" "$cut" &&
        true >"$status.done" && rm -f "$status.ready" &&
        sync "$cut" "${status%/*}" && replace_own "$cut" && sync "$gate_own" "${2%/*}"
    rm -f "$cut"
)

# Runs in a process of its own, which the agent kills to give up the request.
request() (
    exec 2>&3 3>&-
    /bin/sh -c "$3" || exit
    case $1 in *.history) exit 0 ;; esac
    # PostgreSQL judges a file that is missing or empty.
    [ -s "$2" ] || exit 0
    size=$(wc -c <"$2")
    keep=$(before_fork "$1" "$size")
    if [ "$keep" -lt "$size" ]; then
        # PostgreSQL falls back on the segment of a parent timeline, and would replay all of it.
        [ "$keep" -le 0 ] || keep_cut "$1" "$2" "$keep" "$size"
        exit 1
    fi
    ! lacks_wal "$1" "$2"
)

# A recovery asks for a segment on each timeline of the history that it follows, the latest first.
case $1 in
*.history) ;;
*)
    gate_recovery=
    gate_first=
    [ ! -f "$gate_state.first" ] || read -r gate_recovery gate_first <"$gate_state.first"
    if [ "$gate_recovery ${gate_first#????????}" != "$PPID ${1#????????}" ] ||
        [ $((0x${gate_first%????????????????})) -lt $((0x${1%????????????????})) ]; then
        gate_first=$1
        echo "$PPID $1" >"$gate_state.first"
    fi
    ;;
esac

# The agent removes this file before it kills the request.
true >"$gate_state.open"
# The shell would report that kill in the server's log.
request "$@" 3>&2 2>/dev/null
gate_status=$?
[ $gate_status -le 128 ] || [ -e "$gate_state.open" ] || exit 1
exit $gate_status
