{{- include "lograft.fillValues" . -}}
{{- $options := .Values.declareOptions -}}
{{- if and $options.deleteTopics (not $options.prune) }}
{{- fail "declareOptions.deleteTopics needs declareOptions.prune" }}
{{- end }}
{{- with .Values.declare }}
{{- $text := kindIs "string" . | ternary . (toPrettyJson .) }}
{{- /* A job that is still retrying must not read a later declaration with its own options. */}}
{{- $suffix := print "-declare-" (sha256sum $text | trunc 8) }}
{{- $args := list "apply" "/etc/lograft/files/declare.yaml" }}
{{- if $options.prune }}
{{- $args = append $args "--prune" }}
{{- end }}
{{- if $options.deleteTopics }}
{{- $args = append $args "--delete-topics" }}
{{- end }}
{{- $files := print (include "lograft.name" $) $suffix }}
{{- $job := include "lograft.job" (dict "root" $ "args" $args "admin" true "files" $files "retries" 20) }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "lograft.metadata" (list $ $suffix) | nindent 2 }}
data:
  declare.yaml: {{ toJson $text }}
---
# It is tried again until the brokers are up. A job cannot be changed, so each change makes a new one.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "lograft.metadata" (list $ (print "-declare-" (sha256sum $job | trunc 8))) | nindent 2 }}
    lograft.io/job: declare
spec:
  {{- $job | nindent 2 }}
{{- end }}
