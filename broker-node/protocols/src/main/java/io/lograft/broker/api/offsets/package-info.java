/** Serves offset queries over gRPC. {@link io.lograft.broker.api.offsets.GrpcListOffsetsHandler} is the entry class. */
package io.lograft.broker.api.offsets;
