{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if .Values.networkPolicy.enabled }}
{{- $name := include "kvorum.fullname" . }}
{{- $members := dict "matchLabels" (include "kvorum.selector" . | fromYaml) | toJson }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name | quote }}
  {{- include "kvorum.metadata" (dict "root" $) | nindent 2 }}
spec:
  podSelector: {{ $members }}
  # Outgoing connections stay open, for DNS, object storage and tracing.
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 2379}, {port: 2380}]
      from:
        - podSelector: {{ $members }}
    - ports: [{port: 2379}]
      {{- if not .Values.networkPolicy.allowExternal }}
      from:
        - podSelector: {matchLabels: {"{{ $name }}-client": "true"}}
      {{- end }}
    # Metrics and health checks.
    - ports: [{port: 2381}]
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
