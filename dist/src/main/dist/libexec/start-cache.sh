# Sourced by bin/tamada and bin/tamadactl, which have set `self` and `tamada_home`. POSIX shell.

# start_cache ARGUMENT...: finds a class cache of tamadactl for `backend`, which halves its startup time, and sets `cache` to it. If
# the package has none, the first `list` creates one in lib/, or in the user's cache directory if lib/ is not writable. Such a cache
# is valid for one Tamada release and Java version.
start_cache() {
    cache=$tamada_cache_output
    case ${TAMADA_JAVA_OPTS:-} in *AOT*) return 0 ;; esac
    [ -z "$cache" ] && find_java java || return 0
    name=tamadactl-$release${backend:+-$backend}-java-$java_version.aot
    folder=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/tamada
    shipped_cache tamadactl "$backend"
    for cache in "$tamada_home/lib/$name" "$folder/$name" "$cache"; do
        ! fits "$cache" || return 0
    done
    [ ! -w "$tamada_home/lib" ] || folder=$tamada_home/lib
    cache=$folder/$name
    ! lists_once "$@" || is_short_of_memory || leave_cache "$@"
    cache=
}

# is_short_of_memory: whether this container has a limit below 2 GiB. PostgreSQL may need all of it.
is_short_of_memory() {
    for file in /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes; do
        if [ -r "$file" ] && read -r limit <"$file" && [ "$limit" != max ]; then
            [ "$limit" -ge 2147483648 ] || return 0
        fi
    done
    return 1
}

# lists_once ARGUMENT...: whether the command is `list` without a watch option. No other command may run twice, and "list" can
# also be a cluster name or part of an SQL statement, so any unknown argument before it means no.
lists_once() {
    while :; do
        case ${1:-} in
            -c | --config-file | -d | --dcs-url | --dcs)
                [ $# -ge 2 ] || return 1
                shift 2
                ;;
            --config-file=* | --dcs-url=* | --dcs=* | -k | --insecure | --strict-exit) shift ;;
            list) break ;;
            *) return 1 ;;
        esac
    done
    for argument in "$@"; do
        # -w, -W and --watch, also within -eW.
        case $argument in -*[wW]*) return 1 ;; esac
    done
}

# leave_cache ARGUMENT...: repeats the command in the background, without output. Only one JVM runs at a time, to limit the memory.
leave_cache() {
    making=$cache.making
    # An attempt that is older than ten minutes was abandoned.
    [ ! -e "$making" ] || find "$making" -maxdepth 0 -mmin +10 -exec rm -rf {} +
    (umask 077 && mkdir -p "$folder") 2>/dev/null && mkdir -m 700 "$making" 2>/dev/null || return 0
    (
        trap '' HUP INT
        waited=0
        while kill -0 $$ && [ $((waited += 1)) -lt 120 ]; do sleep 0.5; done
        export tamada_cache_output="$making/new"
        tamada_cache_step=record nice "$self" "$@" && tamada_cache_step=create nice "$self" "$@" && mv "$making/new" "$cache"
        rm -rf "$making"
    ) </dev/null >/dev/null 2>&1 &
}

# member_cache ARGUMENT...: selects the agent's class cache in the directory TAMADA_START_CACHE. If there is no valid cache, the
# agent writes one when it exits, which takes a few more seconds.
member_cache() {
    folder=${TAMADA_START_CACHE:-}
    case ${TAMADA_JAVA_OPTS:-} in *AOT*) return 0 ;; esac
    [ -n "$folder" ] && find_java java || return 0
    cache=$folder/tamada-$release${backend:+-$backend}-java-$java_version.aot
    if fits "$cache"; then
        return 0
    elif [ -w "$folder" ]; then
        # With an invalid configuration the agent exits immediately, and would write an incomplete cache.
        "$self" --validate-config "$@" >/dev/null 2>&1 || return 0
        rm -f "$folder"/tamada-*-java-*.aot
        tamada_cache_output=$cache
    else
        echo "${0##*/}: TAMADA_START_CACHE: $folder is not a writable directory; no class cache is saved" >&2
    fi
}
