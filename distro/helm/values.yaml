# SPDX-License-Identifier: Apache-2.0
# The settings of the chart. docs/start/helm.md explains how to install and change a cluster.

# The number of members. Three survive the loss of one, and five the loss of two. Change it with "helm upgrade", not
# with "kubectl scale". A majority of the present members must remain: 5 -> 3 is possible, 3 -> 1 is not.
replicas: 3

image:
  # Build the image, and push it to a registry that the nodes can reach: see docs/start/install.md.
  repository: kvorum
  # The default is the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# More flags, such as --auto-compaction-retention=1h. Without that flag, clients must compact the history.
extraArgs: []
# More options for Java, such as -Xmx2g.
javaOptions: ""
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Half of the memory limit is for the heap. 1 GiB is enough for two million short keys.
resources:
  requests:
    cpu: 250m
    memory: 1Gi
  limits:
    memory: 1Gi

# Kubernetes does not allow a later change of the size or the class in a StatefulSet.
storage:
  # Room for the quota of 2 GiB, a copy during a defragmentation, the log, and files that a repair sets aside.
  size: 10Gi
  # The default is the default class of the cluster.
  className: ""
  # What happens to the volume of a member that is scaled away, and to all volumes at "helm uninstall": Retain or
  # Delete.
  whenScaled: Retain
  whenDeleted: Retain

# A port uses TLS if it has a secretName or an issuerRef.
#   secretName: a secret with tls.crt, tls.key and ca.crt, for all members
#   issuerRef: an issuer of cert-manager, such as {kind: Issuer, name: my-ca}, which then creates that secret
tls:
  client:
    secretName: ""
    issuerRef: {}
    # Whether clients need a certificate of the authority in ca.crt.
    requireCertificate: true
    # More names for the certificate of cert-manager.
    extraDnsNames: []
  # Decide this before the installation, because it is a part of the members' URLs.
  peer:
    secretName: ""
    issuerRef: {}

# The continuous backup: see docs/operate/backup.md. An empty value leaves the default of its flag.
backup:
  # Such as s3://bucket/prefix, or file:///backup with a shared volume in extraVolumes. One place for each cluster.
  target: ""
  # Public keys of age (age1...), to which the backup is encrypted.
  recipients: []
  # A secret whose key "identity" has the private key of one recipient. Members need it to read an encrypted backup:
  # for verifyInterval, for restoreIfEmpty, and to undo changes from before the last compaction.
  identitySecretName: ""
  # A secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and other such variables. For a web identity, use
  # serviceAccount instead.
  credentialsSecretName: ""
  # The time between two trial restores by a member, such as 24h. The volumes then need room for one more database.
  verifyInterval: ""
  retention:
    # How far back every moment can be restored, such as 72h.
    log: ""
    # How long older images are kept, such as 2160h.
    age: ""
    # How many of the newest images are kept, whatever their age.
    count: null
  # If all volumes are empty, restore the cluster from the target instead of bootstrap a new one.
  restoreIfEmpty: false

# Only the credentials of a cloud need an account. The pods get no token for the API server.
serviceAccount:
  # Whether the chart creates the account.
  create: false
  # The default is the name of the StatefulSet if the chart creates it, and otherwise the default of the namespace.
  name: ""
  # Such as {eks.amazonaws.com/role-arn: "arn:aws:iam::123456789012:role/backup"}.
  annotations: {}

service:
  type: ClusterIP
  annotations: {}

# required: each member needs a node of its own. preferred: members share a node if they must.
antiAffinity: required
nodeAffinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}

# The members may run as any user. On OpenShift, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65534
  runAsGroup: 65534
  fsGroup: 65534
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

monitoring:
  # A PodMonitor for the Prometheus operator.
  podMonitor: false
  # A PrometheusRule with the alerts. They cover all clusters that Prometheus scrapes, so one release is enough.
  alerts: false
  # A ConfigMap with the dashboard, labelled for the sidecar of Grafana.
  dashboard: false
  # Labels by which Prometheus selects these objects, such as {release: prometheus}.
  labels: {}

clusterDomain: cluster.local
