{{- include "lograft.fillValues" . -}}
{{- /* What the services for clients outside have in common, from (list $ SUFFIX HOST). */}}
{{- define "lograft.externalService" -}}
{{- $ := first . -}}
{{- $external := $.Values.external -}}
{{- $annotations := deepCopy $external.annotations -}}
{{- if eq $external.type "LoadBalancer" -}}
{{- $_ := set $annotations "external-dns.alpha.kubernetes.io/hostname" (last .) -}}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "lograft.metadata" (initial .) | nindent 2 }}
  annotations: {{ toJson $annotations }}
spec:
  type: {{ $external.type }}
  {{- if and (eq $external.type "LoadBalancer") $external.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson $external.sourceRanges }}
  {{- end }}
  selector:
    {{- include "lograft.brokerLabels" $ | nindent 4 }}
{{- end -}}

{{- if .Values.external.enabled }}
{{- $external := .Values.external }}
{{- $ports := .Values.ports }}
{{- $hasNodePorts := eq $external.type "NodePort" }}
# A gRPC client needs only this service, because each broker relays calls to the others.
{{ include "lograft.externalService" (list . "-external" $external.bootstrapHost) }}
  ports:
    - name: grpc
      port: {{ $ports.grpc }}
      {{- if $hasNodePorts }}
      nodePort: {{ $external.firstNodePort }}
      {{- end }}
    - name: kafka
      port: {{ $ports.externalKafka }}
      {{- if $hasNodePorts }}
      nodePort: {{ add1 $external.firstNodePort }}
      {{- end }}
    {{- if or (not $hasNodePorts) $external.registryNodePort }}
    - name: registry
      port: {{ $ports.registry }}
      {{- if $hasNodePorts }}
      nodePort: {{ $external.registryNodePort }}
      {{- end }}
    {{- end }}
    {{- if and .Values.rest.enabled .Values.rest.external }}
    - name: rest
      port: {{ .Values.rest.port }}
      {{- if and $hasNodePorts .Values.rest.nodePort }}
      nodePort: {{ .Values.rest.nodePort }}
      {{- end }}
    {{- end }}
{{- range until (int .Values.brokers) }}
---
{{ include "lograft.externalService" (list $ (printf "-external-%d" .) (include "lograft.externalHost" (list $ .))) }}
    apps.kubernetes.io/pod-index: "{{ . }}"
  # A broker may lead some partitions while it still catches up with others.
  publishNotReadyAddresses: true
  ports:
    - name: kafka
      port: {{ $ports.externalKafka }}
      {{- if $hasNodePorts }}
      nodePort: {{ include "lograft.externalPort" (list $ .) }}
      {{- end }}
{{- end }}
{{- end }}
