# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: kvorum
description: A self-repairing cluster of Kvorum, a key-value store with the etcd v3 API
type: application
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"
keywords: [etcd, key-value, raft]
annotations:
  licenses: Apache-2.0
