package io.lograft.broker.report.mirror;

import io.lograft.client.LograftException;
import io.lograft.client.MirrorAdmin;
import io.lograft.client.MirrorFinding;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** A promotion or failover together with the findings of a check, as the CLI and the console show it. */
public record CheckedChangeOver(MirrorAdmin.Ending ending, List<MirrorFinding> findings) {

    /** The broker refuses at a serious finding that is not accepted. The check here shows what is left to do. */
    public static CheckedChangeOver promote(
            MirrorAdmin mirrors, String name, List<String> topics, Duration timeout, List<String> accepted) {
        MirrorAdmin.Ending ending = mirrors.promote(name, topics, timeout, accepted);
        return new CheckedChangeOver(ending, findingsOf(() -> mirrors.check(name, topics)));
    }

    /** The check comes first, because a mirror that has ended forgets its last comparison with the source. */
    public static CheckedChangeOver failOver(MirrorAdmin mirrors, String name, List<String> topics, Duration timeout) {
        List<MirrorFinding> findings = findingsOf(() -> mirrors.checkQuickly(name, topics));
        return new CheckedChangeOver(mirrors.failOver(name, topics, timeout), findings);
    }

    /** Returns the findings, or one that says why there are none. */
    public static List<MirrorFinding> findingsOf(Supplier<List<MirrorFinding>> check) {
        try {
            return check.get();
        } catch (LograftException failed) {
            return List.of(new MirrorFinding(
                    "not-compared",
                    true,
                    List.of(),
                    "the clusters could not be compared: " + failed.reason(),
                    "compare the topics, groups and ACLs here with those that your applications need"));
        }
    }
}
