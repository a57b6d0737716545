{{- include "lograft.fillValues" . -}}
{{- include "lograft.checkValues" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "lograft.metadata" (list . "") | nindent 2 }}
data:
  {{- range until (int .Values.brokers) }}
  broker-{{ . }}.properties: |
    {{- include "lograft.properties" (list $ .) | nindent 4 }}
  {{- end }}
