{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $name := include "kvorum.fullname" . }}
{{- range $port := list "client" "peer" }}
{{- $tls := get $.Values.tls $port }}
{{- if $tls.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-{{ $port }}
  {{- include "kvorum.metadata" (dict "root" $) | nindent 2 }}
spec:
  secretName: {{ include "kvorum.secret" (list $ $port) }}
  issuerRef:
    {{- toYaml $tls.issuerRef | nindent 4 }}
  commonName: {{ $name }}-{{ $port }}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  dnsNames:
    - "*.{{ include "kvorum.domain" $ }}"
    {{- if eq $port "client" }}
    - {{ include "kvorum.host" $ }}
    - {{ $name }}.{{ $.Release.Namespace }}.svc
    - {{ $name }}.{{ $.Release.Namespace }}
    - {{ $name | quote }}
    - localhost
    {{- range $tls.extraDnsNames }}
    - {{ quote . }}
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
