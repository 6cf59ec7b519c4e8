# shellcheck shell=bash disable=SC2034,SC2154 # sourced by dev/test/package-hosts, which shares the variables
# The first year of the cluster that docs/getting-started.md builds.
. dev/test/package-scenarios/lib/year.sh

prepare_host() { install_packages "$1"; }

say "Installing"
for host in "${members[@]}"; do
    create "$host" "$clean"
    prepare_host "$host"
done
block getting-started '2. Configure' | run 1
for host in "${members[@]}"; do
    start_member "$host" 1
done
password=$(setting .postgresql.authentication.superuser.password)
eventually is_healthy
block getting-started '3. Start' 2 | run 1
start_writer
live_through_the_year
