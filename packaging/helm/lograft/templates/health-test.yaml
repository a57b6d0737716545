# "helm test" runs this.
apiVersion: v1
kind: Pod
metadata:
  {{- include "lograft.metadata" (list . "-health") | nindent 2 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  {{- include "lograft.commandPod" (dict "root" . "args" (list "cluster" "health") "admin" true) | nindent 2 }}
