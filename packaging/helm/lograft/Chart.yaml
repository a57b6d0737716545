apiVersion: v2
name: lograft
description: A distributed, replicated commit log that speaks gRPC and Kafka's protocol.
type: application
version: 0.8.0
appVersion: 0.8.0
# A pod learns its number from the label apps.kubernetes.io/pod-index.
kubeVersion: ">=1.28.0-0"
keywords: [kafka, log, streaming]
