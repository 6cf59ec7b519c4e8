# Finds Java 25 or later without starting a JVM. Sourced by the launchers and by the scripts of the source tree. POSIX shell.

# java_major HOME: sets `java_version` to the version of the Java in HOME and `major` to its feature release. Fails if there is
# none.
java_major() {
    [ -r "$1/release" ] || return 1
    while IFS='=' read -r key value; do
        if [ "$key" = JAVA_VERSION ]; then
            java_version=${value#\"}
            java_version=${java_version%\"}
            major=${java_version%%[!0-9]*}
            [ -n "$major" ]
            return
        fi
    done <"$1/release"
    return 1
}

# find_java PROGRAM: sets `java_home` to the first Java 25 or later that has bin/PROGRAM. Searches JAVA_HOME, the bundled runtime,
# the system's JVM directory and the PATH, in that order.
find_java() {
    on_path=$(command -v "$1" 2>/dev/null) && on_path=$(readlink -f "$on_path") && on_path=${on_path%/bin/"$1"}
    for java_home in "${JAVA_HOME:-}" "${tamada_home:-}/runtime" /usr/lib/jvm/* /Library/Java/JavaVirtualMachines/*/Contents/Home "$on_path"; do
        if [ -n "$java_home" ] && [ -x "$java_home/bin/$1" ] && java_major "$java_home" && [ "$major" -ge 25 ]; then
            return 0
        fi
    done
    java_home=
    return 1
}
