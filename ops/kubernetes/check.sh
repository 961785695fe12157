#!/usr/bin/env bash
# Checks the files for Kubernetes. A real API server accepts both overlays with Kubernetes'
# strictest rules for pods. The real controllers show that a new image alone restarts no node, that a drain waits for a
# node that is not ready, and that the pages are served without a ready node. No pod is run.
#
# All servers listen on 127.0.0.1 and end with this script.
set -euo pipefail
cd "$(dirname "$0")"

say() { printf '%s\n' "$*" >&2; }

tools=${XDG_CACHE_HOME:-$HOME/.cache}/tally/kubernetes
PATH=$tools/bin:$PATH
needed=(kubectl kube-apiserver kube-controller-manager etcd)
if [ "$(command -v "${needed[@]}" | wc -l)" -lt ${#needed[@]} ]; then
    if ! command -v micromamba >/dev/null; then
        say "skipped: Kubernetes # needs ${needed[*]}; install them, or micromamba"
        if [ -n "${TALLY_STRICT:-}" ]; then exit 69; else exit 77; fi
    fi
    say "installing Kubernetes' programs in $tools"
    micromamba create --yes --quiet --prefix "$tools" --channel conda-forge \
        kubernetes-server kubernetes-client etcd >&2
fi

work=$(mktemp -d)
started=()
finish() {
    if [ ${#started[@]} -gt 0 ]; then kill "${started[@]}" && wait "${started[@]}" || true; fi 2>/dev/null
    rm -rf "$work"
}
trap finish EXIT
# Starts a program in the background, with its own log file.
start() {
    "$@" >"$work/$1.log" 2>&1 &
    started+=($!)
}
# Waits for a condition. If it fails, prints what it waited for.
until_true() {
    local what=$1 end=$((SECONDS + 60))
    shift
    until "$@" >/dev/null 2>&1; do
        if [ $SECONDS -ge $end ]; then
            say "waited a minute until $what"
            tail -n 5 "$work"/*.log >&2
            exit 1
        fi
        sleep 0.2
    done
}

read -r clients peers server < <(python3 -c '
import socket
sockets = [socket.socket() for _ in range(3)]
for s in sockets: s.bind(("127.0.0.1", 0))
print(*(s.getsockname()[1] for s in sockets))')
start etcd --data-dir "$work/etcd" --unsafe-no-fsync \
    --listen-client-urls "http://127.0.0.1:$clients" --advertise-client-urls "http://127.0.0.1:$clients" \
    --listen-peer-urls "http://127.0.0.1:$peers" --initial-advertise-peer-urls "http://127.0.0.1:$peers" \
    --initial-cluster "default=http://127.0.0.1:$peers"
openssl genrsa -out "$work/accounts.key" 2048 2>/dev/null
token=$(openssl rand -hex 16)
printf '%s,check,check,system:masters\n' "$token" >"$work/tokens"
start kube-apiserver --etcd-servers "http://127.0.0.1:$clients" --bind-address 127.0.0.1 --secure-port "$server" \
    --cert-dir "$work/certificates" --token-auth-file "$work/tokens" --authorization-mode RBAC \
    --service-account-issuer https://kubernetes.default.svc --service-account-key-file "$work/accounts.key" \
    --service-account-signing-key-file "$work/accounts.key" --endpoint-reconciler-type none \
    --service-cluster-ip-range 10.96.0.0/16
export KUBECONFIG=$work/config
cat >"$KUBECONFIG" <<CONFIG
apiVersion: v1
kind: Config
clusters: [{ name: check, cluster: { server: "https://127.0.0.1:$server", insecure-skip-tls-verify: true } }]
users: [{ name: check, user: { token: $token } }]
contexts: [{ name: check, context: { cluster: check, user: check } }]
current-context: check
CONFIG
until_true "the API server was ready" kubectl get --raw /readyz
start kube-controller-manager --kubeconfig "$KUBECONFIG" --bind-address 127.0.0.1 --secure-port 0 --leader-elect=false \
    --controllers statefulset-controller,serviceaccount-controller,disruption-controller,endpoints-controller

# Each pod with its unique id.
pods() { kubectl --namespace "$1" get pods --output 'jsonpath={range .items[*]}{.metadata.name} {.metadata.uid}{"\n"}{end}'; }
has_three_pods() { [ "$(pods "$1" | wc -l)" = 3 ]; }
image_of() { kubectl --namespace "$1" get pod "$2" --output 'jsonpath={.spec.containers[0].image}'; }
# Whether the controller has processed the newest version of each StatefulSet.
is_settled() {
    local seen
    seen=$(kubectl --namespace "$1" get statefulsets --output \
        'jsonpath={range .items[*]}{.metadata.generation}={.status.observedGeneration} {end}')
    for one in $seen; do [ "${one%=*}" = "${one#*=}" ] || return 1; done
}
runs_image() { [ "$(image_of "$1" "$2")" = "$3" ]; }
# Assigns node `n$2` to a machine that does not exist. Services ignore pods without one.
place() {
    printf '{"apiVersion": "v1", "kind": "Binding", "metadata": {"name": "tally-n%s-0"}, "target": {"name": "m%s"}}' "$2" "$2" |
        kubectl create --raw "/api/v1/namespaces/$1/pods/tally-n$2-0/binding" --filename - >/dev/null
}
# No machine runs the pods, so this sets the status of node `n$2`. `$3` is True if it is ready.
set_ready() {
    kubectl --namespace "$1" patch pod "tally-n$2-0" --subresource status --patch \
        '{"status": {"phase": "Running", "podIP": "10.0.0.'"$2"'", "conditions": [{"type": "Ready", "status": "'"$3"'"}]}}' >/dev/null
}
# Whether a service sends callers to this many pods.
serves_by() {
    [ "$(kubectl --namespace "$1" get endpoints "$2" --output 'jsonpath={.subsets[*].addresses[*].ip}' | wc -w)" = "$3" ]
}
counts_healthy() { [ "$(kubectl --namespace "$1" get pdb tally --output 'jsonpath={.status.currentHealthy}')" = "$2" ]; }
may_evict() {
    printf '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}' "$2" |
        kubectl create --raw "/api/v1/namespaces/$1/pods/$2/eviction?dryRun=All" --filename - >/dev/null 2>&1
}

# A node that has not rejoined gets no programs' calls and keeps the others from being evicted. The pages stay.
check_readiness() {
    local namespace=$1 probes
    probes=$(kubectl --namespace "$namespace" get pods --output 'jsonpath={..readinessProbe.httpGet.path}')
    if [ "$probes" != "/readyz /readyz /readyz" ]; then
        say "$namespace: with the probes $probes a node may be ready without the others"
        exit 1
    fi
    until_true "n1 could be evicted" may_evict "$namespace" tally-n1-0
    set_ready "$namespace" 2 False
    until_true "the budget counted two ready nodes" counts_healthy "$namespace" 2
    until_true "only two nodes got calls" serves_by "$namespace" tally 2
    if may_evict "$namespace" tally-n1-0; then
        say "$namespace: n1 may be evicted while n2 is not ready"
        exit 1
    fi
    for n in 1 3; do set_ready "$namespace" $n False; done
    until_true "no node got calls" serves_by "$namespace" tally 0
    until_true "n1 and n2 served the pages" serves_by "$namespace" tally-pages 2
    for n in 1 2 3; do set_ready "$namespace" $n True; done
}

for overlay in overlays/*; do
    namespace=tally-$(basename "$overlay")
    kubectl create namespace "$namespace" >/dev/null
    kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted >/dev/null
    kubectl apply --validate=strict --kustomize "$overlay" >/dev/null
    until_true "$namespace had three pods" has_three_pods "$namespace"
    for n in 1 2 3; do
        place "$namespace" $n
        set_ready "$namespace" $n True
    done
    check_readiness "$namespace"
    ports=$(kubectl --namespace "$namespace" get service tally-outside-n3 --output 'jsonpath={.spec.ports[*].port}')
    if [ "$ports" != "443 7100" ]; then
        say "$namespace: the second address on the cards has the ports $ports"
        exit 1
    fi
    before=$(pods "$namespace")

    kubectl kustomize "$overlay" | sed 's,image: registry.example/tally.*,image: registry.example/tally:next,' |
        kubectl apply --validate=strict --filename - >/dev/null
    until_true "the controller saw the new image" is_settled "$namespace"
    kubectl --namespace "$namespace" delete pod tally-n2-0 --grace-period 0 --force >/dev/null 2>&1
    until_true "n2 had the new image" runs_image "$namespace" tally-n2-0 registry.example/tally:next
    restarted=$(comm -13 <(sort <<<"$before") <(pods "$namespace" | sort) | cut -d ' ' -f 1)
    if [ "$restarted" != tally-n2-0 ]; then
        say "$namespace: a new image restarted" $restarted
        exit 1
    fi
    say "$overlay: valid; a new image restarts no node by itself; a drain keeps a majority"
done
