{{- include "lograft.fillValues" . -}}
{{- $name := include "lograft.name" . -}}
{{- $hasTls := include "lograft.hasTls" . -}}
{{- $ports := .Values.ports -}}
{{- $remote := .Values.remoteStorage -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "lograft.metadata" (list . "") | nindent 2 }}
spec:
  replicas: {{ .Values.brokers }}
  serviceName: {{ $name }}-brokers
  # A new quorum forms only when all voters are up, so no pod may wait for another. Updates still go one by one.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "lograft.brokerLabels" . | nindent 6 }}
  # Nothing in the template depends on the number of brokers, so adding one restarts no other.
  template:
    metadata:
      labels:
        {{- merge (include "lograft.brokerLabels" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        checksum/settings: {{ include "lograft.properties" (list . 0) | sha256sum | quote }}
        kubectl.kubernetes.io/default-container: broker
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- include "lograft.podDefaults" . | nindent 6 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      affinity: {{ include "lograft.affinity" . }}
      topologySpreadConstraints:
        {{- $spread := dict "kubernetes.io/hostname" .Values.spread.nodes }}
        {{- $_ := set $spread .Values.racks.nodeLabel .Values.spread.racks }}
        {{- range $label, $otherwise := $spread }}
        - topologyKey: {{ $label }}
          maxSkew: 1
          whenUnsatisfiable: {{ $otherwise }}
          labelSelector:
            matchLabels:
              {{- include "lograft.brokerLabels" $ | nindent 14 }}
        {{- end }}
      initContainers:
        - name: prepare
          {{- include "lograft.containerDefaults" . | nindent 10 }}
          args:
            - kubernetes
            - prepare-pod
            - $(POD_INDEX)
            - --settings=/etc/lograft/settings
            - --out=/etc/lograft/pod
            - --account=/etc/lograft/account
            {{- if $hasTls }}
            - --certificates=/etc/lograft/certificates
            {{- end }}
            {{- if .Values.racks.enabled }}
            - --node=$(NODE_NAME)
            - --rack-label={{ .Values.racks.nodeLabel }}
            {{- end }}
          env:
            - name: POD_INDEX
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson .Values.jobResources }}
          volumeMounts:
            - {name: pod, mountPath: /etc/lograft/pod}
            - {name: settings, mountPath: /etc/lograft/settings, readOnly: true}
            - {name: account, mountPath: /etc/lograft/account, readOnly: true}
            {{- if $hasTls }}
            - {name: certificates, mountPath: /etc/lograft/certificates, readOnly: true}
            {{- end }}
      containers:
        - name: broker
          {{- include "lograft.containerDefaults" . | nindent 10 }}
          args: [broker, start, --config, /etc/lograft/pod/broker.properties]
          env:
            # The image has variables for these three, which would win over the file.
            - name: LOGRAFT_LISTENERS
              value: grpc://:{{ $ports.grpc }},raft://:{{ $ports.raft }},http://:{{ $ports.http }},kafka://:{{ $ports.kafka }}
                {{- if .Values.external.enabled }},kafka://:{{ $ports.externalKafka }}{{ end }},registry://:{{ $ports.registry }}
                {{- if .Values.rest.enabled }},rest://:{{ .Values.rest.port }}{{ end }}
            - {name: LOGRAFT_LOG_DIRS, value: /var/lib/lograft/log}
            - {name: LOGRAFT_METADATA_DIR, value: /var/lib/lograft/metadata}
            # A restarted broker has a new address. The JDK and gRPC would each remember the old one for 30 seconds.
            - name: LOGRAFT_JAVA_OPTS
              value: {{ print "-Dsun.net.inetaddr.ttl=1 -Dnetworkaddress.cache.ttl=1 " .Values.javaOptions | trim | quote }}
            # For commands in "kubectl exec".
            - {name: LOGRAFT_BOOTSTRAP, value: "localhost:{{ $ports.grpc }}"}
            {{- if $hasTls }}
            - {name: LOGRAFT_SECURITY, value: /etc/lograft/pod/security}
            - {name: LOGRAFT_SECURITY_DIR, value: /etc/lograft/pod/security}
            {{- end }}
            {{- with $remote.roleArn }}
            - {name: AWS_ROLE_ARN, value: {{ quote . }}}
            - {name: AWS_WEB_IDENTITY_TOKEN_FILE, value: /etc/lograft/remote-storage/token}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: grpc, containerPort: {{ $ports.grpc }}}
            - {name: raft, containerPort: {{ $ports.raft }}}
            - {name: http, containerPort: {{ $ports.http }}}
            - {name: kafka, containerPort: {{ $ports.kafka }}}
            - {name: registry, containerPort: {{ $ports.registry }}}
            {{- if .Values.rest.enabled }}
            - {name: rest, containerPort: {{ .Values.rest.port }}}
            {{- end }}
            {{- if .Values.external.enabled }}
            - {name: kafka-external, containerPort: {{ $ports.externalKafka }}}
            {{- end }}
          # /healthz succeeds while the logs are recovered, so a long recovery is not cut short.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A rolling restart and the disruption budget both wait for this. The pause is part of it, because a drain ignores
          # minReadySeconds, and so does a StatefulSet with parallel pods before Kubernetes 1.34.
          readinessProbe:
            httpGet: {path: "/readyz?in-sync", port: http}
            periodSeconds: 2
            timeoutSeconds: 5
            successThreshold: {{ add1 (div (add1 .Values.minReadySeconds) 2) }}
            failureThreshold: 5
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lograft}
            - {name: tmp, mountPath: /tmp}
            - {name: pod, mountPath: /etc/lograft/pod, readOnly: true}
            {{- if $hasTls }}
            - {name: certificates, mountPath: /etc/lograft/certificates, readOnly: true}
            {{- end }}
            {{- if or $remote.secret $remote.roleArn }}
            - {name: remote-storage, mountPath: /etc/lograft/remote-storage, readOnly: true}
            {{- end }}
            {{- range $index, $secret := .Values.extraSecrets }}
            - {name: secret-{{ $index }}, mountPath: /etc/lograft/secrets/{{ $secret }}, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      # The mode 288 is 0440: the owner and the pod's group may read.
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: pod, emptyDir: {}}
        - {name: settings, configMap: {name: {{ $name }}}}
        {{- include "lograft.accountVolume" . | nindent 8 }}
        {{- if $hasTls }}
        - {name: certificates, secret: {secretName: {{ $name }}-brokers, defaultMode: 288}}
        {{- end }}
        {{- if $remote.secret }}
        - {name: remote-storage, secret: {secretName: {{ quote $remote.secret }}, defaultMode: 288}}
        {{- else if $remote.roleArn }}
        # Only AWS accepts this token, so the broker still cannot talk to Kubernetes.
        - name: remote-storage
          projected:
            sources:
              - serviceAccountToken: {path: token, audience: sts.amazonaws.com}
        {{- end }}
        {{- range $index, $secret := .Values.extraSecrets }}
        - {name: secret-{{ $index }}, secret: {secretName: {{ quote $secret }}, defaultMode: 288}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
{{- if .Values.disruptionBudget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "lograft.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "lograft.brokerLabels" . | nindent 6 }}
{{- end }}
