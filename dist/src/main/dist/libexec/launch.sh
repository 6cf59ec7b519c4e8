# Sourced by the launchers in bin/, which have set `tamada_home`. POSIX shell.

. "$tamada_home/libexec/find-java.sh"
. "$tamada_home/libexec/class-path.sh"
cache='' backend='' class_path="$tamada_home/lib/*" own_options='' boot_path=''
# The file to which the JVM writes a class cache when it exits. With a step, `record` or `create`, two runs share that work. Both
# are passed in the environment when a launcher calls itself.
tamada_cache_output=${tamada_cache_output:-} tamada_cache_step=${tamada_cache_step:-}
# Set by the programs in compat/, which behave like Patroni's.
compat=${tamada_compat:-}
unset tamada_compat
for jar in "$tamada_home"/lib/tamada-ha-core-*.jar; do
    release=${jar##*/tamada-ha-core-}
    release=${release%.jar}
done

# fits CACHE: whether the class cache exists and matches the libraries. Java before 25.0.4 does not detect changed jars
# (JDK-8377932) and would run the old classes. The file name therefore contains the release, and no jar in lib/ may be newer.
fits() {
    [ -r "$1" ] || return 1
    for jar in "$tamada_home"/lib/*.jar; do
        [ ! "$jar" -nt "$1" ] || return 1
    done
}

# speak_utf8: in the C locale, which cron uses, Java replaces non-ASCII characters in paths, arguments and variables with question marks, and
# initdb creates databases without an encoding. Python switches to UTF-8 for Patroni (PEP 538 and 540). A program is also in the C
# locale if any variable names one that is not installed. LC_ALL is replaced for the JVM only: `given_locale` tells the agent what to pass on
# to its children.
speak_utf8() {
    unset given_locale
    not_installed=$(locale charmap 2>&1 >/dev/null) || true
    case ${LC_ALL:-${LC_CTYPE:-${LANG:-}}} in "" | C | POSIX) ;; *) [ -n "$not_installed" ] || return 0 ;; esac
    [ "$(LC_ALL=C.UTF-8 locale charmap 2>/dev/null)" = UTF-8 ] || return 0
    if [ -n "${LC_ALL:-}$not_installed" ]; then
        given_locale=${LC_ALL:-}
        export LC_ALL=C.UTF-8
    else
        export LC_CTYPE=C.UTF-8
    fi
}

# launch MAIN_CLASS HEAP ARGUMENT...: replaces the launcher with the JVM, which keeps the PID.
# HEAP is only a limit: an agent and tamadactl need theirs for a dynamic configuration of megabytes.
# The options keep memory use low. TAMADA_JAVA_OPTS is split at spaces and overrides them.
#
# The programs shorten the cache of host names themselves, but a Java agent can look up a name before they start.
#
# The class path is `class_path`, and the class cache `cache`. A run with TAMADA_JAVA_OPTS=-XX:AOTCacheOutput=FILE writes one
# when it exits. A different JVM ignores it.
#
# One malloc arena instead of up to eight per CPU, and a heap that shrinks, save 9 of 106 MB in an agent on etcd. Free native
# memory is returned once a minute (only with glibc; the warning for other C libraries is suppressed). The cache is mapped at its
# original address, so that agents share it instead of each relocating 16 MB. A small young generation, and no method profiles in
# the cache, save another 3 MB. The initial heap must hold the objects of a cache, or the JVM does not start.
launch() {
    main=$1 heap=$2
    shift 2
    if ! find_java java; then
        echo "${0##*/}: no Java 25 or later found in JAVA_HOME, /usr/lib/jvm or PATH; install one (for example the package openjdk-25-jre-headless) or set JAVA_HOME" >&2
        exit 1
    fi
    speak_utf8
    own_limit=
    [ -n "${MALLOC_ARENA_MAX:-}" ] || { export MALLOC_ARENA_MAX=1 && own_limit=true; }
    case ${TAMADA_JAVA_OPTS:-} in *AOT*) cache= ;; esac
    [ -z "$tamada_cache_output" ] && fits "$cache" || cache=
    output=$tamada_cache_output
    [ "$tamada_cache_step" != record ] || output=
    # Diagnostic options, which later JVMs may not know. The intervals keep two idle JVM threads from waking several times a second.
    diagnostic=
    [ "$major" -gt 25 ] || diagnostic="-XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -XX:-AOTRecordTraining -XX:-AOTReplayTraining
        -XX:AsyncDeflationInterval=10000 -XX:ServiceThreadCleanupInterval=10000"
    # shellcheck disable=SC2086 # TAMADA_JAVA_OPTS, `diagnostic` and `own_options` are lists
    become "$java_home/bin/java" \
        -XX:+UseSerialGC ${heap:+"-Xmx$heap"} -Xms8m -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=25 -XX:TieredStopAtLevel=1 \
        -Xss256k -XX:ReservedCodeCacheSize=24m -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError \
        -XX:TrimNativeHeapInterval=60000 -XX:NewRatio=5 -XX:-ShrinkHeapInSteps $diagnostic \
        --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dsun.net.inetaddr.ttl=1 \
        -Xlog:disable -Xlog:all=warning,trimnative=off:stderr ${cache:+"-XX:AOTCache=$cache"} ${output:+"-XX:AOTCacheOutput=$output"} \
        ${tamada_cache_step:+"-XX:AOTMode=$tamada_cache_step" "-XX:AOTConfiguration=$tamada_cache_output.recorded"} \
        "-Dtamada.home=$tamada_home" "-Dtamada.name=${0##*/}" ${given_locale+"-Dtamada.lc_all=$given_locale"} ${compat:+-Dtamada.compat=true} ${own_limit:+-Dtamada.own_arena_limit=true} \
        ${boot_path:+"-Xbootclasspath/a:$boot_path"} $own_options ${TAMADA_JAVA_OPTS:-} -cp "$class_path" "$main" "$@"
}

