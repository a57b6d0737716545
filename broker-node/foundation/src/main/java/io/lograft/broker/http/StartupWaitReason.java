package io.lograft.broker.http;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A reason why a starting broker is not ready yet. {@code /readyz} lists the current reasons in an HTTP header, which
 * is read by the CLI command that started the broker.
 */
public enum StartupWaitReason {
    /** It recovers its logs. */
    LOG_RECOVERY,
    /** A new metadata quorum forms only when all its voters are up. */
    ALL_VOTERS,
    /** It needs a second bootstrap broker to learn whether the cluster exists already. */
    SECOND_BROKER;

    public static final String HEADER = "Lograft-Waits-For";

    static String toHeader(Set<StartupWaitReason> waits) {
        return waits.stream().sorted().map(StartupWaitReason::name).collect(Collectors.joining(","));
    }

    /** Reads the header's value, and ignores unknown names. */
    public static Set<StartupWaitReason> ofHeader(String value) {
        List<String> names = List.of(value.strip().split(",", -1));
        return Stream.of(values()).filter(wait -> names.contains(wait.name())).collect(Collectors.toSet());
    }
}
