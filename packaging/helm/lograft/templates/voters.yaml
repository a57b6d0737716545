{{- include "lograft.fillValues" . -}}
{{- /* A new cluster forms its quorum of all voters, and none has fewer than three. */ -}}
{{- if and .Release.IsUpgrade (gt (int .Values.voters) 3) }}
{{- $name := include "lograft.name" . }}
{{- $rules := list (dict "apiGroups" (list "apps") "resources" (list "statefulsets") "verbs" (list "get") "resourceNames" (list $name)) }}
{{- $args := list "kubernetes" "add-voters" $name (printf "--voters=%v" .Values.voters) }}
{{- $job := include "lograft.job" (dict "root" . "args" $args "account" "-voters" "admin" true "retries" 6) }}
{{ include "lograft.account" (dict "root" . "suffix" "-voters" "rules" $rules "annotations" dict) }}
---
# Gives the new voters their votes after the rolling restart. It is no hook, because Helm would wait for that restart then.
# A job cannot be changed, so other values give it another name.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "lograft.metadata" (list . (print "-voters-" (sha256sum $job | trunc 8))) | nindent 2 }}
spec:
  {{- $job | nindent 2 }}
{{- end }}
