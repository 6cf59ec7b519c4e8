# Sourced by the first process of the namespaces that dev/test/kubernetes/node has created.

# boot FOLDER PROGRAMS IMAGE: returns when the node can run pods.
boot() {
    [ $$ = 1 ] || fail "the node starts only in its own namespaces; run dev/test/kubernetes/node"
    local caller
    exec 3<"$3" {caller}<.
    isolate "$1" "$2"
    cd /run/node || exit
    connect
    make_credentials
    start_control_plane
    start_runtime
    start_kubelet
    make_volumes
    cd -P "/proc/self/fd/$caller" || exit
    exec 3<&- {caller}<&-
}

# isolate FOLDER PROGRAMS: mounts them on /run/node and /run/programs, and makes the host's files and kernel settings read-only.
isolate() {
    local names name setting
    hostname node1
    mount -t tmpfs tmpfs /run
    mkdir /run/{node,programs}
    mount --bind "$1" /run/node
    mount --bind -o ro "$2" /run/programs
    mkdir /run/node/{lib,log,tmp,sysctl,cni,plugins,volumes}
    chmod 755 /run/node

    # Mounted again in the cgroup namespace, each hierarchy shows only the node's subtree.
    mount -t sysfs -o ro sysfs /sys
    mount -t tmpfs tmpfs /sys/fs/cgroup
    while IFS=: read -r _ names _; do
        case $names in
            cpu | cpuacct | cpu,cpuacct | cpuset | memory | devices | freezer | blkio | pids | name=systemd) ;;
            *) continue ;;
        esac
        name=${names#name=}
        mkdir "/sys/fs/cgroup/$name"
        mount -t cgroup -o "${names/name=/none,name=}" cgroup "/sys/fs/cgroup/$name"
        [ "$name" != cpu,cpuacct ] || { ln -s "$name" /sys/fs/cgroup/cpu && ln -s "$name" /sys/fs/cgroup/cpuacct; }
    done </proc/self/cgroup

    # These settings belong to the whole host. The kubelet only compares them (protectKernelDefaults), and sees private files.
    for name in kernel vm fs; do
        mount --bind -o ro "/proc/sys/$name" "/proc/sys/$name"
    done
    for setting in vm/{overcommit_memory=1,panic_on_oom=0} kernel/{panic=10,panic_on_oops=1,keys/root_max{keys=1000000,bytes=25000000}}; do
        name=${setting%=*}
        echo "${setting#*=}" >"/run/node/sysctl/${name##*/}"
        [ ! -e "/proc/sys/$name" ] || mount --bind "/run/node/sysctl/${name##*/}" "/proc/sys/$name"
    done

    mount --bind /run/node/lib /var/lib
    mount --bind /run/node/log /var/log
    mount -o remount,bind,ro /
    mount --make-rshared /

    local libraries=(/run/programs/usr/lib/*-linux-gnu)
    export PATH=/run/programs/bin:/run/programs/usr/bin:$PATH:/usr/sbin:/sbin HOME=/run/node TMPDIR=/run/node/tmp \
        LD_LIBRARY_PATH=${libraries[0]} XTABLES_LIBDIR=${libraries[0]}/xtables KUBECONFIG=/run/node/kubeconfig
    unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
}

connect() {
    ip link set lo up
    ip link add br0 type bridge
    ip address add 10.77.0.1/24 dev br0
    ip link set br0 up
    ip route add default dev br0
    echo 1 >/proc/sys/net/ipv4/ip_forward
    cat >cni/node.conflist <<'END'
{"cniVersion": "0.4.0", "name": "node", "plugins": [{"type": "bridge", "bridge": "br0", "isGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "10.77.0.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]}
END
}

# One key pair serves every purpose, and one token every component. Pods use their service accounts.
make_credentials() {
    local token
    token=$(openssl rand -hex 16)
    openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=node1 -addext subjectAltName=IP:10.77.0.1,IP:10.96.0.1 \
        -keyout node.key -out node.crt 2>/dev/null
    (
        umask 077
        echo "$token,admin,admin,system:masters" >tokens.csv
        cat >kubeconfig <<END
apiVersion: v1
kind: Config
clusters: [{name: node, cluster: {server: 'https://10.77.0.1:6443', certificate-authority: /run/node/node.crt}}]
users: [{name: admin, user: {token: '$token'}}]
contexts: [{name: node, context: {cluster: node, user: admin}}]
current-context: node
END
    )
}

# daemon PROGRAM ARGUMENT...: logs to /var/log/PROGRAM.log.
daemon() { "$@" </dev/null >"/var/log/$1.log" 2>&1 3<&- & }

# await PROGRAM COMMAND...: repeats the command until it succeeds, which depends on that daemon.
await() {
    local end=$((SECONDS + 240))
    until "${@:2}" &>/dev/null; do
        [ $SECONDS -lt $end ] || fail "$1 is not ready after 240 s: $(tail -n 20 "/var/log/$1.log")"
        sleep 1
    done
}

start_control_plane() {
    daemon etcd --data-dir /var/lib/etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
    daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address 10.77.0.1 --service-cluster-ip-range 10.96.0.0/24 \
        --tls-cert-file node.crt --tls-private-key-file node.key --token-auth-file tokens.csv --authorization-mode RBAC \
        --service-account-key-file node.crt --service-account-signing-key-file node.key --service-account-issuer https://10.96.0.1 \
        --kubelet-preferred-address-types InternalIP --kubelet-client-certificate node.crt --kubelet-client-key node.key
    await kube-apiserver kubectl get --raw /readyz
    daemon kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 \
        --service-account-private-key-file node.key --root-ca-file node.crt --flex-volume-plugin-dir /run/node/plugins
    daemon kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0
}

# Starts containerd, and loads the pause image and the image on file descriptor 3.
start_runtime() {
    # The plugin `opt` would write to /opt, and an AppArmor profile would be loaded for the whole host.
    cat >containerd.toml <<'END'
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:latest"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {bin_dir = "/run/programs/usr/lib/cni", conf_dir = "/run/node/cni"}
END
    daemon containerd --config containerd.toml
    mkdir pause
    (
        cd pause || exit
        "${CC:-cc}" -static -x c -o pause - <<'END'
#include <signal.h>
#include <unistd.h>
static void stop(int signal) { _exit(0); }
int main(void) { signal(SIGTERM, stop); for (;;) pause(); }
END
        tar -cf layer.tar pause
        cat >config.json <<END
{"architecture": "$(dpkg --print-architecture)", "os": "linux", "config": {"Entrypoint": ["/pause"]},
  "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum layer.tar | cut -d' ' -f1)"]}}
END
        echo '[{"Config": "config.json", "Layers": ["layer.tar"], "RepoTags": ["localhost/pause:latest"]}]' >manifest.json
        tar -cf ../pause.tar manifest.json config.json layer.tar
    )
    await containerd ctr version
    ctr -n k8s.io images import pause.tar >/dev/null
    ctr -n k8s.io images import - <&3 >/dev/null
}

start_kubelet() {
    cat >kubelet.yaml <<'END'
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
protectKernelDefaults: true
failSwapOn: false
oomScoreAdj: 0
maxOpenFiles: 20000
resolvConf: ''
volumePluginDir: /run/node/plugins
evictionHard: {nodefs.available: 1%, imagefs.available: 1%}
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
authentication: {x509: {clientCAFile: /run/node/node.crt}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
END
    daemon kubelet --config kubelet.yaml --kubeconfig kubeconfig --node-ip 10.77.0.1
    # With 0, kube-proxy leaves the host's connection tracking settings alone.
    daemon kube-proxy --kubeconfig kubeconfig --proxy-mode iptables --cluster-cidr 10.77.0.0/24 --oom-score-adj 0 \
        --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
    await kubelet kubectl wait --for=condition=Ready node/node1 --timeout=5s
    await kube-controller-manager kubectl get serviceaccount default
    await kube-proxy iptables -t nat -S KUBE-SERVICES
}

# A released volume is not used again, so there are many.
make_volumes() {
    local name
    for name in volume-{1..30}; do
        mkdir "volumes/$name"
        cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: $name}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /run/node/volumes/$name}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node1]}]}]}}
END
    done | kubectl create -f - >/dev/null
}
