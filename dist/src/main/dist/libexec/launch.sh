# Sourced by the launchers in bin/, which have set `tamada_home`. POSIX shell.

. "$tamada_home/libexec/find-java.sh"
cache=
# Where a run writes its classes when it ends. In the environment when a launcher calls itself.
tamada_cache_output=${tamada_cache_output:-}
# Set by the programs in compat/, which answer with the version of Patroni.
compat=${tamada_compat:-}
unset tamada_compat
for jar in "$tamada_home"/lib/tamada-ha-core-*.jar; do
    release=${jar##*/tamada-ha-core-}
    release=${release%.jar}
done

# fits CACHE: whether it is there and was made for these libraries. Java before 25.0.4 doesn't look whether they have changed since
# (JDK-8377932) and would run the old classes: hence the release in its name, and nothing in lib/ may be newer.
fits() {
    [ -r "$1" ] || return 1
    for jar in "$tamada_home"/lib/*.jar; do
        [ ! "$jar" -nt "$1" ] || return 1
    done
}

# speak_utf8: in the C locale, as cron leaves it, Java replaces non-ASCII characters in paths, arguments and variables with question marks, and
# initdb creates databases without an encoding. Python switches to UTF-8 for Patroni (PEP 538 and 540). An explicit LC_ALL=C is replaced for the
# JVM only: `given_locale` tells the agent what to pass on to its children.
speak_utf8() {
    given_locale=
    case ${LC_ALL:-${LC_CTYPE:-${LANG:-}}} in "" | C | POSIX) ;; *) return 0 ;; esac
    [ "$(LC_ALL=C.UTF-8 locale charmap 2>/dev/null)" = UTF-8 ] || return 0
    if [ -n "${LC_ALL:-}" ]; then
        given_locale=$LC_ALL
        export LC_ALL=C.UTF-8
    else
        export LC_CTYPE=C.UTF-8
    fi
}

# launch MAIN_CLASS HEAP ARGUMENT...: becomes the JVM, so that the process id stays the launcher's.
# The flags keep the footprint small; TAMADA_JAVA_OPTS, split at blanks, comes last and wins. `cache`, or else lib/tamada-RELEASE.aot,
# which a run with TAMADA_JAVA_OPTS=-XX:AOTCacheOutput=FILE writes when it ends, holds classes ready for use; another JVM ignores it.
# A virtual thread that waits for a class to be initialised keeps its carrier; with one for each of few cores all could be
# kept at once, and nothing would run again. Hence more of them.
# One arena of the C library instead of up to eight per processor, and a heap that shrinks, spare 9 of 106 MB in an agent on etcd; what the
# C library has free it gives back once a minute (glibc does; others are no matter for a warning). The cache lies where it was made for,
# so that agents share it instead of each having 16 MB of it rewritten for another address. Little room for young objects, and no profiles of
# methods in the cache, spare 3 MB more.
launch() {
    main=$1 heap=$2
    shift 2
    if ! find_java java; then
        echo "${0##*/}: no Java 25 or later found in JAVA_HOME, /usr/lib/jvm or PATH; install one (for example the package openjdk-25-jre-headless) or set JAVA_HOME" >&2
        exit 1
    fi
    speak_utf8
    export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-1}"
    cache=${cache:-$tamada_home/lib/tamada-$release.aot}
    case ${TAMADA_JAVA_OPTS:-} in *AOT*) cache= ;; esac
    [ -z "$tamada_cache_output" ] && fits "$cache" || cache=
    # Diagnostic options, which later JVMs may not know. The intervals keep two idle JVM threads from waking several times a second.
    diagnostic=
    [ "$major" -gt 25 ] || diagnostic="-XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -XX:-AOTRecordTraining -XX:-AOTReplayTraining
        -XX:AsyncDeflationInterval=10000 -XX:ServiceThreadCleanupInterval=10000"
    # shellcheck disable=SC2086 # TAMADA_JAVA_OPTS and `diagnostic` are lists
    become "$java_home/bin/java" \
        -XX:+UseSerialGC "-Xmx$heap" -Xms4m -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=25 -XX:+UseCompactObjectHeaders -XX:TieredStopAtLevel=1 \
        -Xss256k -XX:ReservedCodeCacheSize=24m -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError \
        -XX:TrimNativeHeapInterval=60000 -XX:NewRatio=5 $diagnostic \
        -Djdk.virtualThreadScheduler.parallelism=8 \
        --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
        -Xlog:disable -Xlog:all=warning,trimnative=off:stderr ${cache:+"-XX:AOTCache=$cache"} ${tamada_cache_output:+"-XX:AOTCacheOutput=$tamada_cache_output"} \
        "-Dtamada.home=$tamada_home" ${given_locale:+"-Dtamada.lc_all=$given_locale"} ${compat:+-Dtamada.compat=true} \
        ${TAMADA_JAVA_OPTS:-} -cp "$tamada_home/lib/*" "$main" "$@"
}

# become COMMAND...: the command takes this process over. As process 1, which a container without an init starts, it runs as a
# child instead: somebody has to wait for the processes whose parents have gone, and signals without a handler don't reach
# process 1.
become() {
    [ $$ = 1 ] || exec "$@"
    # What a shell starts beside itself reads nothing and ignores INT, unless it is helped: `tamadactl` asks questions.
    exec 3<&0
    "$@" <&3 3<&- &
    child=$!
    exec 3<&-
    for signal in HUP QUIT USR1 USR2 ABRT TERM; do
        # shellcheck disable=SC2064 # the signal's name of now
        trap "kill -$signal $child 2>/dev/null || true" "$signal"
    done
    # shellcheck disable=SC2064
    trap "kill -TERM $child 2>/dev/null || true" INT
    # A signal ends the wait, not the child; some shells then have the child's own code ready, others not yet.
    code=0
    wait "$child" || code=$?
    while kill -0 "$child" 2>/dev/null; do
        code=0
        wait "$child" || code=$?
    done
    own=0
    wait "$child" 2>/dev/null || own=$?
    [ "$own" = 127 ] || code=$own
    exit "$code"
}
