package io.lograft.broker.coordinator;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** A record of an internal topic as it is in the log; without a value it removes its key. */
public record ShardRecord(ByteString key, Optional<ByteString> value) {}
