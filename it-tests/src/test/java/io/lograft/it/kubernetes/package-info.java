/**
 * The Helm chart on a real control plane of Kubernetes. There are no nodes: {@code StandInKubelet} runs each pod's commands
 * as processes on loopback addresses. {@code KubernetesTest} is the entry.
 */
package io.lograft.it.kubernetes;
