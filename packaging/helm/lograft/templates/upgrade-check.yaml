{{- include "lograft.fillValues" . -}}
{{- $name := include "lograft.name" . -}}
{{- $hook := "pre-upgrade,pre-rollback" -}}
{{- $annotations := dict "helm.sh/hook" $hook "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
{{- $rules := list
  (dict "apiGroups" (list "apps") "resources" (list "statefulsets") "verbs" (list "get") "resourceNames" (list $name))
  (dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "get")) -}}
{{ include "lograft.account" (dict "root" . "suffix" "-upgrade-check" "rules" $rules "annotations" $annotations) }}
{{- range $change := list "upgrade" "rollback" }}
{{- $args := list "kubernetes" "check-upgrade" $name (printf "--brokers=%v" $.Values.brokers) }}
{{- /* A rollback runs the job of an old revision, whose switch may have been turned off since. */}}
{{- if and $.Values.decommissionOnScaleDown (eq $change "upgrade") }}
{{- $args = concat $args (list "--decommission" (printf "--voters=%v" $.Values.voters)) }}
{{- end }}
---
# If this job fails, Helm changes nothing. The job then stays, and its log says why.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "lograft.metadata" (list $ (printf "-%s-check" $change)) | nindent 2 }}
  annotations: {{ set (omit $annotations "helm.sh/hook-weight") "helm.sh/hook" (print "pre-" $change) | toJson }}
spec:
  {{- include "lograft.job" (dict "root" $ "args" $args "account" "-upgrade-check" "admin" true "retries" 0) | nindent 2 }}
{{- end }}
