/** The gRPC fetch service, which streams record batches to consumers. */
package io.lograft.broker.api.fetch;
