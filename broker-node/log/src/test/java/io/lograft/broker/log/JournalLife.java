package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.Compactions.Seen;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileDeletionTask;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.broker.log.move.ReplicaFileCopier;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * Three logs that share a small journal, through everything that can happen to a log. Keeps an account of the records
 * that a recovery must find, and of those that it may find.
 */
final class JournalLife {
    private static final LogConfig CONFIG = Compactions.compacted(LogHarness.SMALL.withSegmentBytes(4_096), 0);
    /** Three blocks with entries fit into each half. */
    private static final int JOURNAL_BYTES = 2 * WriteAheadJournal.SIZE_BYTES_MIN;

    private static final long NOW_MS = 1_000_000;
    private static final int KEYS = 5;

    /** One partition's log, and what has been written to it. */
    private static final class Account {
        private final TopicPartition name;
        private final NavigableMap<Long, Seen> written = new TreeMap<>();
        private PartitionLog log;
        /** The records between these offsets have to survive, unless compaction may have removed them. */
        private long keptFrom;

        private long keptBelow;
        private long compactedBelow;
        private int epoch = 1;

        Account(int partition) {
            name = new TopicPartition("orders", partition);
        }

        List<Seen> due() {
            return written.values().stream()
                    .filter(record -> record.offset() >= keptFrom && record.offset() < keptBelow)
                    .filter(record -> !isSuperseded(record))
                    .toList();
        }

        private boolean isSuperseded(Seen record) {
            return written.tailMap(record.offset(), false).values().stream()
                    .anyMatch(later ->
                            later.offset() < compactedBelow && later.key().equals(record.key()));
        }
    }

    private final FileStore store;
    private final Account first = new Account(0);
    private final Account second = new Account(1);
    private final Account third = new Account(2);
    private final List<Account> all = List.of(first, second, third);
    private final Random random = new Random(5);
    private LogDirectory directory;
    private WriteAheadJournal journal;
    private int journaledRounds;

    JournalLife(FileStore store) {
        this.store = store;
    }

    /** How many rounds the journal has made durable. */
    int journaledRounds() {
        return journaledRounds;
    }

    void run() throws IOException {
        start();
        for (Account account : all) {
            create(account);
        }
        write(3, all);
        checkpoint();
        // The first log rests while its blocks are overwritten.
        write(8, List.of(second, third));

        write(2, all);
        changeLeader(second);
        truncate(first, 2);
        write(2, all);
        truncateDuringARound(second);
        write(3, all);

        rollAndCompact(first);
        write(2, all);
        rollAndExpire(second);
        write(2, all);
        recreate(third);
        write(3, all);
        moveAwayAndBack(first);
        write(3, all);
        startOver(second, 500);
        write(3, all);
        abandonWhileItsBlocksAreOverwritten(third);
        fillWithoutRelease();
        writeMuch(first);
        write(2, all);
        age();
        checkpoint();

        stopCleanly();
        start();
        openAll();
        write(3, all);
    }

    private void start() throws IOException {
        directory = LogDirectory.open(store, LogHarness.BOOT);
        directory.beginWriting();
        journal = directory.journals().begin(JOURNAL_BYTES).orElseThrow();
    }

    private void openAll() throws IOException {
        for (Account account : all) {
            account.log = store.exists(account.name.toString())
                    ? directory.opener().openPartition(account.name, CONFIG, NOW_MS)
                    : null;
        }
        directory.deleteFormerJournals();
    }

    private void create(Account account) throws IOException {
        account.log = directory.folders().createPartition(account.name, LogHarness.ID, FlushMode.COMMIT, CONFIG);
        directory.folders().requireListed(account.name);
    }

    // ---- writing

    private void write(int rounds, List<Account> accounts) throws IOException {
        for (int i = 0; i < rounds; i++) {
            // The release of a half lags behind by one block.
            JournalFlushes.release(journal);
            appendAndFlush(accounts);
        }
    }

    private void appendAndFlush(List<Account> accounts) throws IOException {
        for (Account account : accounts) {
            append(account, random.nextInt(300));
        }
        flush(accounts);
    }

    private void append(Account account, int valueBytes) throws IOException {
        long offset = account.log.logEndOffset();
        Seen record = new Seen(offset, 1_000, "key" + offset % KEYS, random.nextLong() + "v".repeat(valueBytes));
        account.written.put(offset, record);
        account.log.appendAsLeader(Compactions.batch(record.key(), record.value()), account.epoch, NOW_MS);
    }

    private void flush(List<Account> accounts) throws IOException {
        journaledRounds += JournalFlushes.flush(
                Optional.of(journal),
                accounts.stream().map(account -> account.log).toList());
        accounts.forEach(account -> account.keptBelow = account.log.flushedOffset());
    }

    /** The journal takes the new epoch, and a checkpoint is written before the epoch's file is. */
    private void changeLeader(Account account) throws IOException {
        account.epoch++;
        write(2, all);
        checkpoint();
    }

    /** The journal declines rounds then, and the logs force their own segments. */
    private void fillWithoutRelease() throws IOException {
        for (int i = 0; i < 8; i++) {
            appendAndFlush(all);
        }
    }

