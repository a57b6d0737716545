package io.lograft.broker.sim;

import io.lograft.broker.mirror.MirrorLocalOffsets;
import io.lograft.broker.mirror.MirrorLocalOffsets.Group;
import io.lograft.broker.mirror.MirrorLocalOffsets.Offset;
import io.lograft.broker.mirror.MirrorOffsetCommitPolicy;
import io.lograft.broker.mirror.MirrorOffsetCommitPolicy.LocalOffset;
import io.lograft.broker.mirror.MirrorReversalPlan;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.broker.mirror.SourceClusterClient.Position;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * A failover and the way back, from one seed. Two clusters in memory have a stage that may delete its input, and may be a
 * queue. The product's {@link MirrorReversalPlan} and {@link MirrorOffsetCommitPolicy} decide, and the operator's command
 * is interrupted and repeated at any step.
 */
final class WayBackRun {
    private static final TopicPartition IN = new TopicPartition("in", 0);
    private static final String OUT = "out";

    /** The mistakes that can be planted. The first has been a fault of the product. */
    enum WayBackMistake {
        NONE,
        /** A group that has read further in the old cluster keeps its offset. */
        OLD_OFFSETS_STAY,
        /** Only the offsets that the new cluster has too are replaced. */
        GROUP_ONLY_IN_OLD_CLUSTER_STAYS,
        /** A topic stays although the old cluster has deleted input from it. */
        PURGED_TOPIC_STAYS,
        /** A repeated command does not notice that an earlier one has deleted topics. */
        DELETED_TOPICS_FORGOTTEN
    }

    private static final class Cluster {
        long inputStart;
        long inputEnd;

        /** The inputs that have a result, in the order of the output topic. */
        List<Long> results = new ArrayList<>();

        /** The stage's offset, or -1 if it has none. */
        long offset = -1;

        void work(long count, boolean purges) {
            long from = Math.max(offset, inputStart);
            offset = Math.min(inputEnd, from + count);
            LongStream.range(from, offset).forEach(results::add);
            inputStart = purges ? offset : inputStart;
        }
    }

    private final Random random;
    private final WayBackMistake mistake;
    private final Group stage;
    private final Cluster east = new Cluster();
    private final Cluster west = new Cluster();
    private final Set<String> deleted = new TreeSet<>();
    private long sharedInputEnd;
    private int sharedResultCount;
    private Optional<Long> savedRestart = Optional.empty();

