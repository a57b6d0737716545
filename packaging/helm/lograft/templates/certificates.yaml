{{- include "lograft.fillValues" . -}}
{{- if and (include "lograft.hasTls" .) .Values.security.issueCertificates }}
{{- $name := include "lograft.name" . }}
{{- $namespace := .Release.Namespace }}

{{- $users := prepend .Values.security.users "admin" }}
{{- if .Values.monitoring.serviceMonitor }}
{{- $users = append $users "prometheus" }}
{{- end }}
{{- $users = uniq $users }}
{{- $secrets := list (print $name "-ca") (print $name "-brokers") }}
{{- range $users }}
{{- $secrets = append $secrets (printf "%s-user-%s" $name .) }}
{{- end }}

{{- $shared := .Values.security.extraHosts }}
{{- range list $name (print $name "-brokers") }}
{{- $service := printf "%s.%s" . $namespace }}
{{- $shared = concat $shared (list . $service (print $service ".svc") (print $service ".svc." $.Values.clusterDomain)) }}
{{- end }}
{{- $args := list "kubernetes" "certificates" $name (print "--users=" (join "," $users)) }}
{{- range $id := until (int .Values.brokers) }}
{{- $hosts := prepend $shared (include "lograft.podHost" (list $ $id)) }}
{{- if $.Values.external.enabled }}
{{- $hosts = concat $hosts (list $.Values.external.bootstrapHost (include "lograft.externalHost" (list $ $id))) }}
{{- end }}
{{- $args = append $args (printf "--brokers=%d@%s" $id (uniq $hosts | join (printf ",%d@" $id))) }}
{{- end }}

{{- $job := include "lograft.job" (dict "root" . "args" $args "account" "-certificates" "retries" 6) }}
{{- $rules := list
  (dict "apiGroups" (list "") "resources" (list "secrets") "verbs" (list "create"))
  (dict "apiGroups" (list "") "resources" (list "secrets") "verbs" (list "get" "update") "resourceNames" $secrets) }}
{{ include "lograft.account" (dict "root" . "suffix" "-certificates" "rules" $rules "annotations" dict) }}
---
# Helm cannot put a broker's id into a certificate, and a template would make a new CA each time that it is rendered.
# A job cannot be changed, so other values give it another name.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "lograft.metadata" (list . (print "-certificates-" (sha256sum $job | trunc 8))) | nindent 2 }}
spec:
  {{- $job | nindent 2 }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "lograft.metadata" (list . "-renewal") | nindent 2 }}
spec:
  schedule: {{ quote .Values.security.renewalSchedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      {{- $job | nindent 6 }}
{{- end }}
