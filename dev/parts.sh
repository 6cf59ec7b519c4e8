# The parts of ./check, in their order: part NAME TIER STAGE COMMAND...
#
# A tier (quick, all, full) includes those before it. The stages are:
#   host        first, in the caller's tree and as the caller, who may be root
#   background  only computes, so it runs at the lowest priority beside the main stage
#   main        one after another
#   beside      mostly waits, so it runs beside the main stage
#   last        builds again, so nothing may run beside it
#
# `tests TAGS PATTERN` selects by JUnit tags and by the path of the source. Every test belongs to exactly one part.

part releases           full  host       dev/releases
part package            full  host       as_root dev/package-test
part image              full  host       as_root dev/image-test
part kubernetes         full  host       as_root dev/kubernetes/test
part power-loss         full  host       dev/power-test
part survival-delayed   full  host       as_root dev/chaos --survival --delay 20 --seconds 120 --seed 2
part chaos-disks        full  host       as_root dev/chaos --disks --quorum --only 'power loss,disk frozen,site lost,standby stalled' --seconds 90 --seed 3

part shellcheck         all   background dev/shellcheck
part lint               all   background dev/lint
part short-simulation   quick background dev/simulate --check --hours 5
part short-sweep        quick background dev/sweep --every 11 --only '^(three|two)-members/.*/0ms/'
part simulation         all   background dev/simulate --check --hours 100
part sweep              all   background dev/sweep --every 13
part long-sweep         full  background dev/sweep
part long-simulation    full  background dev/simulate --check

part unit               quick main       tests '!integration & !smoke & !full' .
part smoke              quick beside     tests 'smoke & !full' .
part host-faults        all   beside     tests 'integration & !smoke & !full' '^dist/.*/HostFaultSweep'
part servers             all   main       tests 'integration & !smoke & !full' '^(?!dist/)'
part clusters           all   main       tests 'integration & !smoke & !full' '^dist/(?!.*/HostFaultSweep)'

part examples           all   main       dev/examples
part demo               all   main       ./demo --check
part full-servers       full  main       tests full '^(?!dist/|pg-manager/)'
part full-postgresql    full  main       tests full '^pg-manager/(?!.*\dTest)'
part full-versions      full  main       tests full '^pg-manager/.*\dTest'
part full-clusters-a-d  full  main       tests full '^dist/.*/[A-D]'
part full-clusters-e-l  full  main       tests full '^dist/.*/[E-L]'
part full-clusters-m-o  full  main       tests full '^dist/.*/[M-O]'
part full-clusters-p-t  full  main       tests full '^dist/.*/[P-T]'
part full-clusters-u-z  full  main       tests full '^dist/.*/[U-Z]'
part pooler-demo        full  main       ./demo --pooler --check
part upgrade-demo       full  main       ./demo --upgrade --check
part earlier-programs   full  main       dev/compatibility-test
part chaos              full  main       dev/chaos --sync --seconds 45 --seed 1
part chaos-etcd         full  main       dev/chaos --etcd --quorum --seconds 45 --seed 2
part survival           full  main       dev/chaos --survival --seconds 90 --seed 1

part publish            full  last       publish
