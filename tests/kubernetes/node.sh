#!/bin/sh
# Starts a one-node Kubernetes and runs main.py against it. .ci/kubernetes runs this script as the
# root of new namespaces, so the mounts and addresses below exist only there, and the daemons end
# when the script exits.
set -eu
work=$1
shift
state=$work/state
cd "$state"
export KUBECONFIG="$state/kubeconfig"
node_address=10.200.0.1
pod_network=10.201.0.0/16
service_network=10.202.0.0/24

start() { # PROGRAM ARGUMENT…
  "$@" >"logs/$1.log" 2>&1 </dev/null &
}

await() { # COMMAND…
  for _ in $(seq 180); do
    if "$@" >logs/await.log 2>&1; then return; fi
    sleep 1
  done
  printf '%s\n' "timed out: $*" "$(cat logs/await.log)" >&2
  exit 1
}

isolate_file_systems() {
  mount --make-rshared /
  mount -t tmpfs tmpfs /run
  mkdir -p logs/node var/lib/kubelet var/tmp volumes
  mount --bind var/lib /var/lib
  mount --bind var/tmp /var/tmp
  mount --bind logs/node /var/log
  # Hardened clusters mount volumes, including emptyDir volumes, with noexec.
  for directory in volumes /var/lib/kubelet; do
    mount --bind "$directory" "$directory"
    mount -o remount,bind,noexec "$directory"
  done
}

# Pods have point-to-point links to the node. Clients on the node resolve cluster names too.
create_network() {
  hostname node
  ip link set lo up
  ip link add node type bridge
  ip address add "$node_address/32" dev node
  ip link set node up
  ip route add "$service_network" dev node
  echo "nameserver $node_address" >resolv.conf
  printf '%s\n' '127.0.0.1 localhost' "$node_address node" >hosts
  mount --bind resolv.conf /etc/resolv.conf
  mount --bind hosts /etc/hosts
}

start_control_plane() {
  openssl genrsa -out accounts.key 2048 2>/dev/null
  token=$(openssl rand -hex 16)
  echo "$token,test,test,system:masters" >tokens.csv
  start etcd --data-dir etcd --unsafe-no-fsync
  # PodTopologyLabelsAdmission is on by default from Kubernetes 1.35.
  start kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir pki \
    --advertise-address "$node_address" --service-cluster-ip-range "$service_network" \
    --token-auth-file tokens.csv --authorization-mode RBAC \
    --service-account-issuer https://kubernetes.default.svc \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
    --kubelet-preferred-address-types InternalIP --feature-gates PodTopologyLabelsAdmission=true
  {
    kubectl config set-cluster test --server "https://$node_address:6443" --insecure-skip-tls-verify
    kubectl config set-credentials test --token "$token"
    kubectl config set-context test --cluster test --user test
    kubectl config use-context test
  } >/dev/null
  await kubectl get --raw /readyz
  start kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 \
    --service-account-private-key-file accounts.key --root-ca-file pki/apiserver.crt \
    --node-monitor-grace-period 10m --flex-volume-plugin-dir plugins
  start kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0
}

start_runtime() {
  mkdir cni
  cat >cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [
  {"type": "ptp", "ipam": {"type": "host-local", "subnet": "$pod_network", "routes": [{"dst": "0.0.0.0/0"}]}}]}
END
  cat >containerd.toml <<END
version = 2
[plugins."io.containerd.internal.v1.opt"]
  path = "$state/opt"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:test"
  cni = {bin_dir = "/usr/lib/cni", conf_dir = "$state/cni"}
  # A user namespace has none of these privileges.
  disable_apparmor = true
  disable_cgroup = true
  restrict_oom_score_adj = true
END
  start containerd --config containerd.toml
  await ctr version
  for image in pause gamut; do ctr --namespace k8s.io images import "$image.tar" >/dev/null; done
  rm pause.tar gamut.tar
}

start_node() {
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
clusterDomain: cluster.local
clusterDNS: [$node_address]
resolvConf: ""
volumePluginDir: $state/plugins
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
# Changed Secrets reach the pods within seconds instead of a minute.
syncFrequency: 5s
# Rootless mode, without control groups.
featureGates: {KubeletInUserNamespace: true}
cgroupsPerQOS: false
enforceNodeAllocatable: []
localStorageCapacityIsolation: false
failSwapOn: false
# The images cannot be pulled again, and the machine's other users must not cause evictions.
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 1Mi}
END
  # Names are cached for 30 seconds, as in many clusters.
  cat >Corefile <<END
. {
  bind $node_address
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $KUBECONFIG test
    ttl 30
  }
  cache 30
}
END
  start kubelet --kubeconfig kubeconfig --config kubelet.yaml --node-ip "$node_address" \
    --node-labels topology.kubernetes.io/zone=zone-a
  start kube-proxy --kubeconfig kubeconfig --cluster-cidr "$pod_network" --conntrack-max-per-core 0 \
    --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0 --oom-score-adj 0
  start coredns -conf Corefile
  await kubectl wait --for condition=Ready node/node
  await kubectl get serviceaccount default
}

isolate_file_systems
create_network
printf '%s\n' "== build the image"
sh "$work/test/image.sh" "$work/release" >logs/image.log 2>&1 || {
  cat logs/image.log >&2
  exit 1
}
printf '%s\n' "== start Kubernetes"
start_control_plane
start_runtime
start_node
python3 -B -u "$work/test/main.py" "$@"
