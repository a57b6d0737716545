package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.ForwardingStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FollowerPageCacheEvictorTest {
    private static final String MEBIBYTE = "x".repeat(1 << 20);

    private final List<Long> evictedMebibytes = new ArrayList<>();
    private final FileStore store = new ForwardingStore(new FaultyFileStore()) {
        @Override
        public LogFile open(String path, OpenMode mode) throws IOException {
            return new ForwardingFile(super.open(path, mode)) {
                @Override
                public void evict(long bytes) {
                    evictedMebibytes.add(bytes >> 20);
                }
            };
        }
    };

    @Test
    void aFollowerKeepsTheEndOfEachSegment() throws IOException {
        PartitionLog log = log(LogConfig.DEFAULTS.withSegmentBytes(10 << 20));
        for (int i = 0; i < 16; i++) {
            follow(log);
        }
        assertThat(evictedMebibytes).containsExactly(2L, 4L, 2L);
    }

    @Test
    void aFollowerWithConsumersKeepsAll() throws IOException {
        PartitionLog log = log(LogConfig.DEFAULTS);
        log.cacheAsFollower(true);
        for (int i = 0; i < 8; i++) {
            follow(log);
        }
        assertThat(evictedMebibytes).isEmpty();
    }

    @Test
    void aFollowerWithConsumersServesACopyOfItsLastBatchFromMemory() throws IOException {
        PartitionLog log = log(LogConfig.DEFAULTS);
        log.cacheAsFollower(true);
        ByteBuffer message = Batches.of(500, "value");
        RecordBatch.at(message, 0).assign(0, 0);
        ByteBuffer sent = ByteBuffer.allocate(message.remaining())
                .put(message.duplicate())
                .flip();
        log.appendAsFollower(message, 900);
        message.put(0, new byte[sent.remaining()]);

        assertThat(log.readFromMemory(0, 1_000).orElseThrow().slices()).containsExactly(sent);
    }

    @Test
    void aLeaderKeepsAll() throws IOException {
        PartitionLog log = log(LogConfig.DEFAULTS);
        for (int i = 0; i < 8; i++) {
            log.appendAsLeader(Batches.of(500, MEBIBYTE), 0, 900);
            flush(log);
        }
        assertThat(evictedMebibytes).isEmpty();
    }

    @Test
    void aCompactedLogKeepsAll() throws IOException {
        PartitionLog log = log(Compactions.compacted(LogConfig.DEFAULTS, 1_000));
        for (int i = 0; i < 8; i++) {
            follow(log);
        }
        assertThat(evictedMebibytes).isEmpty();
    }

    private PartitionLog log(LogConfig config) throws IOException {
        LogDirectory directory = LogDirectory.open(store, "boot");
        directory.beginWriting();
        return directory.folders().createPartition(LogHarness.NAME, new TopicId(1, 2), FlushMode.COMMIT, config);
    }

    private static void follow(PartitionLog log) throws IOException {
        ByteBuffer batch = Batches.of(500, MEBIBYTE);
        RecordBatch.at(batch, 0).assign(log.logEndOffset(), 0);
        assertThat(log.appendAsFollower(batch, 900)).isInstanceOf(AppendResult.Appended.class);
        flush(log);
    }

    private static void flush(PartitionLog log) throws IOException {
        PartitionFlushRound round = log.beginFlush();
        round.run();
        round.evict();
        assertThat(log.completeFlush(round)).isTrue();
    }
}
