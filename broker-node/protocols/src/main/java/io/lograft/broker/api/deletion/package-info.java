/**
 * Serves the gRPC {@code DeleteRecords} call, with {@link io.lograft.broker.api.deletion.RecordDeletions} as the entry
 * class. Any broker accepts a request, and forwards it to the leaders. Thread-safe.
 */
package io.lograft.broker.api.deletion;
