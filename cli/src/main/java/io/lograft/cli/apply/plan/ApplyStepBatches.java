package io.lograft.cli.apply.plan;

import io.lograft.client.NewTopic;
import java.util.ArrayList;
import java.util.List;

/** Groups the steps of a plan into batches, whose steps do not depend on each other and may be sent together. */
public final class ApplyStepBatches {
    /** A failure stops a run after its batch, and a batch must end within the time of one request. */
    private static final int STEPS_MAX = 100;

    /** Each costs the brokers some files. A topic that leaves its partitions to the cluster counts as ten. */
    private static final int NEW_PARTITIONS_MAX = 1_000;

    private ApplyStepBatches() {}

    public static List<List<ApplyStep>> of(List<ApplyStep> steps) {
        List<List<ApplyStep>> batches = new ArrayList<>();
        for (ApplyStep step : steps) {
            if (batches.isEmpty() || !fits(step, batches.getLast())) {
                batches.add(new ArrayList<>());
            }
            batches.getLast().add(step);
        }
        return batches;
    }

    private static boolean fits(ApplyStep step, List<ApplyStep> batch) {
        ApplyChange change = step.change();
        return (change instanceof ApplyChange.CreateTopic || change instanceof ApplyChange.AlterTopic)
                && batch.size() < STEPS_MAX
                && batch.stream()
                        .map(ApplyStep::change)
                        .allMatch(other -> other.getClass() == change.getClass()
                                && !other.name().equals(change.name()))
                && newPartitions(step)
                                + batch.stream()
                                        .mapToInt(ApplyStepBatches::newPartitions)
                                        .sum()
                        <= NEW_PARTITIONS_MAX;
    }

    private static int newPartitions(ApplyStep step) {
        if (!(step.change() instanceof ApplyChange.CreateTopic(NewTopic topic))) {
            return 0;
        }
        return topic.partitionCount() == 0 ? NEW_PARTITIONS_MAX / STEPS_MAX : topic.partitionCount();
    }

    /** Returns the topics that a batch of several steps creates. */
    public static List<NewTopic> newTopics(List<ApplyStep> batch) {
        return batch.stream()
                .map(ApplyStep::change)
                .filter(change -> batch.size() > 1 && change instanceof ApplyChange.CreateTopic)
                .map(change -> ((ApplyChange.CreateTopic) change).topic())
                .toList();
    }
}
