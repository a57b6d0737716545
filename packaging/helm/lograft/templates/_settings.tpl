{{/* The properties file of one broker, from (list $ ID). Its init container adds the rack. */}}
{{- define "lograft.properties" -}}
{{- $ := first . -}}
{{- $ports := $.Values.ports -}}
{{- $host := include "lograft.podHost" . -}}
{{- $voters := list -}}
{{- range until (int $.Values.voters) -}}
{{- $voters = append $voters (printf "%d@%s:%v/%v" . (include "lograft.podHost" (list $ .)) $ports.raft $ports.grpc) -}}
{{- end -}}
broker.id={{ last . }}
metadata.voters={{ join "," $voters }}
security.mode={{ $.Values.security.mode }}
advertised.address={{ $host }}:{{ $ports.grpc }}
advertised.listeners=kafka://{{ $host }}:{{ $ports.kafka }}
{{- if $.Values.external.enabled -}}
,kafka://{{ include "lograft.externalHost" . }}:{{ include "lograft.externalPort" . }}
{{- end }}
{{- with $.Values.remoteStorage }}
{{- if .url }}
remote.storage.url={{ .url }}
{{- with .endpoint }}
remote.storage.endpoint={{ . }}
{{- end }}
{{- with .region }}
remote.storage.region={{ . }}
{{- end }}
remote.storage.credentials={{ if .secret }}file:/etc/lograft/remote-storage{{ else }}{{ .credentials | default "web-identity" }}{{ end }}
{{- end }}
{{- end }}
{{- range $key, $value := $.Values.settings }}
{{- /* Helm reads every number as a float, and would print 604800000 as 6.048e+08. */}}
{{ $key }}={{ kindIs "string" $value | ternary $value (toJson $value) | trim | replace "\\" "\\\\" | replace "\n" "\\n" }}
{{- end }}
{{- end -}}

{{/* Refuses values that the schema cannot judge, or cannot explain. */}}
{{- define "lograft.checkValues" -}}
{{- if lt (int .Values.brokers) (int .Values.voters) -}}
{{- fail (printf "voters=%v needs at least as many brokers, but brokers=%v; lower voters too, or raise brokers" .Values.voters .Values.brokers) -}}
{{- end -}}
{{- $owners := dict
  "broker.id" "it is the number of the pod" "node.id" "it is the number of the pod"
  "metadata.voters" "set voters" "listeners" "set ports"
  "advertised.address" "set clusterDomain" "advertised.listeners" "set external"
  "log.dirs" "set storage" "log.dir" "set storage" "metadata.dir" "set storage" "metadata.log.dir" "set storage"
  "security.mode" "set the value security.mode" "security.dir" "set the value security.mode"
  "broker.rack" "set racks.nodeLabel" -}}
{{- with .Values.remoteStorage -}}
{{- $sources := list .secret .roleArn .credentials | compact -}}
{{- if .url -}}
{{- range list "url" "endpoint" "region" "credentials" -}}
{{- $_ := set $owners (print "remote.storage." .) "set remoteStorage" -}}
{{- end -}}
{{- if ne (len $sources) 1 -}}
{{- fail "remoteStorage.url needs exactly one of remoteStorage.secret, remoteStorage.roleArn and remoteStorage.credentials" -}}
{{- end -}}
{{- if hasPrefix "azure://" .url -}}
{{- if .roleArn -}}
{{- fail "remoteStorage.roleArn is for AWS; on Azure, set remoteStorage.secret or remoteStorage.credentials" -}}
{{- end -}}
{{- else if not (or .region .endpoint) -}}
{{- fail "remoteStorage.url needs remoteStorage.region for Amazon S3, or remoteStorage.endpoint for another store" -}}
{{- end -}}
{{- else if or $sources .region .endpoint -}}
{{- fail "the values of remoteStorage have no effect without remoteStorage.url" -}}
{{- end -}}
{{- end -}}
{{- range $key, $value := .Values.settings -}}
{{- if and (kindIs "float64" $value) (or (ge $value 9007199254740992.0) (le $value -9007199254740992.0)) -}}
{{- fail (printf "Helm would round the number of %s, so put it in quotes" $key) -}}
{{- end -}}
{{- with get $owners $key -}}
{{- fail (printf "the chart sets %s itself, so remove it from settings; %s" $key .) -}}
{{- end -}}
{{- end -}}
{{- $numbers := concat (values .Values.ports) (ternary (list .Values.rest.port) (list) .Values.rest.enabled) | toStrings -}}
{{- if ne (len $numbers) (uniq $numbers | len) -}}
{{- fail "each of the ports needs a number of its own" -}}
{{- end -}}
{{- with .Values.external -}}
{{- if and .enabled (not (and .bootstrapHost .brokerHost)) -}}
{{- fail "external.enabled needs external.bootstrapHost and external.brokerHost, the names by which clients reach the brokers" -}}
{{- end -}}
{{- if and .enabled (eq .type "LoadBalancer") (not (contains "{id}" .brokerHost)) -}}
{{- fail "each broker has its own load balancer, so external.brokerHost must contain {id}, as in lograft-{id}.example.com" -}}
{{- end -}}
{{- end -}}
{{- end -}}
