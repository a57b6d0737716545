{{/* Names, labels and addresses. A template about one broker takes (list $ ID). */}}

{{/* Short enough for the suffixes of pods and jobs. */}}
{{- define "lograft.name" -}}
{{- $name := ternary .Release.Name (printf "%s-lograft" .Release.Name) (contains "lograft" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | replace "." "-" | trunc 40 | trimSuffix "-" -}}
{{- end -}}

{{- define "lograft.instanceLabels" -}}
app.kubernetes.io/name: lograft
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "lograft.brokerLabels" -}}
{{ include "lograft.instanceLabels" . }}
app.kubernetes.io/component: broker
{{- end -}}

{{/* The metadata of an object, from (list $ SUFFIX). The labels come last, so that more can follow. */}}
{{- define "lograft.metadata" -}}
{{- $ := first . -}}
name: {{ include "lograft.name" $ }}{{ last . }}
namespace: {{ $.Release.Namespace | quote }}
labels:
  {{- include "lograft.instanceLabels" $ | nindent 2 }}
  app.kubernetes.io/version: {{ $.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ $.Release.Service }}
{{- end -}}

{{- define "lograft.serviceHost" -}}
{{ include "lograft.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "lograft.podHost" -}}
{{- $ := first . -}}
{{ include "lograft.name" $ }}-{{ last . }}.{{ include "lograft.name" $ }}-brokers.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
{{- end -}}

{{- define "lograft.externalHost" -}}
{{ (first .).Values.external.brokerHost | replace "{id}" (toString (last .)) }}
{{- end -}}

{{- define "lograft.externalPort" -}}
{{- $values := (first .).Values -}}
{{ eq $values.external.type "NodePort" | ternary (add $values.external.firstNodePort 2 (last .)) (int $values.ports.externalKafka) }}
{{- end -}}

{{/* Not empty if the brokers have certificates. */}}
{{- define "lograft.hasTls" -}}
{{ if ne .Values.security.mode "open" }}true{{ end }}
{{- end -}}
