# Sourced by bin/tamada and bin/tamadactl, which have set `self` and `tamada_home`. POSIX shell.

# start_cache ARGUMENT...: sets `cache` to the class cache of tamadactl, which halves its startup time. If there is none, the
# first `list` creates it by running the same command again in the background, without output. A cache is valid for one Tamada
# release and Java version. It is stored in lib/, or in the user's cache directory if lib/ is not writable. Until then the
# package's cache is used, which has the classes for the embedded DCS and etcd.
start_cache() {
    [ -z "$tamada_cache_output" ] && find_java java || return 0
    folder=$tamada_home/lib
    [ -w "$folder" ] || folder=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/tamada
    cache=$folder/tamadactl-$release-java-$java_version.aot
    ! fits "$cache" || return 0
    case ${TAMADA_JAVA_OPTS:-} in *AOT*) return 0 ;; esac
    ! lists_once "$@" || leave_cache "$@"
    # Another JVM would reject it with an error message.
    [ "$java_home" != "$tamada_home/runtime" ] || cache=$tamada_home/lib/tamadactl-$release.aot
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

leave_cache() {
    making=$cache.making
    # An attempt that is older than ten minutes was abandoned.
    [ ! -e "$making" ] || find "$making" -maxdepth 0 -mmin +10 -exec rm -rf {} +
    mkdir -p "$folder" 2>/dev/null && mkdir "$making" 2>/dev/null || return 0
    (
        trap '' HUP INT
        tamada_cache_output=$making/new nice "$self" "$@" && mv "$making/new" "$cache"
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
