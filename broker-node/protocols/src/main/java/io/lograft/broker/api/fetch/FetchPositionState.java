package io.lograft.broker.api.fetch;

import io.lograft.broker.service.read.ReadCursor;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.FetchPosition;

/** A partition of a session: what the client asked for, and where it is now. Owned by: the session's loop. */
record FetchPositionState(PartitionId id, FetchPosition request, ReadCursor cursor) {}
