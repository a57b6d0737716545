package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.TopicLink;
import io.lograft.record.BatchValidator;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A {@link MirrorPartitionCore} with a log in memory, whose appends are committed, refused or lost when a test says so.
 */
final class ModelCopy {
    final List<TopicLink.Gap> gaps = new ArrayList<>();
    final List<String> failures = new ArrayList<>();
    boolean isCompacted;
    boolean keepsRecords;
    boolean isDiskFull;
    long deletionDelayMs;

    private final ModelSource source;
    private final List<RecordBatch> log = new ArrayList<>();
    private final Deque<MirrorPartitionEvent> outcomes = new ArrayDeque<>();
    private MirrorPartitionCore copy;
    private long start;
    private long committed;
    private long nowMs;
    private Optional<Long> storedAtMs = Optional.empty();

    ModelCopy(ModelSource source) {
        this.source = source;
        changeLeader(true);
    }

    /** A new leader knows nothing but its log, and may lack what was not committed. */
    void changeLeader(boolean hasAll) {
        log.removeIf(batch -> !hasAll && batch.baseOffset() >= committed);
        committed = end();
        outcomes.clear();
        copy = new MirrorPartitionCore(nowMs);
        on(new MirrorPartitionEvent.Wanted(true));
    }

    /** Opens and reads, as far as the copy asks for it. */
    void read(int batchCount) {
        open();
        copy.nextRead().ifPresent(place -> {
            on(new MirrorPartitionEvent.ReadSent());
            on(new MirrorPartitionEvent.Fetched(source.fetch(place, batchCount), false));
        });
        if (copy.hasNewerTime(storedAtMs.map(atMs -> nowMs - atMs), nowMs)) {
            storedAtMs = Optional.of(nowMs - copy.lag().incompleteMillis(nowMs));
        }
    }

    /** Reads the local tail, if the copy asks for it. */
    void open() {
        nowMs += 100;
        if (copy.needsLocalTail(nowMs)) {
            MirrorLocalLogTail tail = MirrorLocalLogTail.find(
                    start,
                    end(),
                    offset -> log.stream()
                            .filter(batch -> batch.nextOffset() > offset)
                            .findFirst()
                            .orElseThrow());
            on(new MirrorPartitionEvent.Opened(
                    tail,
                    isCompacted,
                    keepsRecords,
                    0,
                    storedAtMs.map(atMs -> nowMs - atMs).orElse(0L),
                    deletionDelayMs));
        }
    }

    void commit() {
        if (!outcomes.isEmpty()) {
            MirrorPartitionEvent outcome = outcomes.remove();
            if (outcome instanceof MirrorPartitionEvent.Appended(long nextOffset)) {
                committed = nextOffset;
            }
            on(outcome);
        }
    }

    void pause(long ms) {
        on(new MirrorPartitionEvent.Wanted(false));
        nowMs += ms;
        on(new MirrorPartitionEvent.Wanted(true));
    }

    /** Runs without faults, for longer than the copy doubts a finding. */
    void settle() {
        for (long untilMs = nowMs + 2 * MirrorPartitionCore.CONFIRM_FAILURE_MS; nowMs < untilMs; ) {
            read(50);
            commit();
        }
    }

    void on(MirrorPartitionEvent event) {
        List<MirrorPartitionEffect> effects = new ArrayList<>();
        copy.on(event, nowMs, effects);
        for (MirrorPartitionEffect effect : effects) {
            switch (effect) {
                case MirrorPartitionEffect.Append(List<RecordBatch> batches) -> append(batches);
                case MirrorPartitionEffect.AdvanceLogStart(long offset) -> {
                    assertThat(offset).isLessThanOrEqualTo(committed);
                    start = Math.max(start, offset);
                }
                case MirrorPartitionEffect.ReportGap(TopicLink.Gap gap) -> {
                    if (gap.fromOffset() > 0) {
                        gaps.add(gap);
                    }
                }
                case MirrorPartitionEffect.ReportFailure(String reason) -> failures.add(reason);
            }
        }
    }

    private void append(List<RecordBatch> batches) {
        if (isDiskFull || batches.getFirst().baseOffset() != end()) {
            outcomes.add(new MirrorPartitionEvent.AppendRefused(isDiskFull ? "DISK_FULL" : "OFFSET_OUT_OF_RANGE"));
            return;
        }
        for (RecordBatch batch : batches) {
            assertThat(batch.baseOffset()).isEqualTo(end());
            assertThat(BatchValidator.forOtherLogs(Integer.MAX_VALUE).check(batch))
                    .isEmpty();
            log.add(batch);
        }
        outcomes.add(new MirrorPartitionEvent.Appended(end()));
    }

    MirrorPartitionCore core() {
        return copy;
    }

    long lagMs() {
        return copy.lag().millis(nowMs, 1_000);
    }

    String causeOfLag() {
        return copy.causeOfLag(nowMs);
    }

    void pass(long ms) {
        nowMs += ms;
    }

    long start() {
        return start;
    }

    long end() {
        return log.isEmpty() ? 0 : log.getLast().nextOffset();
    }

    SortedMap<Long, String> visible() {
        SortedMap<Long, String> values = new TreeMap<>();
        for (RecordBatch batch : log) {
            for (RecordCursor records = batch.records(); records.advance(); ) {
                values.put(
                        records.record().offset(), new String(records.record().value(), StandardCharsets.UTF_8));
            }
        }
        return values.tailMap(start);
    }
}
