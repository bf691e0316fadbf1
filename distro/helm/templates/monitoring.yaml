{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $name := include "kvorum.name" . }}
{{- $labels := merge (include "kvorum.labels" . | fromYaml) .Values.monitoring.labels | toYaml }}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  # The alerts expect the job "kvorum".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "kvorum.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  {{- .Files.Get "monitoring/prometheus-alerts.yml" | required "the chart lacks its directory monitoring" | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
    grafana_dashboard: "1"
data:
  kvorum.json: |
    {{- .Files.Get "monitoring/grafana-dashboard.json" | required "the chart lacks its directory monitoring" | nindent 4 }}
{{- end }}
