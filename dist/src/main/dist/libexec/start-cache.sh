# Sourced by bin/tamada and bin/tamadactl, which have set `self` and `tamada_home`. POSIX shell.

# start_cache ARGUMENT...: sets `cache` to a file that holds the tool's classes ready for use, so that it starts in half the time.
# Where there is none yet, the first `list` leaves one behind: the same command runs once more, in the background and unseen.
# It counts for this release of Tamada and of Java, and lies in lib/, or with the user's own caches where lib/ can't be written.
start_cache() {
    [ -z "$tamada_cache_output" ] && find_java java || return 0
    folder=$tamada_home/lib
    [ -w "$folder" ] || folder=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/tamada
    cache=$folder/tamadactl-$release-java-$java_version.aot
    ! fits "$cache" || return 0
    case ${TAMADA_JAVA_OPTS:-} in *AOT*) return 0 ;; esac
    ! lists_once "$@" || leave_cache "$@"
}

# lists_once ARGUMENT...: whether this is a `list` that ends by itself. Nothing else may run twice, and "list" may also be a cluster's name, or
# stand in a statement: an argument that isn't known for certain means no.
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
    # What was begun long ago was given up.
    [ ! -e "$making" ] || find "$making" -maxdepth 0 -mmin +10 -exec rm -rf {} +
    mkdir -p "$folder" 2>/dev/null && mkdir "$making" 2>/dev/null || return 0
    (
        trap '' HUP INT
        tamada_cache_output=$making/new nice "$self" "$@" && mv "$making/new" "$cache"
        rm -rf "$making"
    ) </dev/null >/dev/null 2>&1 &
}

# member_cache ARGUMENT...: the same for an agent, in the folder that TAMADA_START_CACHE names. A run that finds none there which fits writes it
# when it ends, which takes some seconds more.
member_cache() {
    folder=${TAMADA_START_CACHE:-}
    case ${TAMADA_JAVA_OPTS:-} in *AOT*) return 0 ;; esac
    [ -n "$folder" ] && find_java java || return 0
    cache=$folder/tamada-$release-java-$java_version.aot
    if fits "$cache"; then
        return 0
    elif [ -w "$folder" ]; then
        # A run that is refused ends at once, and would leave too little.
        "$self" --validate-config "$@" >/dev/null 2>&1 || return 0
        rm -f "$folder"/tamada-*-java-*.aot
        tamada_cache_output=$cache
    else
        echo "${0##*/}: TAMADA_START_CACHE: $folder is not a writable directory; no class cache is saved" >&2
    fi
}
