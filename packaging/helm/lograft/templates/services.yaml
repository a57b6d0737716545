{{- include "lograft.fillValues" . -}}
{{- $ports := .Values.ports -}}
# Clients inside Kubernetes bootstrap here.
apiVersion: v1
kind: Service
metadata:
  {{- include "lograft.metadata" (list . "") | nindent 2 }}
spec:
  selector:
    {{- include "lograft.brokerLabels" . | nindent 4 }}
  ports:
    - {name: grpc, port: {{ $ports.grpc }}}
    - {name: http, port: {{ $ports.http }}}
    - {name: kafka, port: {{ $ports.kafka }}}
    - {name: registry, port: {{ $ports.registry }}}
    {{- if .Values.rest.enabled }}
    - {name: rest, port: {{ .Values.rest.port }}}
    {{- end }}
---
# Gives each pod its name. Brokers must find each other before they can be ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "lograft.metadata" (list . "-brokers") | nindent 2 }}
    app.kubernetes.io/component: broker
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "lograft.brokerLabels" . | nindent 4 }}
  ports:
    - {name: grpc, port: {{ $ports.grpc }}}
    - {name: raft, port: {{ $ports.raft }}}
    - {name: http, port: {{ $ports.http }}}
    - {name: kafka, port: {{ $ports.kafka }}}
    - {name: registry, port: {{ $ports.registry }}}
    {{- if .Values.rest.enabled }}
    - {name: rest, port: {{ .Values.rest.port }}}
    {{- end }}
