{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{- define "kvorum.name" -}}
{{ .Values.nameOverride | default "kvorum" | trunc 63 | trimSuffix "-" }}
{{- end -}}

{{/* The name of the StatefulSet and of the client service. Kubernetes adds 11 characters for a label of at most 63. */}}
{{- define "kvorum.fullname" -}}
{{- $name := include "kvorum.name" . -}}
{{- $name = contains $name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $name) -}}
{{- .Values.fullnameOverride | default $name | replace "." "-" | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{- define "kvorum.selector" -}}
app.kubernetes.io/name: {{ include "kvorum.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "kvorum.labels" -}}
{{ include "kvorum.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* A map whose values are templates, for the list of the root context and the map. Returns JSON. */}}
{{- define "kvorum.expand" -}}
{{- $expanded := dict -}}
{{- range $key, $value := last . }}{{ $_ := set $expanded $key (tpl $value (first $)) }}{{ end -}}
{{ toJson $expanded }}
{{- end -}}

{{/* The metadata of an object except its name, for a dict of "root", and optionally "labels" and "annotations". */}}
{{- define "kvorum.metadata" -}}
{{- $labels := include "kvorum.expand" (list .root .root.Values.commonLabels) | fromJson -}}
{{- $annotations := include "kvorum.expand" (list .root .root.Values.commonAnnotations) | fromJson -}}
{{- $selector := include "kvorum.selector" .root | fromYaml -}}
{{- $defaults := include "kvorum.labels" .root | fromYaml -}}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- merge $selector (.labels | default dict) $labels $defaults | toYaml | nindent 2 }}
{{- with merge (dict) (.annotations | default dict) $annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{- define "kvorum.image" -}}
{{- $image := .Values.image -}}
{{- $tag := $image.tag -}}
{{- if kindIs "float64" $tag }}{{ $tag = int64 $tag }}{{ end -}}
{{- if kindIs "int64" $tag }}{{ $tag = toString $tag }}{{ end -}}
{{- with .Values.global.imageRegistry | default $image.registry }}{{ trimSuffix "/" . }}/{{ end -}}
{{ $image.repository }}{{ with $image.digest }}@{{ . }}{{ else }}:{{ $tag | default $.Chart.AppVersion }}{{ end }}
{{- end -}}

{{/* A security context, for a value that may have the field "enabled". */}}
{{- define "kvorum.securityContext" -}}
{{- $context := . | default dict -}}
{{ dig "enabled" true $context | ternary (omit $context "enabled") dict | toYaml }}
{{- end -}}

{{/* The pull secrets, as the items of a list. A value is a name, or an object with a name. */}}
{{- define "kvorum.pullSecrets" -}}
{{- $names := list -}}
{{- range concat (.Values.global.imagePullSecrets | default list) (.Values.image.pullSecrets | default list) -}}
{{- if kindIs "map" . }}{{ $names = append $names .name }}{{ else }}{{ $names = append $names . }}{{ end -}}
{{- end -}}
{{- range uniq $names }}
- name: {{ quote . }}
{{- end }}
{{- end -}}

{{/* The rules for the value antiAffinity. */}}
{{- define "kvorum.antiAffinity" -}}
{{- $others := dict "matchLabels" (include "kvorum.selector" . | fromYaml) | toJson -}}
{{- if eq .Values.antiAffinity "required" }}
requiredDuringSchedulingIgnoredDuringExecution:
  - {topologyKey: kubernetes.io/hostname, labelSelector: {{ $others }}}
{{- end }}
preferredDuringSchedulingIgnoredDuringExecution:
  {{- if eq .Values.antiAffinity "preferred" }}
  - weight: 100
    podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {{ $others }}}
  {{- end }}
  - weight: 50
    podAffinityTerm: {topologyKey: topology.kubernetes.io/zone, labelSelector: {{ $others }}}
{{- end -}}

{{/* The host name of the client service. */}}
{{- define "kvorum.host" -}}
{{ include "kvorum.fullname" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* The domain in which each member has its host name. */}}
{{- define "kvorum.domain" -}}
{{ include "kvorum.fullname" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* The scheme of a port, for tls.client or tls.peer. */}}
{{- define "kvorum.scheme" -}}
{{ if or .secretName .issuerRef }}https{{ else }}http{{ end }}
{{- end -}}

{{/* The secret of a port, for the list of the root context and "client" or "peer". Empty without TLS. */}}
{{- define "kvorum.secret" -}}
{{- $root := first . -}}
{{- $tls := get $root.Values.tls (last .) -}}
{{- if $tls.secretName -}}
{{ $tls.secretName }}
{{- else if $tls.issuerRef -}}
{{ include "kvorum.fullname" $root }}-{{ last . }}-tls
{{- end -}}
{{- end -}}

{{/* The service account of the pods. Empty for the default of the namespace. */}}
{{- define "kvorum.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (.Values.serviceAccount.create | ternary (include "kvorum.fullname" .) "") }}
{{- end -}}

{{/* The flags for the values below "backup", as the items of a list. */}}
{{- define "kvorum.backupArgs" -}}
{{- $reads := or .restoreIfEmpty .verifyInterval -}}
{{- if and $reads (not .target) -}}
{{- fail "backup.restoreIfEmpty and backup.verifyInterval need backup.target" -}}
{{- end -}}
{{- if and $reads .recipients (not .identitySecretName) -}}
{{- fail "with backup.recipients, backup.restoreIfEmpty and backup.verifyInterval need backup.identitySecretName" -}}
{{- end -}}
{{- $flags := dict
  "backup-to" .target
  "backup-recipients" (join "," .recipients)
  "backup-identity-file" (empty .identitySecretName | ternary "" "/etc/kvorum/backup/identity")
  "backup-verify-interval" .verifyInterval
  "backup-retention-log" .retention.log
  "backup-retention-age" .retention.age
  "backup-retention-count" (int .retention.count)
  "restore-if-empty" .restoreIfEmpty -}}
{{- range $flag, $value := $flags }}
{{- if and $.target $value }}
- {{ printf "--%s=%v" $flag $value | quote }}
{{- end }}
{{- end }}
{{- end -}}
