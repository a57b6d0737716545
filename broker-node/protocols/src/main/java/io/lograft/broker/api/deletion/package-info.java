/**
 * Serves the gRPC {@code DeleteRecords} call, with {@link io.lograft.broker.api.deletion.GrpcDeleteRecordsHandler} as
 * the entry class. Any broker accepts a request, and forwards it to the leaders. Thread-safe.
 */
package io.lograft.broker.api.deletion;
