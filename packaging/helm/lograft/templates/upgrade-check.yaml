{{- include "lograft.fillValues" . -}}
{{- $name := include "lograft.name" . -}}
{{- $hook := "pre-upgrade,pre-rollback" -}}
{{- $annotations := dict "helm.sh/hook" $hook "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
{{- $rules := list
  (dict "apiGroups" (list "apps") "resources" (list "statefulsets") "verbs" (list "get") "resourceNames" (list $name))
  (dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "get")) -}}
{{- $args := list "kubernetes" "check-upgrade" $name (printf "--brokers=%v" .Values.brokers) -}}
{{- if .Values.decommissionOnScaleDown -}}
{{- $args = concat $args (list "--decommission" (printf "--voters=%v" .Values.voters)) -}}
{{- end -}}
{{ include "lograft.account" (dict "root" . "suffix" "-upgrade-check" "rules" $rules "annotations" $annotations) }}
---
# If this job fails, Helm changes nothing. The job then stays, and its log says why.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "lograft.metadata" (list . "-upgrade-check") | nindent 2 }}
  annotations: {{ omit $annotations "helm.sh/hook-weight" | toJson }}
spec:
  {{- include "lograft.job" (dict "root" . "args" $args "account" "-upgrade-check" "admin" true "retries" 0) | nindent 2 }}
