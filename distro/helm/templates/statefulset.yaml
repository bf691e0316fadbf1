{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $name := include "kvorum.fullname" . }}
{{- $domain := include "kvorum.domain" . }}
{{- $client := include "kvorum.scheme" .Values.tls.client }}
{{- $peer := include "kvorum.scheme" .Values.tls.peer }}
{{- $clientSecret := include "kvorum.secret" (list . "client") }}
{{- $labels := include "kvorum.expand" (list . .Values.commonLabels) | fromJson }}
{{- $annotations := include "kvorum.expand" (list . .Values.commonAnnotations) | fromJson }}
{{- $container := mergeOverwrite (dict) (deepCopy (.Values.securityContext | default dict)) (.Values.containerSecurityContext | default dict) }}
{{- range $field := list "fsGroup" "fsGroupChangePolicy" "supplementalGroups" "sysctls" }}
{{- if hasKey $container $field }}
{{- fail (printf "%s is not a field of a container's security context: set podSecurityContext.%s" $field $field) }}
{{- end }}
{{- end }}
{{- $peerSecret := include "kvorum.secret" (list . "peer") -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name | quote }}
  {{- include "kvorum.metadata" (dict "root" $) | nindent 2 }}
spec:
  replicas: {{ int .Values.replicaCount }}
  serviceName: {{ $name }}-members
  # No member is ready without the others, so they must start together.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy:
    {{- toYaml .Values.persistentVolumeClaimRetentionPolicy | nindent 4 }}
  selector:
    matchLabels:
      {{- include "kvorum.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "kvorum.selector" . | fromYaml) .Values.podLabels $labels | toYaml | nindent 8 }}
      {{- with merge (dict) .Values.podAnnotations $annotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- with include "kvorum.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: false
      # A service named etcd would add variables that look like flags.
      enableServiceLinks: false
      securityContext:
        {{- include "kvorum.securityContext" .Values.podSecurityContext | nindent 8 }}
      affinity:
        {{- $affinity := deepCopy .Values.affinity }}
        {{- if not (hasKey $affinity "podAntiAffinity") }}
        {{- $_ := set $affinity "podAntiAffinity" (include "kvorum.antiAffinity" . | fromYaml) }}
        {{- end }}
        {{- toYaml $affinity | nindent 8 }}
      {{- range $field := list "nodeSelector" "tolerations" "topologySpreadConstraints" "priorityClassName" }}
      {{- with get $.Values $field }}
      {{ $field }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- with include "kvorum.pullSecrets" . }}
      imagePullSecrets:
        {{- trim . | nindent 8 }}
      {{- end }}
      containers:
        - name: kvorum
          image: {{ include "kvorum.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/kvorum/data
            - --auto-repair
            {{- if or .Values.replaceIfEmpty (not .Values.persistence.enabled) }}
            - --replace-if-empty
            {{- end }}
            - --members-file=/etc/kvorum/cluster/members.txt
            - --initial-cluster=$(MEMBERS)
            - --initial-cluster-token={{ include "kvorum.host" . }}
            - --listen-client-urls={{ $client }}://0.0.0.0:2379
            - --advertise-client-urls={{ $client }}://$(POD_NAME).{{ $domain }}:2379
            - --listen-peer-urls={{ $peer }}://0.0.0.0:2380
            - --initial-advertise-peer-urls={{ $peer }}://$(POD_NAME).{{ $domain }}:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            {{- if $clientSecret }}
            - --cert-file=/etc/kvorum/client/tls.crt
            - --key-file=/etc/kvorum/client/tls.key
            {{- if .Values.tls.client.requireCertificate }}
            - --trusted-ca-file=/etc/kvorum/client/ca.crt
            - --client-cert-auth
            {{- end }}
            {{- end }}
            {{- if $peerSecret }}
            - --peer-cert-file=/etc/kvorum/peer/tls.crt
            - --peer-key-file=/etc/kvorum/peer/tls.key
            - --peer-trusted-ca-file=/etc/kvorum/peer/ca.crt
            - --peer-client-cert-auth
            # The same CA may also issue client certificates. They must not be accepted as peer certificates.
            - --peer-cert-allowed-hostname={{ $name }}-0.{{ $domain }}
            {{- end }}
            {{- with include "kvorum.backupArgs" .Values.backup }}
            {{- trim . | nindent 12 }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: MEMBERS
              valueFrom:
                configMapKeyRef: {name: {{ $name }}-members, key: members}
            # The root file system is read-only. The JVM caches are part of the container image.
            - name: KVORUM_CACHE_DIR
              value: /dev/null
            {{- with .Values.javaOptions }}
            - name: KVORUM_JAVA_OPTS
              value: {{ quote . }}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.backup.credentialsSecretName }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          # Ready means that the member votes and serves reads. A rolling restart waits for that.
          readinessProbe:
            httpGet: {port: metrics, path: /readyz}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          # A member that waits for others or is being repaired has only its peer port open, and must not be killed.
          # That port is closed while a member loads its data, at startup and after a repair: allow ten minutes.
          livenessProbe:
            tcpSocket: {port: peer}
            periodSeconds: 60
            timeoutSeconds: 5
            failureThreshold: 10
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- include "kvorum.securityContext" $container | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: data, mountPath: /var/lib/kvorum}
            - {name: tmp, mountPath: /tmp}
            - {name: members, mountPath: /etc/kvorum/cluster, readOnly: true}
            {{- if $clientSecret }}
            - {name: client-tls, mountPath: /etc/kvorum/client, readOnly: true}
            {{- end }}
            {{- if $peerSecret }}
            - {name: peer-tls, mountPath: /etc/kvorum/peer, readOnly: true}
            {{- end }}
            {{- if .Values.backup.identitySecretName }}
            - {name: backup-identity, mountPath: /etc/kvorum/backup, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- if not .Values.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
        - name: tmp
          emptyDir: {}
        - name: members
          configMap: {name: {{ $name }}-members}
        {{- with $clientSecret }}
        - name: client-tls
          secret: {secretName: {{ quote . }}}
        {{- end }}
        {{- with $peerSecret }}
        - name: peer-tls
          secret: {secretName: {{ quote . }}}
        {{- end }}
        {{- with .Values.backup.identitySecretName }}
        - name: backup-identity
          secret: {secretName: {{ quote . }}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- with .Values.persistence }}
  {{- if .enabled }}
  # Immutable, so it has none of the common labels and annotations.
  volumeClaimTemplates:
    - metadata:
        name: data
        {{- range $field := list "labels" "annotations" }}
        {{- with get $.Values.persistence $field }}
        {{ $field }}:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- end }}
      spec:
        accessModes: {{ toJson .accessModes }}
        {{- with coalesce $.Values.global.storageClass .storageClass $.Values.global.defaultStorageClass }}
        storageClassName: {{ eq . "-" | ternary "" . | quote }}
        {{- end }}
        {{- with .selector }}
        selector:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        resources:
          requests:
            storage: {{ .size }}
  {{- else if eq (int $.Values.replicaCount) 2 }}
  {{- fail "without persistence, two members lose their quorum permanently when one pod is replaced: set replicaCount to 3" }}
  {{- end }}
  {{- end }}
