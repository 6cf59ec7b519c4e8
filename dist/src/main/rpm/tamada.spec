# Packs the tree that dev/package has prepared for the .deb. It defines tamada_version, glibc_version and tree.
%global __os_install_post %{nil}
%global _build_id_links none

Name: tamada
Version: %{tamada_version}
Release: 1
Summary: High availability for PostgreSQL
License: Apache-2.0
AutoReqProv: no
Requires(pre): shadow-utils
Requires: coreutils, findutils, grep, openssl, glibc >= %{glibc_version}

%description
Elects a primary through a distributed configuration store (DCS), configures
the other nodes as its replicas, and fails over when the primary fails.
Compatible with Patroni's configuration, REST API and DCS keys.

Includes a Java runtime. The service is not started on installation.

%install
cp -a %{tree}/opt %{tree}/usr %{buildroot}

%pre
# The same user as that of the PostgreSQL packages.
getent group postgres >/dev/null || groupadd -r -g 26 postgres || groupadd -r postgres
getent passwd postgres >/dev/null ||
    useradd -r -M -N -g postgres -u 26 -d /var/lib/pgsql -s /bin/bash -c "PostgreSQL Server" postgres ||
    useradd -r -M -N -g postgres -d /var/lib/pgsql -s /bin/bash -c "PostgreSQL Server" postgres
rm -rf /opt/tamada/lib/*.aot /opt/tamada/lib/*.aot.making

# Runs last, when the jars of the previous release are gone. An upgrade restarts neither the agent nor PostgreSQL.
%posttrans
[ -e /var/lib/postgresql ] || install -d -o postgres -g postgres -m 0755 /var/lib/postgresql
[ -e /var/lib/tamada ] || install -d -o postgres -g postgres -m 0700 /var/lib/tamada
[ -e /etc/tamada ] || install -d -o root -g postgres -m 0750 /etc/tamada
if [ -r /opt/tamada/lib/classes.lst ]; then
    sh /opt/tamada/libexec/make-cache.sh || echo "No class cache was created, so the agent starts more slowly." >&2
fi
[ ! -d /run/systemd/system ] || systemctl daemon-reload || true

%preun
if [ "$1" = 0 ]; then
    rm -rf /opt/tamada/lib/*.aot /opt/tamada/lib/*.aot.making
    [ ! -d /run/systemd/system ] || systemctl disable --now tamada tamada-raft-voter tamada-softdog || true
fi

%files
%defattr(-,root,root)
/opt/tamada
/usr/bin/*
/usr/lib/systemd/system/*
/usr/share/bash-completion/completions/*
/usr/share/doc/tamada
/usr/share/fish/vendor_completions.d/*
/usr/share/man/man1/*
