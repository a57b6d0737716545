/** Carries questions about offsets over gRPC: {@link io.lograft.broker.api.offsets.OffsetQueries} is the entry. */
package io.lograft.broker.api.offsets;
