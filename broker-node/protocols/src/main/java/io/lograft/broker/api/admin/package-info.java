/** The gRPC service through which administrators change the cluster. */
package io.lograft.broker.api.admin;
