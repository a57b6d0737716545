# The values of the chart. docs/kubernetes/README.md shows how to use them.

# The number of brokers. Their ids are the numbers of their pods, from 0.
brokers: 3
# How many of them, from broker 0 on, vote in the metadata quorum: 3 or 5. If you raise it, a job adds the voters.
voters: 3
# If true, lowering the number of brokers moves the replicas and votes of those that go, and the upgrade waits for that.
# Otherwise it is refused.
decommissionOnScaleDown: false

image:
  # There is no published image. Build docker/Dockerfile, and push it to your registry. A tag or a digest may follow the name.
  repository: lograft/broker
  # Default: the chart's version.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# Settings of all brokers, such as "log.retention.ms: 3d". A change restarts the brokers one by one.
settings: {}
# Secrets that each broker gets as files in /etc/lograft/secrets/NAME.
extraSecrets: []
# Further variables, volumes and mounts of the broker's container, as Kubernetes writes them.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
# Further options of the broker's JVM. The heap follows from the memory limit. Commands in a broker's pod get them too, except -Xms,
# agents and JMX.
javaOptions: ""

security:
  # required, optional (the step between the other two), or open: no TLS, and every client may do everything.
  mode: required
  # A job creates a CA and the certificates, and renews them. With false you provide the secrets.
  issueCertificates: true
  # When the job looks for certificates that expire within 120 days.
  renewalSchedule: "17 3 * * 0"
  # Users besides admin who get a certificate, in the secret NAME-user-USER.
  users: []
  # Further names or addresses in all brokers' certificates.
  extraHosts: []

storage:
  # Of each broker's volume. Kubernetes refuses a later change of these two values.
  size: 100Gi
  # Default: the cluster's default class.
  className: ""

# A bucket for tiered topics. docs/remote-storage/object-stores.md says which rights it needs.
remoteStorage:
  # Such as s3://history/lograft or azure://acme/history/lograft. Default: no remote storage.
  url: ""
  # Amazon S3 needs the region, and another store its address.
  region: ""
  endpoint: ""
  # Set one of the next three.
  # The name of a secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. For Azure, it has
  # AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN. A change needs no restart.
  secret: ""
  # A role in AWS that trusts the brokers' service account. The brokers assume it with a web identity.
  roleArn: ""
  # Another source: container (EKS Pod Identity), instance, environment or web-identity (both with your own extraEnv).
  credentials: ""

# The page cache counts towards the memory limit, and serves the consumers. So be generous.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}
# Of the init container and the jobs.
jobResources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 512Mi}

racks:
  # Sets broker.rack from the node's label. That needs a ClusterRole to read nodes.
  enabled: true
  nodeLabel: topology.kubernetes.io/zone

# What the scheduler does if it cannot spread the brokers evenly: ScheduleAnyway or DoNotSchedule.
spread:
  racks: ScheduleAnyway
  nodes: ScheduleAnyway

ports:
  grpc: 7400
  raft: 7401
  http: 7402
  kafka: 9092
  externalKafka: 9094
  # The schema registry.
  registry: 8081

# Records and queues over plain HTTP, for curl and log shippers.
rest:
  enabled: false
  port: 8082
  # With external.enabled: serve it outside Kubernetes too.
  external: false
  # With that and NodePort: its port, such as 31398. Default: Kubernetes chooses one.
  nodePort: 0

# For clients outside Kubernetes: one service to bootstrap, and one for each broker.
external:
  enabled: false
  # LoadBalancer or NodePort.
  type: LoadBalancer
  # The name that clients bootstrap from, such as lograft.example.com.
  bootstrapHost: ""
  # The name of each broker, such as "lograft-{id}.example.com". With NodePort all brokers may share one.
  brokerHost: ""
  # With NodePort: this port is gRPC, the next one Kafka's bootstrap, and the brokers follow.
  firstNodePort: 31400
  # With NodePort: the port of the schema registry, such as 31399. Default: it has none.
  registryNodePort: 0
  # Of all these services, for example to get internal load balancers.
  annotations: {}
  # With LoadBalancer: the networks that may connect. Default: all.
  sourceRanges: []

# Topics, queues, subjects, roles, ACLs and quotas, in the format of "lograft apply". A job applies them after each change.
# Give the file's content as a map, or as text: --set-file declare=cluster.yaml
declare: null
declareOptions:
  # Also remove what the declaration owns and does not list, except topics.
  prune: false
  # With prune, also delete such topics, with all their records.
  deleteTopics: false

# Both need the Prometheus Operator.
monitoring:
  # Scrape the brokers. On a secure cluster this adds the user prometheus, with the role viewer.
  serviceMonitor: false
  # The alert rules. They cover all clusters that one Prometheus scrapes, so enable them in one release.
  rules: false
  interval: 30s
  # The labels by which your Prometheus selects both.
  labels: {}

# How long a started broker must have been in sync before its pod is ready, and the next one may stop.
# It has a new address, and Java clients remember the old one for 30 seconds.
minReadySeconds: 30
terminationGracePeriodSeconds: 60
# Lets a drain of nodes evict only one broker at a time.
disruptionBudget: true

# Of the brokers' service account, for example to give them an identity in your cloud.
serviceAccountAnnotations: {}
# Of all pods.
podAnnotations: {}
podLabels: {}
# Of the jobs' pods, where they win over the two above. Use them to keep a mesh's sidecar out, as a job with one never ends.
jobAnnotations: {}
jobLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise each start would first visit every file of the log.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

clusterDomain: cluster.local
# The name of the StatefulSet, and the beginning of all other names. Default: the release's name, with "-lograft" added
# unless it contains that word.
fullnameOverride: ""
