#!/bin/sh
# Creates the class caches of the agent and tamadactl in lib/, from the lists of classes that the packages with a Java runtime include.
# It starts no agent. A cache gets its name only when it is complete and on disk, and a JVM has loaded it.
set -eu
self=$(readlink -f "$0")
tamada_home=${self%/libexec/*}
# shellcheck source=dist/src/main/dist/libexec/launch.sh
. "$tamada_home/libexec/launch.sh"
# The lists are valid only for the runtime with which they were recorded.
[ ! -d "$tamada_home/runtime" ] || unset JAVA_HOME
cd "$tamada_home/lib"
new=tamada-$release.aot.making
trap 'rm -f "$new"' EXIT

# make_cache FILE LIST MAIN_CLASS OPTION: for `class_path`.
make_cache() {
    if ! output=$(TAMADA_JAVA_OPTS="-Xshare:dump -Xmx512m -Xss1m $4 -XX:SharedClassListFile=$2
        -XX:SharedArchiveFile=$new" && launch "$3" 64m --help 2>&1); then
        echo "$output" | tail -n 5 >&2
        exit 1
    fi
    (TAMADA_JAVA_OPTS="-XX:AOTMode=on -XX:AOTCache=$new" && launch "$3" 64m --help >/dev/null)
    chmod 644 "$new"
    sync "$new"
    mv -f "$new" "$1"
}

# Linked classes save an agent little more, and a JVM whose initial heap is too small for them does not start at all.
agent_class_path raft
make_cache "tamada-$release.aot" classes.lst io.tamada.agent.AgentMain -XX:-AOTClassLinking
agent_class_path etcd
make_cache "tamada-$release-etcd.aot" classes.lst io.tamada.agent.AgentMain -XX:-AOTClassLinking
class_path="$tamada_home/lib/*"
make_cache "tamadactl-$release.aot" ctl-classes.lst io.tamada.ctl.CtlMain -XX:+AOTClassLinking
