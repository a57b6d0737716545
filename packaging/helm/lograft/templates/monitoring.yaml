{{- include "lograft.fillValues" . -}}
{{- $name := include "lograft.name" . -}}
{{- $monitoring := .Values.monitoring -}}
{{- $hasTls := include "lograft.hasTls" . -}}
{{- if $monitoring.rules }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "lograft.metadata" (list . "") | nindent 2 }}
    {{- with $monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- .Files.Get "files/lograft-rules.yml" | nindent 2 }}
{{- end }}
{{- if $monitoring.serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "lograft.metadata" (list . "") | nindent 2 }}
    {{- with $monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "lograft.brokerLabels" . | nindent 6 }}
  endpoints:
    - port: http
      interval: {{ $monitoring.interval }}
      params: {detail: [topic]}
      relabelings:
        # The rules expect one job for each cluster, whose name begins with "lograft".
        - {action: replace, targetLabel: job, replacement: "lograft/{{ .Release.Namespace }}/{{ $name }}"}
        # A pod's address changes with each restart.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
      {{- if $hasTls }}
      scheme: https
      tlsConfig:
        serverName: {{ include "lograft.serviceHost" . }}
        ca: {secret: {name: {{ $name }}-user-prometheus, key: ca.crt}}
        cert: {secret: {name: {{ $name }}-user-prometheus, key: tls.crt}}
        keySecret: {name: {{ $name }}-user-prometheus, key: tls.key}
      {{- end }}
{{- if $hasTls }}
{{- $args := list "security" "role" "add" "viewer" "prometheus" }}
{{- $job := include "lograft.job" (dict "root" . "args" $args "admin" true "retries" 20) }}
---
# It is tried again until the brokers are up.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "lograft.metadata" (list . (print "-prometheus-" (sha256sum $job | trunc 8))) | nindent 2 }}
spec:
  {{- $job | nindent 2 }}
{{- end }}
{{- end }}
