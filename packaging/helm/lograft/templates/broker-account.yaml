{{- include "lograft.fillValues" . -}}
{{- $name := include "lograft.name" . -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "lograft.metadata" (list . "") | nindent 2 }}
  {{- with .Values.serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
{{- if .Values.racks.enabled }}
{{- /* These names are shared by all namespaces. */}}
{{- $role := printf "lograft:%s:%s" .Release.Namespace $name }}
---
# A pod is not told the labels of its node, so its init container asks for them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels:
    {{- include "lograft.instanceLabels" . | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels:
    {{- include "lograft.instanceLabels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $role }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
