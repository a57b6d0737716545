/** Serves the cluster's metadata to gRPC clients, once or as a stream of changes. */
package io.lograft.broker.api.metadata;
