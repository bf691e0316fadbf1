{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $name := include "kvorum.fullname" . }}
{{- $labels := .Values.monitoring.labels }}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name | quote }}
  {{- include "kvorum.metadata" (dict "root" $ "labels" $labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "kvorum.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      # The alerts and the dashboard expect one job for each cluster, with "kvorum" in its name.
      relabelings:
        - {action: replace, targetLabel: job, replacement: "kvorum/{{ .Release.Namespace }}/{{ $name }}"}
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name | quote }}
  {{- include "kvorum.metadata" (dict "root" $ "labels" $labels) | nindent 2 }}
spec:
  {{- .Files.Get "monitoring/prometheus-alerts.yml" | required "the chart lacks its directory monitoring" | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  {{- include "kvorum.metadata" (dict "root" $ "labels" (merge (dict "grafana_dashboard" "1") $labels)) | nindent 2 }}
data:
  kvorum.json: |
    {{- .Files.Get "monitoring/grafana-dashboard.json" | required "the chart lacks its directory monitoring" | nindent 4 }}
{{- end }}
