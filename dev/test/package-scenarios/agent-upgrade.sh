# shellcheck shell=bash disable=SC2154 # sourced by dev/test/package-hosts, which sets the variables
# Goes from the package of the last release to this one, member by member, as docs/upgrades.md says for a cluster that is not paused.
. dev/test/package-scenarios/lib/writer.sh

boot_installed
say "Forming a cluster of the last release"
for host in "${members[@]}"; do
    on "$host" dpkg --install /earlier.deb >/dev/null 2>&1
    configure "$host"
    on "$host" systemctl --quiet --no-block enable --now tamada
done
eventually has_standbys 2
start_writer

# upgrade HOST
upgrade() {
    say "Upgrading node$1"
    on "$1" dpkg --install /tamada.deb >/dev/null
    writes_go_on
    on "$1" systemctl reload tamada
    on "$1" systemctl restart tamada
    eventually has_standbys 2
    writes_go_on
}
switch_over() { on "$1" tamadactl --strict-exit -c /etc/tamada/node.yml switchover demo --candidate "node$1" --force; }

leader=$(primary)
for host in "${members[@]}"; do
    [ "$host" = "$leader" ] || upgrade "$host"
done
successor=$((leader % 3 + 1))
eventually switch_over "$successor"
eventually has_standbys 2
upgrade "$leader"
nothing_is_lost
version=$(dpkg-deb --field "$root/tamada.deb" Version)
runs_new_version() { [ "$(on 1 tamadactl version demo | grep -c "^node.: Tamada $version")" = 3 ]; }
eventually runs_new_version
say "All $(wc -l <"$work/promised") acknowledged rows are there"
