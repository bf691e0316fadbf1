{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
# The client service. It routes only to ready members.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "kvorum.fullname" . | quote }}
  {{- include "kvorum.metadata" (dict "root" $ "annotations" .Values.service.annotations) | nindent 2 }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "kvorum.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
---
# Gives each member its host name. A member needs it before it can become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "kvorum.fullname" . }}-members
  {{- include "kvorum.metadata" (dict "root" $) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "kvorum.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
