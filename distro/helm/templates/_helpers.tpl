{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* The name of the StatefulSet and of the client service. Kubernetes adds 11 characters for a label of at most 63. */}}
{{- define "kvorum.name" -}}
{{- $name := contains "kvorum" .Release.Name | ternary .Release.Name (printf "%s-kvorum" .Release.Name) -}}
{{- $name | replace "." "-" | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{- define "kvorum.selector" -}}
app.kubernetes.io/name: kvorum
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "kvorum.labels" -}}
{{ include "kvorum.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* The host name of the client service. */}}
{{- define "kvorum.host" -}}
{{ include "kvorum.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* The domain in which each member has its host name. */}}
{{- define "kvorum.domain" -}}
{{ include "kvorum.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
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
{{ include "kvorum.name" $root }}-{{ last . }}-tls
{{- end -}}
{{- end -}}

{{/* The service account of the pods. Empty for the default of the namespace. */}}
{{- define "kvorum.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (.Values.serviceAccount.create | ternary (include "kvorum.name" .) "") }}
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
