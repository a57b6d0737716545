{{/*
Fills in the values that are missing. Helm drops a key that has nothing below it, as when its entries are commented out,
and --reuse-values lacks the keys of a newer chart. Each template begins with this.
*/}}
{{- define "lograft.fillValues" -}}
{{- /* In these, a missing entry means that Kubernetes is to get none. */ -}}
{{- $defaults := omit (.Files.Get "files/defaults.yaml" | fromYaml) "resources" "jobResources" "podSecurityContext" -}}
{{- include "lograft.fillSection" (list .Values $defaults) -}}
{{- end -}}

{{/* From (list VALUES DEFAULTS). */}}
{{- define "lograft.fillSection" -}}
{{- $values := first . -}}
{{- range $key, $default := last . -}}
{{- if kindIs "invalid" (index $values $key) -}}
{{- $_ := set $values $key $default -}}
{{- else if kindIs "map" $default -}}
{{- include "lograft.fillSection" (list (index $values $key) $default) -}}
{{- end -}}
{{- end -}}
{{- end -}}
