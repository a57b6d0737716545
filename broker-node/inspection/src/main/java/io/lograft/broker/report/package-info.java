/**
 * The reports that the web console and the CLI share: cluster health, the findings of {@code explain}, reassignment
 * progress, and descriptions as JSON. The package knows the cluster only through the SDK and the table of settings.
 */
package io.lograft.broker.report;
