package io.lograft.table.commit;

import io.lograft.cli.table.IcebergTableKind;
import io.lograft.model.OffsetGaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Rival workers write one table, in an order that a seed draws. Workers are killed and frozen. The catalog delays,
 * refuses and loses commits, and is rolled back. Partitions are added, lose their tails, and use those offsets again.
 */
final class SimTable {
    private static final TableSourceTopicId ORIGIN = new TableSourceTopicId("cluster", "topic");
    private static final int STEPS = 600;

    /** What the shell around the core could get wrong. */
    enum Mistake {
        NONE,
        APPENDS_WITHOUT_THE_FENCE,
        TRUSTS_ITS_OWN_COMMIT,
        SEEKS_WITHOUT_THE_EPOCH
    }

    /** An entry of a log. Markers and aborted records are not visible. */
    private record Entry(int id, int epoch, boolean isVisible) {}

    private record Version(IcebergCommittedOffsets position, List<Entry> rows) {}

    private record Request(TableCommitOffsets commit, List<Entry> rows) {}

    private final Random random;
    private final Mistake mistake;
    private final List<List<Entry>> logs = new ArrayList<>(List.of(new ArrayList<>()));
    private final List<Version> versions = new ArrayList<>(
            List.of(new Version(IcebergCommittedOffsets.ofNewTable(ORIGIN, IcebergTableKind.APPEND), List.of())));
    private final List<Request> inFlight = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private int epoch;
    private int nextId;

    int fencedCount;
    int divergenceCount;

    SimTable(long seed, Mistake mistake) {
        this.random = new Random(seed);
        this.mistake = mistake;
    }

    /** Throws AssertionError if a record is missing or doubled. */
    SimTable run() {
        for (int count = 1 + random.nextInt(3); count > 0; count--) {
            workers.add(new Worker());
        }
        for (int step = 0; step < STEPS; step++) {
            step();
        }
        while (!inFlight.isEmpty()) {
            deliver(inFlight.removeFirst());
        }
        Worker last = workers.getFirst();
        for (int round = 0; round < 2; round++) {
            last.begin();
            for (int partition = 0; partition < logs.size(); partition++) {
                last.poll(partition, 0);
                last.poll(partition, Integer.MAX_VALUE);
            }
            last.end().ifPresent(this::deliver);
        }
        Set<Entry> rows = new HashSet<>(versions.getLast().rows());
        logs.forEach(log -> log.forEach(
                entry -> check(rows.contains(entry) == entry.isVisible(), "the table is wrong about " + entry)));
        return this;
    }

    private void step() {
        int partition = random.nextInt(logs.size());
        int worker = random.nextInt(workers.size());
        int draw = random.nextInt(100);
        if (draw < 30) {
            logs.get(partition).add(new Entry(nextId++, epoch, random.nextInt(4) > 0));
        } else if (draw < 80) {
            workers.get(worker).step();
        } else if (draw < 92 && !inFlight.isEmpty()) {
            Request request = inFlight.get(random.nextInt(inFlight.size()));
            // A request may be dropped, or be repeated by a proxy that has lost the answer.
            if (random.nextInt(8) > 0) {
                inFlight.remove(request);
            }
            if (random.nextInt(8) > 0) {
                deliver(request);
            }
        } else if (draw == 93 || draw == 94) {
            workers.set(worker, new Worker());
        } else if (draw == 95 && versions.size() > 1) {
            // A rollback, or a commit that the catalog has confirmed and lost.
            versions.subList(Math.max(1, versions.size() - 1 - random.nextInt(3)), versions.size())
                    .clear();
        } else if (draw == 96 || draw == 97) {
            loseTail(partition);
        } else if (draw == 98) {
            epoch++;
        } else if (draw == 99 && logs.size() < 3) {
            logs.add(new ArrayList<>());
        }
    }

    /** No reader can notice a loss between a seek without an epoch and its next record, so there is none then. */
    private void loseTail(int partition) {
        if (workers.stream().noneMatch(worker -> worker.hasJustDiverged(partition))) {
            List<Entry> log = logs.get(partition);
            log.subList(Math.max(0, log.size() - random.nextInt(8)), log.size()).clear();
            epoch++;
        }
    }

    private void deliver(Request request) {
        Version current = versions.getLast();
        if (mistake != Mistake.APPENDS_WITHOUT_THE_FENCE && !request.commit().fits(current.position())) {
            fencedCount++;
            return;
        }
        List<Entry> rows = new ArrayList<>(current.rows());
        rows.addAll(request.rows());
        check(new HashSet<>(rows).size() == rows.size(), "a record has two rows");
        versions.add(
                new Version(IcebergCommittedOffsets.decode(request.commit().to().encoded()), rows));
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }

    private final class Worker {
        private final TableCommitCore core = new TableCommitCore(Optional.empty(), false);
        private final Map<Integer, TableSourceOffset> cursors = new HashMap<>();
        private final List<Entry> held = new ArrayList<>();
        private IcebergCommittedOffsets lastSent;

        void step() {
            if (cursors.isEmpty()) {
                begin();
            } else if (random.nextInt(4) > 0) {
                poll(random.nextInt(cursors.size()), 1 + random.nextInt(6));
            } else {
                end().ifPresent(inFlight::add);
            }
        }

        void begin() {
            Map<Integer, TableSourceTopicState.Log> facts = new HashMap<>();
            logs.forEach(log -> facts.put(
                    facts.size(), new TableSourceTopicState.Log(0, log.size(), log.size(), OffsetGaps.NONE, epoch)));
            IcebergCommittedOffsets position = mistake == Mistake.TRUSTS_ITS_OWN_COMMIT && lastSent != null
                    ? lastSent
                    : versions.getLast().position();
            held.clear();
            cursors.putAll(((TableCommitCore.ReadFrom) core.begin(
                            position,
                            new TableSourceTopicState(ORIGIN, logs.size(), facts, TableSourceCompaction.NONE)))
                    .marks());
            if (mistake == Mistake.SEEKS_WITHOUT_THE_EPOCH) {
                cursors.replaceAll((partition, mark) -> TableSourceOffset.at(mark.offset()));
            }
        }

        /** Answers as a broker does. */
        void poll(int partition, int count) {
            List<Entry> log = logs.get(partition);
            TableSourceOffset mark = cursors.get(partition);
            int offset = (int) mark.offset();
            if (mark.hasEpoch() && (offset > log.size() || log.get(offset - 1).epoch() != mark.epoch())) {
                long endOfEpoch = log.stream()
                        .takeWhile(entry -> entry.epoch() <= mark.epoch())
                        .count();
                divergenceCount++;
                core.reached(cursors);
                cursors.put(partition, core.diverged(partition, Math.min(endOfEpoch, offset - 1)));
                return;
            }
            for (int next = offset; next < log.size() && next - offset < count; next++) {
                Entry entry = log.get(next);
                if (entry.isVisible()) {
                    held.add(entry);
                }
                cursors.put(partition, new TableSourceOffset(next + 1L, entry.epoch()));
            }
        }

        Optional<Request> end() {
            core.reached(cursors);
            cursors.clear();
            Optional<TableCommitOffsets> commit = core.end(Optional.of(ORIGIN));
            commit.ifPresent(sent -> lastSent = sent.to());
            return commit.map(sent -> new Request(sent, List.copyOf(held)));
        }

        boolean hasJustDiverged(int partition) {
            TableSourceOffset mark = cursors.get(partition);
            return mark != null && !mark.hasEpoch() && mark.offset() > 0;
        }
    }
}
