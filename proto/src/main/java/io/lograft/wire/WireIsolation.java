package io.lograft.wire;

import io.lograft.model.Isolation;
import io.lograft.proto.v1.IsolationLevel;

/** Converts isolation levels to and from Protobuf. An unspecified level means {@code COMMITTED}. */
public final class WireIsolation {
    private WireIsolation() {}

    public static Isolation of(IsolationLevel level) {
        return level == IsolationLevel.ISOLATION_LEVEL_UNCOMMITTED ? Isolation.UNCOMMITTED : Isolation.COMMITTED;
    }

    public static IsolationLevel message(Isolation isolation) {
        return isolation == Isolation.UNCOMMITTED
                ? IsolationLevel.ISOLATION_LEVEL_UNCOMMITTED
                : IsolationLevel.ISOLATION_LEVEL_COMMITTED;
    }
}
