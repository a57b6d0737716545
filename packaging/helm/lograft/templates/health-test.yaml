{{- include "lograft.fillValues" . -}}
# "helm test" runs this.
apiVersion: v1
kind: Pod
metadata:
  {{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
  {{- $named := include "lograft.metadata" (list . "-health") | fromYaml }}
  {{- merge (dict "annotations" $hook) $named (include "lograft.commandMetadata" . | fromYaml) | toYaml | nindent 2 }}
spec:
  {{- include "lograft.commandPod" (dict "root" . "args" (list "cluster" "health") "admin" true) | nindent 2 }}