# launch_tool ARGUMENT...: launches tamadactl, which mostly ends before a collection or a compilation would pay off. A cache of
# another JVM is ignored without a message, because scripts read the output.
launch_tool() {
    own_options='-Xms32m -Xmn24m -XX:CompileThresholdScaling=10 -Djdk.reflect.useNativeAccessorOnly=true'
    [ -z "$cache" ] || own_options="$own_options -Xlog:aot=off,cds=off:stderr"
    # A class cache cannot hold picocli, whose classes are built for Java 5. They load faster from the boot class path.
    for jar in "$tamada_home"/lib/picocli-*.jar; do boot_path=$jar; done
    # `query` holds a whole result, so it gets the JVM's own limit: a quarter of the memory of the host or the container.
    case " $* " in *" query "*) heap= ;; *) heap=256m ;; esac
    launch io.tamada.ctl.CtlMain "$heap" "$@"
}

# become COMMAND...: replaces this process with the command. As PID 1, in a container without an init, it runs the command as a
# child instead: PID 1 must reap orphaned processes, and it receives only signals that it handles.
become() {
    [ $$ = 1 ] || exec "$@"
    # A background command ignores INT and by default reads from /dev/null. Pass standard input on, because `tamadactl` prompts.
    exec 3<&0
    "$@" <&3 3<&- &
    child=$!
    exec 3<&-
    for signal in HUP QUIT USR1 USR2 ABRT; do
        # shellcheck disable=SC2064 # expand the signal name now
        trap "kill -$signal $child 2>/dev/null || true" "$signal"
    done
    stopped=
    # shellcheck disable=SC2064
    trap "stopped=yes; kill -TERM $child 2>/dev/null || true" INT TERM
    # A signal interrupts `wait` while the child may still run. Shells differ in which `wait` then returns the child's exit code.
    code=0
    wait "$child" || code=$?
    while kill -0 "$child" 2>/dev/null; do
        code=0
        wait "$child" || code=$?
    done
    own=0
    wait "$child" 2>/dev/null || own=$?
    [ "$own" = 127 ] || code=$own
    # A deleted pod's address disappears with this process. Until then, members that elect a successor and clients that reconnect
    # are refused at once, and do not wait for a timeout.
    [ -z "$stopped" ] || [ -z "${KUBERNETES_SERVICE_HOST:-}" ] || sleep 3 || true
    exit "$code"
}
