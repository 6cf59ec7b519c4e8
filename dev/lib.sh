# Sourced by the scripts of the source tree (bash). Finds the prerequisites of the build and the tests. As root on a Debian-based
# host it installs missing packages; otherwise it reports what to install.

repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
. "$repository/dist/src/main/dist/libexec/find-java.sh"

say() { printf '%s\n' "$@"; }
fail() {
    printf '%s: %s\n' "${0##*/}" "$*" >&2
    exit 1
}

# Prints the head comment of a script.
tell_head() { sed -n '2,/^[^#]/s/^# \{0,1\}//p' "$1"; }

# install PACKAGE...: succeeds if the packages are installed afterwards. Needs root and apt.
install() {
    [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null || return 1
    local package missing=()
    for package in "$@"; do
        apt-cache show "$package" >/dev/null 2>&1 || missing+=("$package")
    done
    if [ ${#missing[@]} -gt 0 ]; then
        apt-get -qq update >&2 || return 1
        for package in "${missing[@]}"; do
            apt-cache show "$package" >/dev/null 2>&1 || return 1
        done
    fi
    say "Installing $*" >&2
    DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$@" >/dev/null
}

# Sets JAVA_HOME to a JDK 25 or later and puts it first on the PATH.
require_jdk() {
    find_java javac || { install openjdk-25-jdk-headless && find_java javac; } ||
        fail "no JDK 25 or later in JAVA_HOME, /usr/lib/jvm or PATH, and none could be installed from this host's package sources." \
            "Install one (the package openjdk-25-jdk-headless where it exists, else Eclipse Temurin 25), or set JAVA_HOME to it."
    export JAVA_HOME=$java_home
    PATH=$JAVA_HOME/bin:$PATH
}

# Call these before and after a build of the distribution. The stamp holds the checksum of the sources; a failed build leaves none.
# The class caches survive a build that produces the same jars.
build_stamp=dist/target/.build-began
build_begins() {
    mkdir -p target
    if compgen -G 'dist/target/tamada/lib/*.aot' >/dev/null; then
        rm -rf target/previous-lib
        mv dist/target/tamada/lib target/previous-lib
    fi
    rm -rf dist/target/tamada "$build_stamp"
    sources >target/.build-began
}
build_ended() {
    if diff --brief --exclude='*.aot*' target/previous-lib dist/target/tamada/lib >/dev/null 2>&1; then
        mv target/previous-lib/*.aot dist/target/tamada/lib
    fi
    rm -rf target/previous-lib
    mv target/.build-began "$build_stamp"
}

# is_built: whether the distribution exists and was built from the current sources.
is_built() { [ -x dist/target/tamada/bin/tamada ] && [ -r "$build_stamp" ] && [ "$(sources)" = "$(<"$build_stamp")" ]; }

# sources: prints a checksum of the build's inputs. Timestamps would miss deleted files, and new files with an old timestamp.
sources() {
    find . \( -name .git -o -name target -o -path '*/src/test' \) -prune -o \
        -type f \( -path '*/src/main*' -o -name pom.xml -o -path ./LICENSE -o -path './docs/*' -o -path ./README.md -o -path ./CHANGELOG.md -o -path ./CONTRIBUTING.md -o -path ./SECURITY.md \) -print0 | LC_ALL=C sort -z | xargs -0 cksum | cksum
}

# source_files: prints the paths of all files of the source tree, which may be a copy without Git.
source_files() { find . \( -name .git -o -name target -o -name .idea -o -name '*.log' \) -prune -o -type f -printf '%P\n' | LC_ALL=C sort; }

# copy_tools DIRECTORY: copies the classes of testing/tools, and their dependencies that are not in the distribution's
# lib/.
copy_tools() {
    mkdir -p "$1"
    cp -r "$repository"/testing/{tools,harness,testkit}/target/classes/io "$1"
}

# maven_jar NAME: prints the path of a library in the local Maven repository.
maven_jar() { find "${MAVEN_REPOSITORY:-$HOME/.m2/repository}" -name "$1-[0-9]*.jar" ! -name '*-sources.jar' ! -name '*-javadoc.jar' | sort -V | tail -n 1; }

# copy_backend DIRECTORY BACKEND: copies what io.tamada.tools.Backend needs to start a server. The tool then needs TAMADA_SERVERS=DIRECTORY, and
# DIRECTORY/* on its class path. Fails if something is not available.
copy_backend() {
    local name needed=(junit-jupiter-api junit-platform-commons opentest4j)
    require_etcd
    mkdir -p "$1/etcd/usr/bin"
    cp "$etcd" "$1/etcd/usr/bin"
    case $2 in
        raft | etcd) needed=() ;;
        zookeeper) needed+=(snappy-java) ;;
        *) TAMADA_SERVERS=$TAMADA_SERVERS "$repository/dev/servers/install" "$2" && cp -rH "$TAMADA_SERVERS/$2" "$1" || return 1 ;;
    esac
    for name in "${needed[@]}"; do
        name=$(maven_jar "$name") && [ -n "$name" ] && cp "$name" "$1" || return 1
    done
}

# run_with_two_versions CLASS ARGUMENT...: runs a tool on a copy of the distribution, with the installed and a newer PostgreSQL.
run_with_two_versions() {
    local programs
    programs=$(dirname "$(readlink -f "$(command -v initdb)")")
    find_member_user
    require_newer_postgresql
    folder=$(mktemp -d "${TMPDIR:-/tmp}/tamada-measure.XXXXXX")
    trap 'rm -rf "$folder"' EXIT
    cp -rp "$repository/dist/target/tamada" "$folder/tamada"
    copy_tools "$folder/classes"
    chmod 755 "$folder"
    [ -z "$user" ] || chown -R "$user:" "$folder"
    cd "$folder" || return
    run_as_user "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData --enable-native-access=ALL-UNNAMED \
        -cp "$folder/classes:$folder/tamada/lib/*" "$1" "$folder" "$folder/tamada" "$programs" "$TAMADA_NEW_BIN_DIR" "${@:2}"
}

# start_cache DIRECTORY: prints the path of the agent's class cache in that unpacked distribution.
start_cache() {
    local core
    core=$(echo "$1"/lib/tamada-ha-core-*.jar)
    core=${core/ha-core-/}
    echo "${core%.jar}.aot"
}

# packed FILE: whether the file exists and is newer than the distribution archive.
packed() { [ "$1" -nt "$(ls -t dist/target/tamada-*.tar.gz 2>/dev/null | head -n 1)" ]; }

# make_runtime DIRECTORY: creates a Java runtime with the modules that Tamada uses, and a CDS archive for the launcher's JVM
# options.
make_runtime() {
    "$JAVA_HOME/bin/jlink" --output "$1" --strip-debug --no-header-files --no-man-pages --compress zip-6 --add-modules \
        java.base,java.instrument,java.logging,java.management,java.naming,java.net.http,java.security.jgss,java.security.sasl,java.sql,java.xml,jdk.httpserver,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported,jdk.zipfs &&
        # Java would search the class path for each security provider that the runtime lacks, and so load Bouncy Castle.
        perl -ni -e 'next if /^security\.provider\.\d+=(XMLDSig|SunPCSC|JdkSASL|SunPKCS11)$/; s/^security\.provider\.\K\d+/++$number/e; print' \
            "$1/conf/security/java.security" &&
        "$1/bin/java" -XX:+UseSerialGC -Xshare:dump -Xlog:disable -Xlog:all=error:stderr
}

# add_class_lists DIRECTORY: puts the input of libexec/make-cache.sh into this copy of the distribution. Fails if the tools are not built or
# PostgreSQL is missing, and exits if the recording fails. No two recordings are the same, so the lists are kept with the build.
add_class_lists() {
    local lists
    lists=$repository/dist/target/classes-$(cat "$1"/lib/*.jar "$JAVA_HOME/release" | cksum | cut -d' ' -f1)
    if [ ! -s "$lists/classes.lst" ] && [ -d "$repository/testing/tools/target/classes" ] && find_postgresql; then
        "$repository/dev/release/class-list" "$1" "$lists" || exit
    fi
    [ -s "$lists/classes.lst" ] && command install -m 0644 "$lists"/*.lst "$1/lib/"
}

# Sets `mirror` to the URL of the Debian mirror in this host's package sources.
require_mirror() {
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian' 'Component: main' 2>/dev/null | head -n 1) || true
    [ -n "$mirror" ] || fail "no Debian mirror found in this host's package sources; add one and run apt-get update"
}

# Exports TAMADA_NEW_BIN_DIR, the programs to upgrade to: installed ones, or ones that are unpacked where the members' user can
# read them. A schema may not load into a minor release that is older than its source. Version 17 comes from Debian's stable
# release, which gets its updates when the host does.
require_newer_postgresql() {
    local servers=${TAMADA_SERVERS:-$HOME/.cache/tamada/servers} major bin
    major=$(postgres --version | grep -oP '\(PostgreSQL\) \K\d+')
    major=$((major < 17 ? 17 : major + 1))
    bin=usr/lib/postgresql/$major/bin
    if [ -z "${TAMADA_NEW_BIN_DIR:-}" ] && [ -x "/$bin/pg_upgrade" ]; then
        TAMADA_NEW_BIN_DIR=/$bin
    elif [ -z "${TAMADA_NEW_BIN_DIR:-}" ]; then
        [ -z "$user" ] || servers=/var/cache/tamada/servers
        require_package_lists
        (umask 022 && TAMADA_SERVERS=$servers "$repository/dev/servers/install" "postgresql-$major") ||
            fail "cannot unpack PostgreSQL $major; set TAMADA_NEW_BIN_DIR to the programs of a later major version"
        TAMADA_NEW_BIN_DIR=$servers/postgresql-$major/$bin
    fi
    export TAMADA_NEW_BIN_DIR
}

# find_releases [--latest]: sets `releases` to the commits that count as releases, and exports where dev/release/build-earlier builds them.
# shellcheck disable=SC2120 # the option is optional
find_releases() {
    releases=(dacf4e4 b232ac71 3d4569e0 a60fa198 efcdcbed 688215eb 9e13c47e b3461859)
    case $* in
        '') ;;
        --latest) releases=("${releases[-1]}") ;;
        *) fail "unknown option $*; the only one is --latest" ;;
    esac
    [ "$(id -u)" != 0 ] || : "${TAMADA_RELEASES:=/var/cache/tamada/releases}"
    export TAMADA_RELEASES=${TAMADA_RELEASES:-$HOME/.cache/tamada/releases}
}

require_maven() {
    # Suppresses the JVM warnings that Maven's own libraries cause in every run.
    export MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED ${MAVEN_OPTS:-}"
    command -v mvn >/dev/null || fail "Maven is missing. Install Maven 3.10 or later, and put it on the PATH."
}

# For the lease guard.
require_compiler() {
    command -v "${CC:-cc}" >/dev/null || { install gcc libc6-dev && command -v "${CC:-cc}" >/dev/null; } ||
        fail "a C compiler is missing. Install one (Debian, Ubuntu: apt install gcc libc6-dev), or set CC to it."
}

# With it the jar gets a lease guard for the other architecture too. Fails if there is none.
find_cross_compiler() {
    case $(uname -m) in
        x86_64) command -v aarch64-linux-gnu-gcc >/dev/null || install gcc-aarch64-linux-gnu libc6-dev-arm64-cross ;;
        *) command -v x86_64-linux-gnu-gcc >/dev/null || install gcc-x86-64-linux-gnu libc6-dev-amd64-cross ;;
    esac
}

# For whatever is released.
require_cross_compiler() {
    find_cross_compiler ||
        fail "a release needs the lease guards for x86-64 and aarch64, and the cross compiler is missing." \
            "Install it (Debian, Ubuntu on x86-64: apt install gcc-aarch64-linux-gnu libc6-dev-arm64-cross)."
}

# has_both_guards JAR
has_both_guards() { [ "$("$JAVA_HOME/bin/jar" --list --file "$1" | grep -cE 'lease-guard-linux-(x86_64|aarch64)$')" = 2 ]; }

# Puts the binaries of the newest PostgreSQL (initdb, postgres, pg_rewind, …) on the PATH.
require_postgresql() {
    if ! find_postgresql; then
        # The package would otherwise create a cluster and start it on the default port.
        if [ "$(id -u)" = 0 ] && [ ! -e /etc/postgresql-common/createcluster.conf ]; then
            mkdir -p /etc/postgresql-common
            echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf
        fi
        install postgresql && find_postgresql ||
            fail "the PostgreSQL binaries are missing. Install PostgreSQL 12 or later (Debian, Ubuntu: apt install postgresql)," \
                "or put the directory that holds initdb on the PATH."
    fi
}

# Unpacks the servers that the integration tests use, and exports their location. The tests of a missing server are skipped and
# listed in the test report. TAMADA_TIER, which ./check sets, leaves out those that only a higher tier needs.
require_servers() {
    export TAMADA_SERVERS=${TAMADA_SERVERS:-$HOME/.cache/tamada/servers}
    local servers=(etcd patroni postgresql-current)
    [ "${TAMADA_TIER:-}" = quick ] ||
        servers+=(etcd-3.5 strace kerberos consul kubernetes postgresql-{9.6,{10..14},16,17,18,19} barman pgbackrest pgbouncer{,-current} keepalived vip-manager prometheus)
    [[ ${TAMADA_TIER:-} =~ ^(quick|all)$ ]] || servers+=(zookeeper-3.4 exhibitor moto etcd-3.3)
    "$repository/dev/servers/install" "${servers[@]}" ||
        say "Tests that need the missing servers are skipped." >&2
    [ ! -x "$TAMADA_SERVERS/postgresql-current/bin/postgres" ] || PATH=$(readlink -f "$TAMADA_SERVERS/postgresql-current/bin"):$PATH
    say "The tests use $(postgres --version)" >&2
}

# Sets `etcd` to the executable that the tests use, unpacking it if necessary. Falls back to the one on the PATH.
require_etcd() {
    TAMADA_SERVERS=${TAMADA_SERVERS:-$HOME/.cache/tamada/servers}
    etcd=$TAMADA_SERVERS/etcd/usr/bin/etcd
    [ -x "$etcd" ] || TAMADA_SERVERS=$TAMADA_SERVERS "$repository/dev/servers/install" etcd || etcd=$(command -v etcd) ||
        fail "etcd is missing. Install it (Debian: apt install etcd-server)."
}

# Sets `clock` to the path of libfaketime, which steps the wall clock of a process. Empty if it is unavailable: no clock is
# stepped.
require_clock() {
    local found=(/usr/lib/*/faketime/libfaketimeMT.so.1)
    [ -e "${found[0]}" ] || { install libfaketime >/dev/null 2>&1 && found=(/usr/lib/*/faketime/libfaketimeMT.so.1); } || true
    clock=${found[0]}
    [ -e "$clock" ] || clock=
}

# For the console tests. Without a browser they are skipped and listed in the test report.
require_browser() {
    [ "${TAMADA_TIER:-}" != quick ] || return 0
    command -v chromedriver >/dev/null && command -v chromium >/dev/null || install chromium chromium-driver ||
        say "Chromium and its driver could not be installed (Debian: chromium, chromium-driver); the tests of the console are skipped." >&2
    # It gives the browser a client certificate.
    command -v pk12util >/dev/null || install libnss3-tools || true
}

# Fetches the package lists, which dev/servers/install needs. Only root can do this. Lists that are older than a day are fetched
# again, because they may name an outdated minor release of PostgreSQL. Every update writes to the directory `partial`.
require_package_lists() {
    command -v apt-cache >/dev/null || return 0
    if ! apt-cache show etcd-server >/dev/null 2>&1 ||
        [[ $(id -u) = 0 && -z $(find /var/lib/apt/lists/partial -maxdepth 0 -mtime -1 2>/dev/null) ]]; then
        apt-get -qq update >&2 || true
    fi
}

find_postgresql() {
    local directory
    command -v initdb >/dev/null && command -v pg_rewind >/dev/null && return 0
    while read -r directory; do
        if [ -x "$directory/initdb" ]; then
            PATH=$PATH:$directory
            return 0
        fi
    done < <(ls -d /usr/lib/postgresql/*/bin /usr/pgsql-*/bin 2>/dev/null | sort -rV)
    return 1
}

# Sets `user` to the account that runs the members, because PostgreSQL refuses to run as root. Empty if the caller is not root.
find_member_user() {
    user=
    if [ "$(id -u)" = 0 ]; then
        user=nobody
        ! id postgres >/dev/null 2>&1 || user=postgres
    fi
}

# run_as_user COMMAND...: runs a command as `user` with HOME=$folder, or as the caller if `user` is empty.
run_as_user() {
    if [ -n "$user" ]; then
        setpriv --reuid="$user" --regid="$(id -g "$user")" --init-groups env HOME="$folder" "$@"
    else
        "$@"
    fi
}
