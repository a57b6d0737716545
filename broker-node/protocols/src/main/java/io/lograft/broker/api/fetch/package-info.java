/** Records on their way to clients of the gRPC API. */
package io.lograft.broker.api.fetch;
