package io.lograft.broker.api.fetch;

import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.FetchPosition;

/**
 * One partition of a gRPC fetch session: the position that the client requested, and the current read cursor. Owned by:
 * the session's loop.
 */
record GrpcFetchSessionPartition(PartitionId id, FetchPosition request, PartitionFetchCursor cursor) {}
