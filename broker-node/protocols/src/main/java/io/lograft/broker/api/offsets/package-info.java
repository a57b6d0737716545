/** Serves offset queries over gRPC. {@link io.lograft.broker.api.offsets.OffsetQueries} is the entry class. */
package io.lograft.broker.api.offsets;
