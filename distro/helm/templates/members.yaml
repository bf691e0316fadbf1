{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $name := include "kvorum.name" . }}
{{- $scheme := include "kvorum.scheme" .Values.tls.peer }}
{{- $members := list }}
{{- range until (int .Values.replicas) }}
{{- $members = append $members (printf "%s-%d=%s://%s-%d.%s:2380" $name . $scheme $name . (include "kvorum.domain" $)) }}
{{- end }}

{{- /* Reject changes that would cause a loss of quorum. Without a connection to Kubernetes, lookup finds nothing. */}}
{{- with lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-members" $name) }}
{{- $present := splitList "," .data.members }}
{{- $majority := add1 (div (len $present) 2) }}
{{- if lt (len $members) $majority }}
{{- fail (printf "a cluster of %d members needs %d of them to remove the others: set replicas to at least %d" (len $present) $majority $majority) }}
{{- end }}
{{- if ne (first $present) (first $members) }}
{{- fail (printf "the URLs of the members cannot change, as from %s to %s: keep tls.peer and clusterDomain as they were" (first $present) (first $members)) }}
{{- end }}
{{- end }}
# The desired members. They are not in the pod template, so a change restarts no member.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-members
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "kvorum.labels" . | nindent 4 }}
data:
  members: {{ join "," $members | quote }}
