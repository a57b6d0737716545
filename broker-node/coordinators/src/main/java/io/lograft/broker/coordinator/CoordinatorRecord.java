package io.lograft.broker.coordinator;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** A serialized record of a coordinator's internal topic. A record without a value is a tombstone. */
public record CoordinatorRecord(ByteString key, Optional<ByteString> value) {}
