apiVersion: v2
name: lograft
description: A distributed, replicated commit log that speaks gRPC and Kafka's protocol.
type: application
version: 0.9.0-SNAPSHOT
appVersion: 0.9.0-SNAPSHOT
# A pod learns its number from the label apps.kubernetes.io/pod-index.
kubeVersion: ">=1.28.0-0"
keywords: [kafka, log, streaming]
