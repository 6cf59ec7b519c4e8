#!/bin/sh
# Written by Tamada. A standby runs its restore_command through this script, so that the archive
# neither delays nor replaces the WAL that the standby has.
#
# Arguments: the name of a WAL file, the path to restore it to, and the restore_command.
# Exit status 1 makes PostgreSQL read its own file, and then try the stream.

# pg_rewind, and a point-in-time recovery from a copy of this directory, need the archive as it is.
case $2 in
pg_wal/RECOVERY* | pg_xlog/RECOVERY*) ;;
*) exec /bin/sh -c "$3" ;;
esac
if [ -e recovery.signal ] && [ ! -e standby.signal ]; then
    exec /bin/sh -c "$3"
elif [ -e recovery.conf ] && ! grep -q standby_mode recovery.conf; then
    exec /bin/sh -c "$3"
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

# Whether the standby has all of segment $1, because it has begun the next.
has_all() (
    [ -f "$gate_own" ] || exit 1
    size=$(wc -c <"$gate_own")
    [ "$size" -gt 0 ] || exit 1
    next=$(($(position "$1" "$size") + size))
    name=$(printf %.8s%08X%08X "$1" $((next >> 32)) $(((next & 0xFFFFFFFF) / size)))
    has_page "${gate_own%/*}/$name" "$next" 0
)

# Counts a request. PostgreSQL asks for a segment again only when its own file and the stream have
# failed. The first repetition can also be for a record that began there.
is_repeated() {
    ! echo "$1" >>"$gate_state.asked" || [ "$(grep -c "$1" "$gate_state.asked")" -ge 3 ]
}

# PostgreSQL falls back on the segment of an earlier timeline, and replays it past the fork point.
# So this erases from the copy $2 of segment $1 whatever follows the end of its timeline.
cut_at_fork() (
    size=$(wc -c <"$2")
    keep=$size
    history=${2%/*}/${gate_first%????????????????}.history
    [ "$gate_first" != "$1" ] && [ -f "$history" ] || exit 0
    while read -r parent end _; do
        if [ "$parent" = $((0x${1%????????????????})) ]; then
            keep=$(((0x${end%/*} << 32) + 0x${end#*/} - $(position "$1" "$size")))
        fi
    done <"$history"
    [ "$keep" -lt "$size" ] || exit 0
    # A new file, because the command may have made a link into the archive.
    [ "$keep" -gt 0 ] && { head -c "$keep" "$2" && head -c $((size - keep)) /dev/zero; } >"$2.cut" &&
        mv "$2.cut" "$2"
)

# Whether the copy $2 of segment $1 has any WAL that the standby's own file lacks.
adds_wal() (
    size=$(wc -c <"$2")
    start=$(position "$1" "$size")
    has_page "$gate_own" "$start" 0 || exit 0
    has_page "$2" "$start" 0 || exit 1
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
    [ "$(head -c "$length" "$2" | cksum)" != "$(head -c "$length" "$gate_own" | cksum)" ]
)

[ ! -e "$gate_state.closed" ] || exit 1
case $1 in
*.history)
    [ -e "$gate_state.open" ] || exit 1
    ;;
*)
    # PostgreSQL asks for a segment on each timeline of its history, the latest first.
    gate_first=
    [ ! -f "$gate_state.first" ] || read -r gate_first <"$gate_state.first"
    if [ "${gate_first#????????}" != "${1#????????}" ] ||
        [ $((0x${gate_first%????????????????})) -lt $((0x${1%????????????????})) ]; then
        gate_first=$1
        echo "$1" >"$gate_state.first"
    fi
    if [ ! -e "$gate_state.open" ]; then
        ! is_repeated "$1" || : >"$gate_state.open"
        exit 1
    fi
    ! has_all "$1" || is_repeated "$1" || exit 1
    ;;
esac

/bin/sh -c "$3"
gate_status=$?
case $1 in
*.history) ;;
*)
    if [ $gate_status = 0 ] && [ -f "$2" ]; then
        { cut_at_fork "$1" "$2" && adds_wal "$1" "$2"; } || gate_status=1
    fi
    ;;
esac
# The agent removes this file before it kills the programs of a request. PostgreSQL would shut down
# on the exit status of a killed program.
[ -e "$gate_state.open" ] || exit 1
exit $gate_status
