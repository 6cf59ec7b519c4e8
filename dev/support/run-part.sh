# Sourced by ./check: runs the parts of dev/parts.sh, and keeps their results in target/check/NAME/.

parts=()
declare -A tier_of stage_of command_of pattern_for taken

part() {
    parts+=("$1")
    if [ "$4" = tests ]; then
        pattern_for[$1]="^${taken[$5]:-}.*($6)"
        taken[$5]+="(?!.*($6))"
        set -- "${@:1:5}" "${pattern_for[$1]}" "${@:7}"
    fi
    tier_of[$1]=$2 stage_of[$1]=$3 command_of[$1]=$(printf '%q ' "${@:4}")
}

# tagged TAG: prints the pattern for the classes that declare the tag or extend such a class. With it a small part starts no test JVM
# in the other modules.
tagged() {
    local classes=none previous=''
    while [ "$classes" != "$previous" ]; do
        previous=$classes
        classes=$(grep -rlP --include='*.java' --exclude-dir={target,.git} "@Tag\(\"$1\"\)|extends ($classes)\b" . |
            grep -oP '\w+(?=\.java$)' | sort -u | paste -sd'|')
    done
    echo "/($classes)[.]java"
}

# subjects_with TAG: prints the directories of the cluster tests in which a test has the tag.
subjects_with() {
    grep -rlF --include='*Test.java' "@Tag(\"$1\")" dist/src/test/java/io/tamada/dist/cluster | grep -oP '/cluster/\K\w+(?=/)' | sort -u
}

. dev/parts.sh

# pattern_of MODULE...: prints the pattern for the paths in these modules, which are named as for Maven's -pl.
pattern_of() {
    local module directory included='' excluded=''
    for module in "$@"; do
        directory=$(sed -E 's|^[!-]||; s|^.*:(tamada-)?||; s|^\./||; s|/$||' <<<"$module")
        directory=$(source_files | grep -oP "^(testing/|examples/)?\Q$directory\E/(?=pom.xml)") || fail "no module $module; pom.xml lists them"
        if [[ $module == [-!]* ]]; then excluded+="(?!$directory)"; else included+="|$directory"; fi
    done
    echo "^$excluded(${included#|})"
}

# inputs NAME: prints a checksum of the part's command, the tools, the test servers and the source tree. It leaves out only what the
# part cannot read: the tests of modules that it does not test.
inputs() {
    local tested=none
    [[ ! $1 =~ ^(build|lint|shellcheck)$ ]] || tested=
    [ -z "${pattern_for[$1]:-}" ] || tested=$(source_files | grep -P "${pattern_for[$1]}" | grep -oP '.*/src/test/' | sort -u | paste -sd'|')
    {
        echo "${command_of[$1]}"
        initdb --version
        cksum "$JAVA_HOME/release" "${TAMADA_SERVERS:-none}"/*/.recipe "$TAMADA_RELEASES"/*/.built 2>/dev/null || true
        command -v chromedriver {aarch64,x86_64}-linux-gnu-gcc || true
        source_files | grep -P "^(?!.*/src/test/)|^($tested)" | xargs -d '\n' cksum
    } | sha256sum
}

# run_parts NAMES RESUME: runs each part, unless RESUME is set and it has passed on the same inputs.
run_parts() {
    local name results checksum result since
    for name in $1; do
        results=target/check/$name since=$SECONDS result=ok
        checksum=$(inputs "$name")
        if [ -n "$2" ] && [ -e "$results/passed" ] && [ "$(<"$results/passed")" = "$checksum" ]; then
            result="passed earlier on the same inputs"
        else
            rm -rf "$results"
            mkdir -p "$results"
            say "" "== $name"
            eval "${command_of[$name]}" || case $? in
                77) result="skipped: not possible on this host; see the reason above" ;;
                *) result="FAILED (exit code $?)" ;;
            esac
            [ "$result" != ok ] || echo "$checksum" >"$results/passed"
        fi
        printf '%-20s %5d s  %s\n' "$name" $((SECONDS - since)) "$result" >"$results/result"
    done
}

# results NAMES: prints each part's line of the summary, with its failed and skipped tests.
results() {
    local name
    for name in $1; do
        if cat "target/check/$name/result" 2>/dev/null; then
            cat "target/check/$name/notes" 2>/dev/null || true
        else
            printf '%-29s %s\n' "$name" "FAILED (did not run)"
        fi
    done
}

# slowest NAMES: prints the test classes of these parts that took longest. Classes run side by side, so their times overlap.
slowest() {
    local each
    for each in $1; do
        sed "s/\$/ $each/" "target/check/$each/times" 2>/dev/null || true
    done | sort -rn | awk 'NR == 1 { print "The slowest test classes:" } NR <= 10 { printf "%5d s  %s (%s)\n", $1, $2, $3 }'
}

# The commands that parts use.

build() {
    build_begins &&
        mvn --threads 1C --batch-mode --no-transfer-progress --show-version -DskipTests -Dmaven.source.skip "$@" package &&
        build_ended || return
    # With options the distribution may be incomplete, and must not be reused.
    [ $# = 0 ] || rm "$build_stamp"
}

tests() {
    [ "${tier_of[$name]}" != full ] || set -- "$1" "$2" -Dtests.timeoutSeconds=9000 "${@:3}"
    dev/support/run-tests "$name" "$@"
}

as_root() {
    [ "$(id -u)" = 0 ] || { say "This part needs root." && return 77; }
    ./demo --build && "$@"
}

publish() { rm -rf target/published && dev/release/publish target/published; }
