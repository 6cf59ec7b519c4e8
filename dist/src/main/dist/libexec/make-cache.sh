#!/bin/sh
# Creates the agent's class caches in lib/ from the list of classes that the packages with a Java runtime include.
# It starts no agent. A cache gets its name only when it is complete and on disk, and a JVM has loaded it.
set -eu
self=$(readlink -f "$0")
tamada_home=${self%/libexec/*}
# shellcheck source=dist/src/main/dist/libexec/launch.sh
. "$tamada_home/libexec/launch.sh"
# The list is valid only for the runtime with which it was recorded.
[ ! -d "$tamada_home/runtime" ] || unset JAVA_HOME
cd "$tamada_home/lib"
new=tamada-$release.aot.making
trap 'rm -f "$new"' EXIT

# make_cache BACKEND FILE
make_cache() {
    agent_class_path "$1"
    # Linked classes save little more, and a JVM whose initial heap is too small for them does not start at all.
    if ! output=$(TAMADA_JAVA_OPTS="-Xshare:dump -Xmx512m -Xss1m -XX:-AOTClassLinking -XX:SharedClassListFile=classes.lst
        -XX:SharedArchiveFile=$new" && launch io.tamada.agent.AgentMain 64m --version 2>&1); then
        echo "$output" | tail -n 5 >&2
        exit 1
    fi
    (TAMADA_JAVA_OPTS="-XX:AOTMode=on -XX:AOTCache=$new" && launch io.tamada.agent.AgentMain 64m --version >/dev/null)
    chmod 644 "$new"
    sync "$new"
    mv -f "$new" "$2"
}

make_cache raft "tamada-$release.aot"
make_cache etcd "tamada-$release-etcd.aot"
