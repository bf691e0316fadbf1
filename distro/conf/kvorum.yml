# SPDX-License-Identifier: Apache-2.0
# An example for --config-file. The keys are the names of flags; durations are in nanoseconds. The settings for TLS are
# indented below client-transport-security and peer-transport-security, as in etcd.
# With --config-file, all other flags and environment variables are ignored.
name: default
data-dir: default.etcd
listen-client-urls: http://localhost:2379
advertise-client-urls: http://localhost:2379
shell-socket: true
log-level: info
log-outputs: [default]
