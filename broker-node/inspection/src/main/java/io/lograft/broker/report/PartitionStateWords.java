package io.lograft.broker.report;

import io.lograft.model.Problem;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sums up the findings of a partition or a topic in a few words, for a table's column. Pure. */
public final class PartitionStateWords {
    /** Each of these implies the next, so only the first that applies is shown. */
    private static final List<Problem> OF_REPLICAS =
            List.of(Problem.OFFLINE, Problem.BELOW_MINIMUM, Problem.UNDER_REPLICATED);

    /** The problems that a partition's metadata do not show. */
    private static final List<Problem> OBSERVED = List.of(
            Problem.DAMAGED,
            Problem.REMOTE_OBJECT_LOST,
            Problem.LEADER_NOT_SERVING,
            Problem.WRITES_FAILING,
            Problem.READS_FAILING,
            Problem.GROUPS_FAILING,
            Problem.TRANSACTIONS_FAILING,
            Problem.QUEUES_FAILING,
            Problem.RETENTION_BEHIND,
            Problem.MIRROR_STALLED,
            Problem.MIRROR_FAILED);

    private PartitionStateWords() {}

    /** Such as "ok" or "under-replicated, damaged". */
    public static String of(Collection<Problem> kinds) {
        String words = Stream.concat(
                        OF_REPLICAS.stream().filter(kinds::contains).limit(1),
                        OBSERVED.stream().filter(kinds::contains))
                .map(kind -> kind.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .collect(Collectors.joining(", "));
        return words.isEmpty() ? "ok" : words;
    }

    /** Returns true if a row with a partition's leader and replicas leaves this finding unexplained. */
    public static boolean needsSentence(Finding finding) {
        return OBSERVED.contains(finding.kind());
    }
}
