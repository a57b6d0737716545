/**
 * The steps of the Helm chart in {@code packaging/helm/lograft} that a template cannot do. They run in its init containers
 * and jobs, so that the chart needs no image but the broker's. {@link io.lograft.cli.kubernetes.KubernetesCommand} is the
 * entry, and only {@code KubernetesApi} talks to Kubernetes.
 */
package io.lograft.cli.kubernetes;