    WayBackRun(long seed, WayBackMistake mistake) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.mistake = mistake;
        this.stage = new Group("stage", random.nextInt(4) == 0, false);
    }

    /** Throws a {@link SimulationFailure} if an input is skipped. */
    void run() {
        failOver();
        while (!reverse()) {
            // The operator repeats the command. Meanwhile the new cluster works on.
            workInTheWest();
        }
        east.inputStart = deleted.contains(IN.topic()) ? west.inputStart : Math.max(east.inputStart, west.inputStart);
        east.inputEnd = west.inputEnd;
        east.results = west.results;
        copyOffsets();
        // A consumer without an offset starts at the end, as by default.
        long from = east.offset < 0 ? east.inputEnd : Math.max(east.offset, east.inputStart);
        List<Long> skipped = LongStream.range(0, from)
                .boxed()
                .filter(input -> !east.results.contains(input))
                .toList();
        if (!skipped.isEmpty()) {
            throw Invariant.NO_INPUT_SKIPPED_AFTER_WAY_BACK.broken(
                    stage + " continues at " + from + ", and skips " + skipped);
        }
    }

    /** The standby has offsets from some time before the failure, or none, and the input and results that they need. */
    private void failOver() {
        boolean purges = random.nextBoolean();
        east.inputEnd = 20;
        if (random.nextInt(3) > 0) {
            east.work(random.nextInt(10), purges);
        }
        west.offset = east.offset;
        west.inputStart = east.inputStart;
        int resultsBefore = east.results.size();
        east.work(1 + random.nextInt(20), purges);
        sharedInputEnd = east.inputEnd;
        sharedResultCount = random.nextInt(resultsBefore, east.results.size() + 1);
        west.inputEnd = sharedInputEnd;
        west.results = new ArrayList<>(east.results.subList(0, sharedResultCount));
        east.inputEnd += random.nextInt(4) == 0 ? 5 : 0;
        workInTheWest();
    }

    private void workInTheWest() {
        if (random.nextInt(3) == 0) {
            west.work(random.nextInt(5), random.nextBoolean());
        }
    }

    /** Returns false if the command was interrupted. */
    private boolean reverse() {
        MirrorReversalPlan saved = plan(Set.of());
        saved.restarts().values().forEach(start -> savedRestart = Optional.of(start));
        Set<String> deletedNow = new TreeSet<>(withOwnRecords());
        if (mistake != WayBackMistake.PURGED_TOPIC_STAYS) {
            deletedNow.addAll(saved.purgedTopics());
        }
        for (String topic : deletedNow) {
            deleted.add(topic);
            east.offset = topic.equals(OUT) ? east.offset : -1;
            if (random.nextInt(3) == 0) {
                return false;
            }
        }
        MirrorReversalPlan plan = plan(deletedNow);
        boolean movesOffsets = mistake != WayBackMistake.OLD_OFFSETS_STAY
                && (mistake != WayBackMistake.GROUP_ONLY_IN_OLD_CLUSTER_STAYS || west.offset >= 0);
        if (movesOffsets && plan.moves().containsKey(stage)) {
            east.offset = plan.moves().get(stage).get(IN);
        }
        if (random.nextInt(3) == 0) {
            return false;
        }
        savedRestart.ifPresent(start -> east.offset = start);
        return true;
    }

    private Set<String> withOwnRecords() {
        Set<String> topics = new TreeSet<>(Set.of(IN.topic(), OUT));
        topics.removeIf(topic -> !hasOwnRecords(topic) || deleted.contains(topic));
        return topics;
    }

    private boolean hasOwnRecords(String topic) {
        return topic.equals(OUT) ? east.results.size() > sharedResultCount : east.inputEnd > sharedInputEnd;
    }

    private MirrorReversalPlan plan(Set<String> deletedNow) {
        Set<String> givenUp = withOwnRecords();
        givenUp.addAll(mistake == WayBackMistake.DELETED_TOPICS_FORGOTTEN ? deletedNow : deleted);
        // The command knows which of the topics that it has deleted had records of their own.
        boolean givesUpRecords = givenUp.stream().anyMatch(this::hasOwnRecords);
        MirrorLocalOffsets here = deleted.contains(IN.topic())
                ? MirrorLocalOffsets.NONE
                : new MirrorLocalOffsets(
                        List.of(new Offset(stage, IN, east.offset, 0, false)),
                        new TreeMap<>(Map.of(IN, east.inputStart)));
        SortedMap<String, GroupState> groups = new TreeMap<>();
        if (west.offset >= 0) {
            GroupState.Kind kind = stage.isQueue() ? GroupState.Kind.QUEUE : GroupState.Kind.CONSUMERS;
            groups.put(
                    stage.name(),
                    new GroupState(true, Map.of(IN, Position.atOffset(west.offset, "")), kind, Map.of(), Set.of()));
        }
        return MirrorReversalPlan.of(
                new MirrorReversalPlan.Here(here, givenUp, givesUpRecords),
                new MirrorReversalPlan.Source(groups, Map.of(IN, west.inputStart), Map.of()));
    }

    /** The last copy of offsets, at the promotion. A queue is reset to the source's offset, whatever it has. */
    private void copyOffsets() {
        if (west.offset >= 0) {
            Map<TopicPartition, LocalOffset> here =
                    east.offset < 0 || stage.isQueue() ? Map.of() : Map.of(IN, new LocalOffset(east.offset, false));
            new MirrorOffsetCommitPolicy(Duration.ofDays(7))
                    .commits(stage.name(), Map.of(IN, Position.atOffset(west.offset, "")), here, Long.MAX_VALUE, 0)
                    .values()
                    .forEach(position -> east.offset = position.offset());
        }
    }
}
