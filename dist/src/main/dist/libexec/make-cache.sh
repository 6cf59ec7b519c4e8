#!/bin/sh
# make-cache.sh [BACKEND...]: creates the class caches of the agent and tamadactl in lib/, by default only for the backend of this
# host's member. Without a member's file that is Raft, whose caches also serve most of the start of the other backends.
# It needs the lists of classes that the packages with a Java runtime include.
# It starts no agent. A cache gets its name only when it is complete and on disk, and a JVM has loaded it.
set -eu
self=$(readlink -f "$0")
tamada_home=${self%/libexec/*}
# shellcheck source=dist/src/main/dist/libexec/launch.sh
. "$tamada_home/libexec/launch.sh"
# The lists are valid only for the runtime with which they were recorded.
[ ! -d "$tamada_home/runtime" ] || unset JAVA_HOME
only=
if [ $# = 0 ]; then
    configured_backend configuration_text /etc/tamada/node.yml
    only=${backend:-raft}
    set -- "$only"
fi
for each in "$@"; do
    case $each in
        raft | etcd | consul | zookeeper | kubernetes) ;;
        *) echo "${0##*/}: unknown backend $each; use raft, etcd, consul, zookeeper or kubernetes" >&2 && exit 2 ;;
    esac
done
cd "$tamada_home/lib"
new=tamada-$release.aot.making
trap 'rm -f "$new"' EXIT

# make_cache PROGRAM BACKEND LIST COMMAND...: the command launches the program.
make_cache() {
    libraries_of "$1" "$2"
    shipped_cache "$1" "$2"
    made=$cache cache='' list=$3
    shift 3
    if ! said=$(TAMADA_JAVA_OPTS="-Xshare:dump -Xmx512m -Xss1m -XX:+AOTClassLinking -XX:SharedClassListFile=$list
        -XX:SharedArchiveFile=$new" && "$@" --help 2>&1); then
        echo "$said" | tail -n 5 >&2
        exit 1
    fi
    # A JVM whose initial heap is too small for the objects in a cache does not start at all.
    (TAMADA_JAVA_OPTS="-XX:AOTMode=on -XX:AOTCache=$new" && "$@" --help >/dev/null)
    chmod 644 "$new"
    sync "$new"
    mv -f "$new" "$made"
}

for each in "$@"; do
    if [ "$(df -Pk . | awk 'END { print $4 }')" -lt 1048576 ]; then
        echo "${0##*/}: less than 1 GiB is free in $PWD, so no further class cache is created" >&2
        exit 1
    fi
    make_cache tamada "$each" classes.lst launch io.tamada.agent.AgentMain 512m
    make_cache tamadactl "$each" ctl-classes.lst launch_tool
done

# The member does not use the caches that were created for another backend.
[ -n "$only" ] || exit 0
for each in raft etcd consul zookeeper kubernetes; do
    for program in tamada tamadactl; do
        shipped_cache "$program" "$each"
        [ "$each" = "$only" ] || rm -f "$cache"
    done
done
