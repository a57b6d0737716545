/**
 * What the console and the command line both show: the health of a cluster, the findings of {@code explain}, the progress of a reassignment, and
 * descriptions as JSON. It knows the cluster only through the SDK and the table of settings.
 */
package io.lograft.broker.report;
