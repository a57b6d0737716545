{{/* What the pods of brokers and jobs have in common. */}}

{{/* Only the containers that mount the volume "account" can talk to Kubernetes. */}}
{{- define "lograft.podDefaults" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end -}}

{{/*
The scheduler ignores all soft spread constraints on a node that lacks the label of one of them, such as a zone. This
preference keeps the brokers on different nodes there too.
*/}}
{{- define "lograft.affinity" -}}
{{- $affinity := deepCopy .Values.affinity -}}
{{- $apart := $affinity.podAntiAffinity | default dict -}}
{{- $brokers := dict "matchLabels" (include "lograft.brokerLabels" . | fromYaml) -}}
{{- $term := dict "weight" 100 "podAffinityTerm" (dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $brokers) -}}
{{- $key := "preferredDuringSchedulingIgnoredDuringExecution" -}}
{{- $_ := set $apart $key (append (index $apart $key | default list) $term) -}}
{{- set $affinity "podAntiAffinity" $apart | toJson -}}
{{- end -}}

{{/* The repository may be a whole reference, with a tag or a digest. A colon before the last slash belongs to a port. */}}
{{- define "lograft.image" -}}
{{- $image := .Values.image -}}
{{- if not (regexMatch "[:@][^/]*$" $image.repository) -}}
{{ $image.repository }}:{{ $image.tag | default .Chart.AppVersion }}
{{- else if $image.tag -}}
{{- fail "image.repository has a tag or a digest already, so remove that or image.tag" -}}
{{- else -}}
{{ $image.repository }}
{{- end -}}
{{- end -}}

{{/* The labels and annotations of the pods that run one command. */}}
{{- define "lograft.commandMetadata" -}}
{{- $own := include "lograft.instanceLabels" . | fromYaml | merge (dict "app.kubernetes.io/component" "job") -}}
annotations: {{ merge (dict) .Values.jobAnnotations .Values.podAnnotations | toJson }}
labels: {{ merge $own .Values.jobLabels .Values.podLabels | toJson }}
{{- end -}}

{{- define "lograft.containerDefaults" -}}
image: {{ include "lograft.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}

{{- define "lograft.accountVolume" -}}
- name: account
  projected:
    sources:
      - serviceAccountToken: {path: token}
      - configMap: {name: kube-root-ca.crt}
      - downwardAPI:
          items:
            - {path: namespace, fieldRef: {fieldPath: metadata.namespace}}
{{- end -}}

{{/*
The spec of a pod that runs one command. It takes a dict with
  root     the chart's context
  args     of lograft
  account  the suffix of its service account, if it talks to Kubernetes
  admin    true if it talks to the brokers
  files    the name of a ConfigMap, which it gets in /etc/lograft/files
*/}}
{{- define "lograft.commandPod" -}}
{{- $root := .root -}}
{{- $name := include "lograft.name" $root -}}
{{- $signsIn := and .admin (include "lograft.hasTls" $root) -}}
restartPolicy: Never
{{- with .account }}
serviceAccountName: {{ $name }}{{ . }}
{{- end }}
{{ include "lograft.podDefaults" $root }}
containers:
  - name: lograft
    {{- include "lograft.containerDefaults" $root | nindent 4 }}
    args:
      {{- toYaml .args | nindent 6 }}
      {{- if .account }}
      - --account=/etc/lograft/account
      {{- end }}
      {{- if .admin }}
      - --bootstrap={{ include "lograft.serviceHost" $root }}:{{ $root.Values.ports.grpc }}
      {{- end }}
      {{- if $signsIn }}
      - --security=/etc/lograft/admin
      {{- end }}
    terminationMessagePolicy: FallbackToLogsOnError
    resources: {{ toJson $root.Values.jobResources }}
    volumeMounts:
      - {name: tmp, mountPath: /tmp}
      {{- if .account }}
      - {name: account, mountPath: /etc/lograft/account, readOnly: true}
      {{- end }}
      {{- if $signsIn }}
      - {name: admin, mountPath: /etc/lograft/admin, readOnly: true}
      {{- end }}
      {{- if .files }}
      - {name: files, mountPath: /etc/lograft/files, readOnly: true}
      {{- end }}
volumes:
  # In memory, because keys pass through it.
  - {name: tmp, emptyDir: {medium: Memory}}
  {{- if .account }}
  {{- include "lograft.accountVolume" $root | nindent 2 }}
  {{- end }}
  {{- if $signsIn }}
  # Optional, because the check runs before the upgrade that creates the first certificates.
  - {name: admin, secret: {secretName: {{ $name }}-user-admin, defaultMode: 288, optional: true}}
  {{- end }}
  {{- with .files }}
  - {name: files, configMap: {name: {{ . }}}}
  {{- end }}
{{- end -}}

{{/* The spec of a job. Its dict is that of lograft.commandPod, with "retries". */}}
{{- define "lograft.job" -}}
backoffLimit: {{ .retries }}
template:
  metadata:
    {{- include "lograft.commandMetadata" .root | nindent 4 }}
  spec:
    {{- include "lograft.commandPod" . | nindent 4 }}
{{- end -}}

{{/* A service account with rights in the namespace. It takes a dict with root, suffix, rules and annotations. */}}
{{- define "lograft.account" -}}
{{- $name := print (include "lograft.name" .root) .suffix -}}
{{- $metadata := printf "%s\nannotations: %s" (include "lograft.metadata" (list .root .suffix)) (toJson .annotations) -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- $metadata | nindent 2 }}
rules:
  {{- toYaml .rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .root.Release.Namespace | quote }}}
{{- end -}}
