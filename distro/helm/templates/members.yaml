{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $name := include "kvorum.fullname" . }}
{{- $scheme := include "kvorum.scheme" .Values.tls.peer }}
{{- $members := list }}
{{- range until (int .Values.replicaCount) }}
{{- $members = append $members (printf "%s-%d=%s://%s-%d.%s:2380" $name . $scheme $name . (include "kvorum.domain" $)) }}
{{- end }}

{{- /* Reject changes that would cause a loss of quorum. Without a connection to Kubernetes, lookup finds nothing. */}}
{{- with lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-members" $name) }}
{{- $present := splitList "," .data.members }}
{{- $majority := add1 (div (len $present) 2) }}
{{- if lt (len $members) $majority }}
{{- fail (printf "a cluster of %d members needs %d of them to remove the others: set replicaCount to at least %d" (len $present) $majority $majority) }}
{{- end }}
{{- if ne (first $present) (first $members) }}
{{- fail (printf "the URLs of the members cannot change, as from %s to %s: keep tls.peer and clusterDomain as they were" (first $present) (first $members)) }}
{{- end }}
{{- end }}
{{- /* Under another name, the release would replace its cluster with an empty one. */}}
{{- if .Release.IsUpgrade }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- $release := dig "annotations" "meta.helm.sh/release-name" "" .metadata }}
{{- $container := (first .spec.template.spec.containers).name }}
{{- if and (eq $release $.Release.Name) (eq $container "kvorum") (ne .metadata.name $name) }}
{{- if not (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name) }}
{{- fail (printf "the name of the cluster cannot change, as from %s to %s: keep nameOverride and fullnameOverride as they were" .metadata.name $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
# The desired members. They are not in the pod template, so a change restarts no member.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-members
  {{- include "kvorum.metadata" (dict "root" $) | nindent 2 }}
data:
  members: {{ join "," $members | quote }}
  # The same list for --members-file, which must end with a line break.
  members.txt: {{ join "," $members | printf "%s\n" | quote }}
