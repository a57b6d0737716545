/**
 * The definitions of the metrics of remote storage, from which their reference is generated.
 */
package io.lograft.broker.remote.metrics;
