package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads each partition from its start, soon after each restore and twice at the end, and compares it with the ledger.
 * The first of these last two rounds decides the transactions whose outcome was unknown.
 */
final class Audits implements CombinedPart {
    private static final int LAST_ROUNDS = 2;

    /** A tombstone may expire between the reads of its value and of its own offset, but not in each of so many audits. */
    private static final int SIGHTINGS_MAX = 3;

    private final CombinedRun run;
    private final SimWorld world;
    private final Ledger ledger;
    private final Set<Incarnation> begun = new HashSet<>();
    private final Set<Audit> running = new LinkedHashSet<>();
    private CombinedCluster cluster;
    private int lastRoundCount;

    Audits(CombinedRun run) {
        this.run = run;
        this.world = run.world();
        this.ledger = run.ledger();
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
        running.clear();
        look();
    }

    private void look() {
        partitions().stream()
                .filter(partition -> (begun.add(partition) && partition.restores() > 0)
                        || (!cluster.isHealed() && world.chance(0.02)))
                .forEach(partition -> new Audit(partition, false, 1).begin());
        cluster.after(500, this::look);
    }

    private List<Incarnation> partitions() {
        return cluster.sim().partitions().stream()
                .filter(partition -> CombinedTopics.OF_PRODUCERS.contains(ledger.kind(partition)))
                .map(ledger::incarnation)
                .toList();
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        if (running.isEmpty() && lastRoundCount < LAST_ROUNDS) {
            lastRoundCount++;
            partitions().forEach(partition -> new Audit(partition, true, 1).begin());
        }
        return running.stream()
                .findFirst()
                .map(audit -> Invariant.NOTHING_HANGS.broken(
                        "a reader of " + audit.partition + " stays at " + audit.offset + " after " + audit.last));
    }

    /** One reading of a partition. It needs the records that were committed when it began. */
    private final class Audit {
        private final Incarnation partition;
        private final boolean isLast;
        private final int attempt;
        private final CombinedClient client = new CombinedClient(cluster);
        private final List<Write> needed;
        private final List<Write> found = new ArrayList<>();
        private long offset;
        private long end;
        private Optional<Fetched> last = Optional.empty();

        Audit(Incarnation partition, boolean isLast, int attempt) {
            this.partition = partition;
            this.isLast = isLast;
            this.attempt = attempt;
            this.needed = ledger.kept(partition.id());
            this.end = needed.stream().mapToLong(write -> write.offset + 1).reduce(0, Math::max);
        }

        void begin() {
            running.add(this);
            read();
        }

        private void read() {
            if (!cluster.has(partition)) {
                running.remove(this);
                return;
            }
            offset = Math.max(offset, ledger.start(partition.id()));
            client.fetch(partition, offset, -1, reply -> {
                last = reply;
                if (reply.isPresent() && reply.get().refusal().isEmpty()) {
                    take(reply.get());
                    return;
                }
                reply.flatMap(Fetched::refusal)
                        .filter(refused -> refused.code() == ErrorCode.OFFSET_OUT_OF_RANGE
                                && offset >= ledger.start(partition.id()))
                        .ifPresent(refused -> run.fail(Invariant.KEPT_WITHIN_RETENTION, refused.message()));
                cluster.after(world.between(50, 400), this::read);
            });
        }

        private void take(Fetched fetched) {
            boolean hasMoved = fetched.nextOffset() > offset;
            fetched.records().forEach(record -> found.add(ledger.write(record.id())));
            offset = fetched.nextOffset();
            // Compaction may have removed a record for any other below the last stable offset.
            end = Math.max(end, isLast ? fetched.highWatermark() : fetched.lastStableOffset());
            if (offset < end) {
                cluster.after(hasMoved ? 0 : world.between(100, 400), this::read);
                return;
            }
            running.remove(this);
            run.tally().count(Tally.Event.PARTITION_AUDITED);
            found.stream()
                    .filter(write -> !ledger.survives(write))
                    .forEach(write -> run.fail(Invariant.R4, partition + " has " + write + ", which was cut off"));
            if (ledger.isCompacted(partition.id())) {
                compareTables();
            } else {
                Set<Write> present = new HashSet<>(found);
                needed.stream()
                        .filter(write -> !present.contains(write) && write.offset >= ledger.start(partition.id()))
                        .forEach(write -> run.fail(Invariant.NO_LOST_WRITE, partition + " lacks " + write));
            }
        }

        private void compareTables() {
            Map<String, Write> table = lastOfEachKey(found);
            boolean isRepeated = false;
            for (Write wanted : lastOfEachKey(needed).values()) {
                Write shown = table.get(wanted.key);
                if (shown == null ? ledger.isReplacedByLostRecord(wanted) : shown.offset >= wanted.offset) {
                    continue;
                }
                if (!mayBeDeleted(wanted)) {
                    run.fail(Invariant.C1, partition + " has " + shown + " instead of " + wanted);
                } else if (shown != null && shown.value != null) {
                    isRepeated = true;
                    if (attempt == SIGHTINGS_MAX) {
                        run.fail(Invariant.C2, partition + " has " + shown + " after " + wanted);
                    }
                }
            }
            if (isRepeated) {
                new Audit(partition, isLast, attempt + 1).begin();
            }
        }

        /** True if the record is a tombstone, or if one may have followed it. */
        private boolean mayBeDeleted(Write write) {
            return ledger.sent(partition.id()).stream()
                    .filter(other -> other.value == null && other.key.equals(write.key))
                    .filter(tombstone -> tombstone.outcome() != Fate.Outcome.NOT_COMMITTED)
                    .anyMatch(tombstone ->
                            tombstone.offset < 0 || (tombstone.offset >= write.offset && ledger.survives(tombstone)));
        }
    }

    private static Map<String, Write> lastOfEachKey(List<Write> writes) {
        Map<String, Write> table = new TreeMap<>();
        writes.forEach(write -> table.merge(write.key, write, (one, other) -> one.offset > other.offset ? one : other));
        return table;
    }
}
