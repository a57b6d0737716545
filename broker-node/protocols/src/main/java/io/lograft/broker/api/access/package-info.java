/** The gate in front of all gRPC services, its rule for each method, and the service for users and rights. */
package io.lograft.broker.api.access;
