# SPDX-License-Identifier: Apache-2.0
# Chart settings; README.md lists them. See docs/start/helm.md for how to install and scale a cluster.

# The values that a parent chart shares with its subcharts.
global:
  # Overrides image.registry.
  imageRegistry: ""
  # Added to image.pullSecrets.
  imagePullSecrets: []
  # Overrides persistence.storageClass.
  storageClass: ""
  # Used if persistence.storageClass is empty.
  defaultStorageClass: ""

# Set these before you install. They cannot change later, because the name is part of the peer URLs and volume claims.
nameOverride: ""
fullnameOverride: ""

# For all objects and pods, but not for selectors and volume claims, which cannot change. Values may be templates.
commonLabels: {}
commonAnnotations: {}

# The number of members. Three members tolerate one failure, and five tolerate two. Change it with "helm upgrade", not
# with "kubectl scale". A quorum of the current members must remain: 5 -> 3 is possible, 3 -> 1 is not.
replicaCount: 3

image:
  # Build the image, and push it to a registry that the nodes can reach: see docs/start/install.md.
  registry: ""
  repository: kvorum
  # Defaults to the chart version.
  tag: ""
  # Overrides the tag, such as sha256:0a1b...
  digest: ""
  pullPolicy: IfNotPresent
  # The names of secrets.
  pullSecrets: []

# Additional flags, such as --auto-compaction-retention=1h. Without that flag, clients must compact the history.
extraArgs: []
# Additional JVM options, such as -Xmx2g.
javaOptions: ""
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# The heap is up to two thirds of the memory limit. 1 GiB is enough for three million short keys.
resources:
  requests:
    cpu: 250m
    memory: 1Gi
  limits:
    memory: 1Gi

# Kubernetes does not allow you to change these values of a StatefulSet later.
persistence:
  # With false, a member loses its data with its pod, and recovers from the others. If a majority of the pods is
  # replaced at once, the cluster is lost. Use it only for tests.
  enabled: true
  # Must fit the 2 GiB quota, a copy during defragmentation, the WAL, and files that a repair quarantines.
  size: 10Gi
  # Defaults to the cluster's default storage class. "-" selects volumes without a class.
  storageClass: ""
  accessModes: [ReadWriteOnce]
  annotations: {}
  labels: {}
  selector: {}

# Whether a member with an empty volume replaces itself without "kvorumctl repair approve". A roll-out with missing or
# wrong mounts then replaces all members, and can lose writes. Always on without persistence.
replaceIfEmpty: false

# What happens to the volumes when scaling down and on "helm uninstall": Retain or Delete.
persistentVolumeClaimRetentionPolicy:
  whenScaled: Retain
  whenDeleted: Retain

# A port uses TLS if it has a secretName or an issuerRef.
#   secretName: a secret with tls.crt, tls.key and ca.crt, for all members
#   issuerRef: a cert-manager issuer, such as {kind: Issuer, name: my-ca}, which then creates that secret
tls:
  client:
    secretName: ""
    issuerRef: {}
    # Whether clients need a certificate from the certificate authority (CA) in ca.crt.
    requireCertificate: true
    # Additional DNS names for the certificate that cert-manager issues.
    extraDnsNames: []
  # Set this before you install. It cannot change later, because the scheme is part of the peer URLs.
  peer:
    secretName: ""
    issuerRef: {}

# The continuous backup: see docs/operate/backup.md. An empty value uses the flag's default.
backup:
  # For example s3://bucket/prefix, or file:///backup with a shared volume in extraVolumes. Use one target per cluster.
  # With restoreIfEmpty, the directory must exist.
  target: ""
  # The age public keys (age1...) that the backup is encrypted to.
  recipients: []
  # A secret whose key "identity" has the private key of one recipient. Members need it to read an encrypted backup:
  # for verifyInterval, for restoreIfEmpty, and to undo changes from before the last compaction.
  identitySecretName: ""
  # A secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and related variables. For a web identity, use
  # serviceAccount instead.
  credentialsSecretName: ""
  # The interval between restore tests, such as 24h. The volumes then need free space for one more database.
  verifyInterval: ""
  retention:
    # The recovery window for point-in-time recovery, such as 72h.
    log: ""
    # How long older snapshots are kept, such as 2160h.
    age: ""
    # The number of most recent snapshots that are kept regardless of age.
    count: null
  # If all volumes are empty, restore the cluster from the target instead of bootstrapping a new one.
  # Implies replaceIfEmpty, with its risk.
  restoreIfEmpty: false

# A service account is needed only for cloud credentials. The pods get no API server token.
serviceAccount:
  # Whether the chart creates the service account.
  create: false
  # Defaults to the StatefulSet's name if create is true, and otherwise to the namespace's default service account.
  name: ""
  # For example {eks.amazonaws.com/role-arn: "arn:aws:iam::123456789012:role/backup"}.
  annotations: {}

service:
  type: ClusterIP
  annotations: {}

# Restricts incoming connections, if the cluster's network plugin enforces it. Only members reach the peer port.
networkPolicy:
  enabled: true
  # Only pods of the namespace with the label "FULLNAME-client: true" reach the client port. With true, everyone does.
  allowExternal: false
  # Additional ingress rules, such as for clients in other namespaces.
  extraIngress: []

# The PodDisruptionBudget. Set at most one limit; without any, one member may be unavailable. A limit that allows the
# loss of the quorum is rejected.
pdb:
  create: true
  minAvailable: ""
  maxUnavailable: ""

# required: each member needs its own node. preferred: members share a node if necessary.
antiAffinity: required
# The affinity of the pods. If it has a podAntiAffinity, that replaces the rules of antiAffinity.
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}

# The members may run as any user. On OpenShift, set the three ids to null.
podSecurityContext:
  enabled: true
  runAsNonRoot: true
  runAsUser: 65534
  runAsGroup: 65534
  fsGroup: 65534
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# The security context of the container.
securityContext:
  enabled: true
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
# Bitnami's name for securityContext. Its fields override those above.
containerSecurityContext: {}

monitoring:
  # A PodMonitor for the Prometheus Operator.
  podMonitor: false
  # A PrometheusRule with the alerts. They cover all clusters that Prometheus scrapes, so one release is enough.
  alerts: false
  # A ConfigMap with the dashboard, labelled for Grafana's sidecar.
  dashboard: false
  # Labels by which Prometheus selects these objects, such as {release: prometheus}.
  labels: {}

clusterDomain: cluster.local
