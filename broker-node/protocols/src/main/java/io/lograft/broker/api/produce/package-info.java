/** Batches of clients of the gRPC API, on their way into the logs. */
package io.lograft.broker.api.produce;
