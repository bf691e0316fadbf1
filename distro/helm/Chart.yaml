# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: kvorum
description: A cluster of Kvorum, a server for the v3 API of etcd, that repairs itself
type: application
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"
keywords: [etcd, key-value, raft]
annotations:
  licenses: Apache-2.0
