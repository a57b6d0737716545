package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What one stage or queue has written for each of its inputs, in all clusters of a run. */
final class StageResults {
    private final CombinedRun run;
    private final String stage;
    /** By the id of their input. */
    private final Map<Integer, List<Result>> results = new HashMap<>();

    private record Result(Write write, int cluster) {}

    StageResults(CombinedRun run, String stage) {
        this.run = run;
        this.stage = stage;
    }

    /** One result for each input, to be sent to this partition. */
    List<Write> of(List<SeenRecord> inputs, CombinedCluster cluster, Incarnation target, Optional<Fate> transaction) {
        List<Write> batch = new ArrayList<>();
        for (SeenRecord input : inputs) {
            List<Result> earlier = results.computeIfAbsent(input.id(), absent -> new ArrayList<>());
            if (!earlier.isEmpty() && earlier.getLast().cluster() < cluster.number()) {
                run.tally().count(Tally.Event.OUTPUT_WRITTEN_AGAIN);
            }
            batch.add(run.ledger().write(target, input.key(), false, transaction));
            earlier.add(new Result(batch.getLast(), cluster.number()));
        }
        return batch;
    }

    /** Writes the results without a transaction, and tells whether they are acknowledged. */
    void write(List<SeenRecord> inputs, PlainProducer producer, Consumer<Boolean> answer) {
        List<Incarnation> targets = producer.cluster().partitions(CombinedTopics.RESULTS);
        if (inputs.isEmpty() || targets.isEmpty()) {
            answer.accept(inputs.isEmpty());
        } else {
            producer.send(of(inputs, producer.cluster(), targets.getFirst(), Optional.empty()), answer);
        }
    }

    /** True if the input has an acknowledged result that is not known to be aborted, and that no restore has lost. */
    boolean has(Write input) {
        return resultsOf(input)
                .map(Result::write)
                .anyMatch(result -> result.outcome() != Fate.Outcome.NOT_COMMITTED
                        && !run.ledger().isLost(result));
    }

    /** True if the input had a committed result, and restores have lost all of them. */
    boolean hasLost(Write input) {
        return !has(input)
                && resultsOf(input)
                        .map(Result::write)
                        .anyMatch(result -> result.offset >= 0 && result.outcome() == Fate.Outcome.COMMITTED);
    }

    private Stream<Result> resultsOf(Write input) {
        return results.getOrDefault(input.id, List.of()).stream();
    }

    /** The audits have read the present topic by now, so a result there whose outcome is still unknown is aborted. */
    void requireOnceInEachCluster(Write input, TopicId present) {
        List<Result> committed = resultsOf(input)
                .filter(result -> result.write().outcome() == Fate.Outcome.COMMITTED)
                .toList();
        boolean isRepeated = committed.stream().map(Result::cluster).distinct().count() < committed.size();
        boolean isMissing = resultsOf(input)
                .map(Result::write)
                .noneMatch(result -> !run.ledger().isLost(result)
                        && switch (result.outcome()) {
                            case COMMITTED -> true;
                            case UNKNOWN -> !result.partition.id().topic().equals(present);
                            case NOT_COMMITTED -> false;
                        });
        if (isRepeated || isMissing) {
            throw Invariant.EXACTLY_ONCE.broken(describe(input));
        }
    }

    String describe(Write input) {
        return stage + " has written " + resultsOf(input).toList() + " for " + input;
    }
}
