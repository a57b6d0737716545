package io.lograft.broker.schema.store;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.proto.v1.AppendSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogResponse;
import io.lograft.proto.v1.SchemaLogEntry;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The topic in memory, with a clock that only pauses move. It gives pages of a few records. */
public class ModelSchemaLog implements SchemaLog, Clock {
    private static final int PAGE_ENTRIES = 7;

    private final TreeMap<Long, SchemaLogEntry> entries = new TreeMap<>();
    private long endOffset;
    private int epoch;
    private long nowMs;
    private boolean hasLeader = true;

    /** For the stores on this log. */
    public final UnservedRequestTracker unserved = new UnservedRequestTracker(() -> nowMs);

    public void loseLeader() {
        hasLeader = false;
    }

    public long endOffset() {
        return endOffset;
    }

    /** Elects a leader whose log ends here. Each broker then reads it from its start. */
    public void electUncleanly(long keptOffset) {
        entries.tailMap(keptOffset).clear();
        endOffset = keptOffset;
        epoch++;
    }

    /** Removes records from the middle of the log. */
    public void giveUp(long fromOffset, long toOffset) {
        entries.subMap(fromOffset, toOffset).clear();
    }

    /** Each record in a batch, as the segments have them. */
    public List<RecordBatch> batches() {
        return entries.values().stream()
                .map(entry -> {
                    BatchBuilder builder = new BatchBuilder(1 << 20);
                    builder.append(
                            0,
                            entry.getKeyBytes().toByteArray(),
                            entry.getValue().toByteArray());
                    return RecordBatch.of(builder.build(BatchOptions.plain(Compression.NONE)));
                })
                .toList();
    }

    /** Leaves the newest record of each key. */
    public void compact() {
        Set<String> newer = new HashSet<>();
        entries.descendingMap().values().removeIf(entry -> !newer.add(entry.getKey()));
    }

    @Override
    public int idFloor(SchemaRegistryImage registry) {
        return 0;
    }

    @Override
    public ReadSchemaLogResponse read(ReadSchemaLogRequest request) {
        checkLeader();
        ReadSchemaLogResponse.Builder page = ReadSchemaLogResponse.newBuilder();
        page.setIsRestart(request.getFrom().getLastEpoch() != epoch);
        long nextOffset = page.getIsRestart() ? 0 : request.getFrom().getOffset();
        for (Map.Entry<Long, SchemaLogEntry> entry : entries.tailMap(nextOffset).entrySet().stream()
                .limit(PAGE_ENTRIES)
                .toList()) {
            page.addEntries(entry.getValue());
            nextOffset = entry.getKey() + 1;
        }
        page.getNextBuilder().setOffset(nextOffset).setLastEpoch(epoch);
        return page.setIsLast(nextOffset == endOffset).build();
    }

    @Override
    public void awaitTurn() {
        checkLeader();
    }

    @Override
    public void append(AppendSchemaLogRequest request) {
        checkLeader();
        if (request.getEntriesCount() > 0 && request.getOffset() != endOffset) {
            throw SchemaRegistryErrorCode.STORE.because("the log ends at " + endOffset);
        }
        request.getEntriesList().forEach(entry -> entries.put(endOffset++, entry));
    }

    private void checkLeader() {
        if (!hasLeader) {
            throw SchemaRegistryErrorCode.STORE.because("the topic has no leader");
        }
    }

    @Override
    public void backOff(int failureCount) {
        nowMs += 250;
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }
}
