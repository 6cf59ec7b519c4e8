# Sourced by launch.sh, which has set `tamada_home` and `release`. POSIX shell.
# Every open jar costs memory and time, so an agent loads only the libraries of its backend.

# configured_backend [CONFIG]: sets `backend` to the only backend that the configuration and the environment mention, or to nothing.
# The agent parses the configuration. A mention too many merely loads all libraries, and so does a jar that a user has added.
configured_backend() {
    backend='' shipped=''
    [ -r "$tamada_home/libexec/class-path/all" ] || return 0
    read -r shipped <"$tamada_home/libexec/class-path/all" || true
    for jar in "$tamada_home"/lib/*.jar; do
        case :$shipped: in *":lib/${jar##*/}:"*) ;; *) return 0 ;; esac
    done
    names='(raft|etcd|consul|zookeeper|exhibitor|kubernetes)3?'
    mentioned=$(configuration_text "${1:-}" 2>/dev/null | grep -av '^ *#' |
        LC_ALL=C grep -aoiE "^(patroni|tamada)_${names}_|${names}[\"']? *:" | tr '[:upper:]' '[:lower:]')
    case $mentioned in *exhibitor*) mentioned="$mentioned zookeeper" ;; esac
    for candidate in raft etcd consul zookeeper kubernetes; do
        case $mentioned in *"$candidate"*) backend=${backend:+$backend,}$candidate ;; esac
    done
    case $backend in *,*) backend= ;; esac
}

# configuration_text CONFIG: prints the environment and the files. A pipe can be read only once, so it counts as naming any backend.
configuration_text() {
    env
    if [ -f "$1" ]; then
        cat -- "$1"
    elif [ -d "$1" ]; then
        find -L "$1" -maxdepth 1 -type f \( -name '*.yml' -o -name '*.yaml' \) -exec cat {} \; -exec echo \;
    elif [ -e "$1" ]; then
        echo 'raft: etcd:'
    fi
}

# agent_class_path BACKEND...: sets `class_path` to the agent and these backends. The agent's manifest names its own libraries.
# An empty name stands for everything in lib/.
agent_class_path() {
    class_path=$tamada_home/lib/tamada-agent-cli-$release.jar
    for wanted in "$@"; do
        if [ -z "$wanted" ]; then
            class_path="$class_path:$tamada_home/lib/*"
        elif [ -r "$tamada_home/libexec/class-path/$wanted" ]; then
            libraries=
            read -r libraries <"$tamada_home/libexec/class-path/$wanted" || true
            libraries=lib/tamada-dcs-$wanted-$release.jar:$libraries:
            while [ -n "$libraries" ]; do
                class_path=$class_path:$tamada_home/${libraries%%:*}
                libraries=${libraries#*:}
            done
        fi
    done
}

# choose_libraries: sets `class_path` for `backend`, and `cache` unless it is set. A class cache is valid for the class path on
# which it was recorded and for any that starts with it. So a backend without a cache of its own uses the one recorded on Raft.
choose_libraries() {
    agent_class_path "$backend"
    [ -z "$cache" ] || return 0
    case ${TAMADA_JAVA_OPTS:-} in *AOT*) return 0 ;; esac
    cache=$tamada_home/lib/tamada-$release-$backend.aot
    ! fits "$cache" || return 0
    cache=$tamada_home/lib/tamada-$release.aot
    [ "$backend" = raft ] || ! fits "$cache" || agent_class_path raft "$backend"
}
