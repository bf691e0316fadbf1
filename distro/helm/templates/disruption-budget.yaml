{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if .Values.pdb.create }}
{{- $members := int .Values.replicaCount }}
{{- $min := toString .Values.pdb.minAvailable }}
{{- $max := toString .Values.pdb.maxUnavailable }}
{{- if and $min $max }}
{{- fail "set only one of pdb.minAvailable and pdb.maxUnavailable" }}
{{- end }}
{{- $limit := coalesce $min $max "1" }}
{{- $pods := trimSuffix "%" $limit | atoi }}
{{- if hasSuffix "%" $limit }}
{{- /* Kubernetes rounds up. */}}
{{- $pods = div (add (mul $pods $members) 99) 100 }}
{{- end }}
{{- $evicted := empty $min | ternary $pods (sub $members $pods) }}
{{- if lt $evicted 0 }}
{{- fail (printf "pdb.minAvailable requires %d of %d members, which would block every node drain" $pods $members) }}
{{- end }}
{{- /* One eviction is always allowed: otherwise a cluster of one or two members would block every node drain. */}}
{{- if gt $evicted (max 1 (div (sub $members 1) 2)) }}
{{- fail (printf "pdb allows the eviction of %d of %d members, which would cause a loss of quorum" $evicted $members) }}
{{- end }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "kvorum.fullname" . | quote }}
  {{- include "kvorum.metadata" (dict "root" $) | nindent 2 }}
spec:
  {{ empty $min | ternary "maxUnavailable" "minAvailable" }}: {{ $limit }}
  selector:
    matchLabels:
      {{- include "kvorum.selector" . | nindent 6 }}
{{- end }}
