# SPDX-License-Identifier: Apache-2.0
# What the commands of a page find when PagesTest runs them: the programs, the hosts 10.0.0.x, and the functions below.
# Runs in an empty folder, with a network and process ids of its own. So every process ends with this script.
# KVORUM_ROOT is the repository, and KVORUM_ETCD the folder with the programs of etcd, if there is one.
# shellcheck shell=bash
set -eu
shopt -s expand_aliases
ip link set lo up
ip route add local 10.0.0.0/24 dev lo
mkdir -p bin logs var/lib
ln -s "$KVORUM_ROOT/distro" distro
logs=$PWD/logs
programs=$KVORUM_ROOT/distro/target/kvorum/bin
export PATH=$PWD/bin:$programs:$KVORUM_ETCD:$PATH
# for a busy machine
export ETCD_ELECTION_TIMEOUT=3000 ETCD_BCRYPT_COST=4 ETCDCTL_DIAL_TIMEOUT=60s ETCDCTL_COMMAND_TIMEOUT=60s

# server NAME PROGRAM: creates a command that writes its arguments and its output to a log
server() {
    # shellcheck disable=SC2016 # the created script expands them
    printf '#!/bin/sh\necho "$ETCD_NAME $*" >"%s/$$"\nexec "%s" "$@" >>"%s/$$" 2>&1\n' "$logs" "$2" "$logs" >"$1"
    chmod +x "$1"
}
server kvorum "$programs/kvorum"
server bin/kvorum "$programs/kvorum"
server bin/etcd "$KVORUM_ETCD/etcd"
[ -n "$KVORUM_ETCD" ] || ln -s "$programs/kvorumctl" bin/etcdctl

# await PID TEXT: waits until the server has logged the text, or has ended
await() {
    while kill -0 "$1" 2>/dev/null && ! grep -qs "$2" "$logs/$1"; do sleep 0.2; done
}

# Waits until each server is ready, or has ended. Sets servers to their process ids.
settle() {
    jobs -lr >jobs.txt
    servers=$(awk '$4 ~ /^(\.\/)?(kvorum|etcd|unit)$/ { print $2 }' jobs.txt)
    for pid in $servers; do
        await "$pid" 'ready to \(serve\|proxy\) client requests\|started gRPC proxy'
        if head -n 1 "$logs/$pid" | grep -q -e --shell-socket; then await "$pid" 'serving the shell'; fi
    done
}

# stop [PATTERN]: stops the servers whose arguments match; by default, all
stop() {
    for pid in $servers; do
        if head -n 1 "$logs/$pid" | grep -q -e "${1:-}"; then
            kill "$pid" 2>/dev/null || true
            wait "$pid" || true
        fi
    done
}

# member PROGRAM NAME NUMBER FLAG...: starts a member on the host 10.0.0.NUMBER
member() {
    # shellcheck disable=SC2034 # eval uses it
    local host=http://10.0.0.$3
    eval "$1" '--name "$2" --data-dir "var/lib/$1-$2" \
        --listen-peer-urls "$host:2380" --initial-advertise-peer-urls "$host:2380" \
        --listen-client-urls "$host:2379" --advertise-client-urls "$host:2379" "${@:4}" &'
}

# bootstrap PROGRAM TOKEN NUMBER...: starts these of the initial members m1, m2 and m3
bootstrap() {
    for number in "${@:3}"; do
        member "$1" "m$number" "$number" --initial-cluster-token "$2" \
            --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380
    done
}

# unit NUMBER: runs a member with the settings that kvorum@.service has on the host 10.0.0.NUMBER
unit() {
    set -a
    eval "$(sed -n 's/^Environment=\(ETCD_\)/\1/p' distro/systemd/kvorum@.service)"
    eval "$(sed "/_URLS=/s/10.0.0.1/10.0.0.$1/; s,127.0.0.1,127.0.0.$1," distro/systemd/member.env)"
    ETCD_NAME=m$1 ETCD_DATA_DIR=var/lib/kvorum-m$1 exec kvorum
}

# dns DOMAIN: starts a DNS server for later members. Its only SRV record is localhost:2380.
dns() {
    java -XX:TieredStopAtLevel=1 org.kvorum.itests.support.SrvServer "_etcd-server._tcp.$1" 2380 dns-address &
    until [ -s dns-address ]; do
        kill -0 $! || return
        sleep 0.2
    done
    ETCD_DISCOVERY_DNS_SERVER=$(cat dns-address)
    export ETCD_DISCOVERY_DNS_SERVER
}

# Creates the files in /etc/kubernetes/pki/etcd that kubeadm creates.
pki() (
    mkdir -p etc/kubernetes/pki/etcd && cd etc/kubernetes/pki/etcd
    openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=etcd-ca -keyout ca.key -out ca.crt
    for name in server peer healthcheck-client; do
        openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=$name -keyout $name.key -out $name.crt \
            -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:false \
            -addext keyUsage=digitalSignature,keyEncipherment -addext subjectAltName=IP:127.0.0.1,IP:10.0.0.1
    done
)

# step COMMAND TEXT: runs a command of the page. It must succeed, and its output must contain the text.
steps=0
step() {
    echo "\$ $1"
    case $1 in
    ./mvnw\ * | itests/* | sudo\ *) echo '(not run)' && return ;;
    *--help) ;;
    kvorum | ./kvorum | kvorum\ * | ./kvorum\ * | etcd\ *) eval "${1%&} &" && return ;;
    bootstrap\ * | member\ *) eval "$1" && return ;;
    esac
    local output=output.$((steps += 1)) attempts=0
    settle
    until eval "$1" >"$output" 2>&1 </dev/null; do
        cat "$output"
        # These errors pass: the pages say so, or the machine is busy.
        grep -Eq 'unhealthy cluster|in sync with leader|leader changed|no leader|timed out|deadline exceeded' \
            "$output" || fail
        [ $((attempts += 1)) -lt 60 ] || fail
        sleep 1
    done
    cat "$output"
    [ -z "$2" ] || grep -qF -e "$2" "$output" || fail "The output lacks: $2"
}

fail() {
    echo "${1:-The command has failed.}"
    tail -n 5 "$logs"/*
    exit 1
}
