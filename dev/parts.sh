# The parts of ./check, in their order: part NAME TIER STAGE COMMAND...
#
# A tier (quick, all, full) includes those before it. The stages are:
#   host        first, in the caller's tree and as the caller, who may be root
#   background  only computes, so it runs at the lowest priority beside the main stage
#   main        one after another
#   beside      mostly waits, so it runs beside the main stage, one after another
#   last        builds again, so nothing may run beside it
#
# `tests TAGS PATTERN` selects by JUnit tags and by the path of the source. Of the parts with the same tags, the first
# that matches gets the test, and the last gets the rest. So every test belongs to exactly one part.
#
# In the full tier each directory of cluster tests is a part, so that --resume repeats little after an interruption. In the tier
# `all` most directories have too few tests to keep three JVMs busy, so they share the part `clusters`.

part latest-release     all   host       dev/release/build-earlier --latest
part ansible-lint       all   host       dev/lint/ansible-lint
part releases           full  host       dev/release/build-earlier
part package            full  host       as_root dev/test/package getting-started two-members local-dcs agent-upgrade
part first-year         full  host       as_root dev/test/package first-year existing-server
part ansible            full  host       as_root dev/test/package ansible
part chores             full  host       as_root dev/test/package chores
part image              full  host       as_root dev/test/image
part kubernetes         full  host       as_root dev/test/kubernetes/test
part power-loss         full  host       dev/test/power-loss
part survival-delayed   full  host       as_root dev/chaos --survival --delay 20 --seconds 120 --seed 2
part chaos-disks        full  host       as_root dev/chaos --disks --quorum --only 'power loss,disk frozen,site lost,standby stalled' --seconds 90 --seed 3

part shellcheck         all   background dev/lint/shellcheck
part actionlint         all   background dev/lint/actionlint
part lint               all   background dev/lint/java
part javadoc            all   background dev/lint/javadoc
part simulation         all   background dev/simulate --check --hours 100
part sweep              all   background dev/sweep --every 19
part sample-sweep       all   background dev/sweep --every 13 --only '^(three|two)-members/.*/0ms/'
part long-sweep         full  background dev/sweep
part long-simulation    full  background dev/simulate --check
part mutants            full  background dev/simulate --mutants --check
# --full leaves these out, because long-simulation and long-sweep run the same seeds and steps among others.
samples='simulation sweep sample-sweep'

part unit               quick main       tests '!slow & !integration & !smoke & !full' . -Dtests.forks=1
part smoke              quick beside     tests 'smoke & !full' "$(tagged smoke)" -Dtests.forks=1
part slow-unit          all   main       tests 'slow & !integration & !smoke & !full' "$(tagged slow)"
part host-faults        all   beside     tests 'integration & !smoke & !full' /dist/cluster/hostfault/
part servers            all   main       tests 'integration & !smoke & !full' '^(?!dist/)'
part console            all   beside     tests 'integration & !smoke & !full' /dist/cluster/console/
part citus              all   beside     tests 'integration & !smoke & !full' /dist/cluster/citus/
part latest-data        all   beside     tests 'integration & !smoke & !full' /dist/cluster/release/
part clusters           all   main       tests 'integration & !smoke & !full' .
part examples           all   beside     dev/test/examples
part latest-programs    all   beside     dev/test/compatibility
part demo               all   main       ./demo --check

part full-versions      full  main       tests 'full & versions' "$(tagged versions)"
part full-postgresql    full  main       tests 'full & !versions' '^pg-manager/'
part full-servers       full  main       tests 'full & !versions' '^(?!dist/)'
for subject in $(subjects_with full); do
    part "full-$subject" full main tests 'full & !versions' "/dist/cluster/$subject/"
done
part full-distribution  full  main       tests 'full & !versions' .
part pooler-demo        full  main       ./demo --pooler --check
part upgrade-demo       full  main       ./demo --upgrade --check
part chaos              full  main       dev/chaos --sync --seconds 45 --seed 1
part chaos-etcd         full  main       dev/chaos --etcd --quorum --seconds 45 --seed 2
part survival           full  main       dev/chaos --survival --seconds 90 --seed 1

part publish            full  last       publish