    /** The round bypasses the journal, between rounds of the same segment that use it. */
    private void writeMuch(Account account) throws IOException {
        account.log.reconfigure(CONFIG.withSegmentBytes(1 << 20));
        write(3, all);
        append(account, PartitionJournalLink.ROUND_BYTES_MAX);
        flush(List.of(account));
    }

    private void age() throws IOException {
        for (int i = 0; i < 3; i++) {
            JournalFlushes.release(journal);
            journal.age();
        }
    }

    // ---- changing what was written

    private void truncate(Account account, int records) throws IOException {
        long end = account.log.logEndOffset() - records;
        account.keptBelow = Math.min(account.keptBelow, end);
        account.log.truncateTo(end, NOW_MS);
        account.written.tailMap(end, true).clear();
        account.epoch++;
    }

    /** The journal gets to the round only when other batches lie in its place. */
    private void truncateDuringARound(Account account) throws IOException {
        append(account, 50);
        PartitionFlushRound round = account.log.beginFlush(Optional.of(journal));
        truncate(account, 2);
        append(account, 400);
        if (round.journalWrite().isPresent()) {
            journal.write(List.of(round.journalWrite().get()));
        }
        assertThat(account.log.completeFlush(round)).isFalse();
    }

    private void roll(Account account) throws IOException {
        account.log.tick(NOW_MS + CONFIG.rollAgeMs());
    }

    private void rollAndCompact(Account account) throws IOException {
        roll(account);
        flush(List.of(account));
        account.compactedBelow = account.log.logEndOffset();
        Compactions.run(account.log, account.log.logEndOffset(), NOW_MS, 1 << 12);
    }

    /** The closed segment expires while it still has its mark. */
    private void rollAndExpire(Account account) throws IOException {
        roll(account);
        account.keptFrom = account.log.logEndOffset();
        account.log.advanceLogStart(account.keptFrom);
        flush(List.of(account));
        account.log.tick(NOW_MS);
        for (FileDeletionTask segment : account.log.takeDiscarded()) {
            segment.run();
        }
    }

    /** The new log has the same topic id, as after a reassignment away and back. */
    private void recreate(Account account) throws IOException {
        account.log.abandon();
        account.keptBelow = 0;
        directory.folders().deletePartition(account.name, LogHarness.ID);
        account.written.clear();
        create(account);
    }

    /** The log comes back shorter than the entries that the journal still has for it. */
    private void moveAwayAndBack(Account account) throws IOException {
        account.log.closeCleanly();
        try (LogDirectory other = LogDirectory.open(new FaultyFileStore(), LogHarness.BOOT)) {
            copy(account, store, other);
            long keptBelow = account.keptBelow;
            account.keptBelow = 0;
            directory.folders().deletePartition(account.name, LogHarness.ID);
            account.log = other.opener().openPartition(account.name, CONFIG, NOW_MS);
            truncate(account, 1);
            account.log.closeCleanly();
            copy(account, other.store(), directory);
            account.keptBelow = keptBelow - 1;
        }
        account.log = directory.opener().openPartition(account.name, CONFIG, NOW_MS);
    }

    private static void copy(Account account, FileStore from, LogDirectory to) throws IOException {
        new ReplicaFileCopier(new ReplicaFileCopier.Route(account.name, LogHarness.ID, from, to.store()), bytes -> true)
                .finish(false);
        to.copies().add(account.name, LogHarness.ID, checkpointOf(account));
        to.copies()
                .promote(
                        to.copies()
                                .find(new PartitionId(LogHarness.ID, account.name.partition()))
                                .orElseThrow(),
                        account.name);
    }

    private void startOver(Account account, long offset) throws IOException {
        account.keptBelow = 0;
        account.log.startOver(offset, 0, List.of());
        account.written.clear();
    }

    private void abandonWhileItsBlocksAreOverwritten(Account account) throws IOException {
        account.log.abandon();
        write(8, List.of(first, second));
        account.log = directory.opener().openPartition(account.name, CONFIG, NOW_MS);
    }

    // ---- checkpoints and the end

    private void checkpoint() throws IOException {
        for (Account account : all) {
            ReplicaCheckpoint point = checkpointOf(account);
            directory.checkpoints().write(Map.of(account.name, point));
            account.log.recorded(point.recoveryPoint(), point.logStartOffset());
        }
    }

    /** The high watermark is left out, so that only the recovery point and the journal speak for the records. */
    private static ReplicaCheckpoint checkpointOf(Account account) {
        return new ReplicaCheckpoint(account.log.recoveryPoint(), 0, account.log.logStartOffset());
    }

    private void stopCleanly() throws IOException {
        for (Account account : all) {
            account.log.closeCleanly();
        }
        checkpoint();
        directory.closeCleanly();
    }

    /** Starts again after a crash, and compares the logs with their accounts. */
    void recoverAndCheck() throws IOException {
        start();
        openAll();
        for (Account account : all) {
            List<Seen> found = account.log == null
                    ? List.of()
                    : Compactions.read(account.log, account.log.logStartOffset(), 1 << 16);
            assertThat(found.containsAll(account.due()))
                    .as("%s has all that was flushed", account.name)
                    .isTrue();
            assertThat(account.written.values().containsAll(found))
                    .as("%s has only what was written", account.name)
                    .isTrue();
        }
    }
}
