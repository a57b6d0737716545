package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.broker.log.journal.JournalSpaceReclaimTask;
import io.lograft.broker.log.journal.JournalWrite;
import io.lograft.broker.log.journal.WriteAheadJournal;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Flushes logs through a journal as the broker does, on the test's thread. */
final class JournalFlushes {
    private JournalFlushes() {}

    /** One round for each log, all in one block. Returns how many of them the journal has made durable. */
    static int flush(Optional<WriteAheadJournal> journal, List<PartitionLog> logs) throws IOException {
        List<PartitionFlushRound> rounds =
                logs.stream().map(log -> log.beginFlush(journal)).toList();
        List<JournalWrite> writes =
                rounds.stream().flatMap(round -> round.journalWrite().stream()).toList();
        if (!writes.isEmpty()) {
            journal.orElseThrow().write(writes);
        }
        for (int i = 0; i < logs.size(); i++) {
            if (!rounds.get(i).isDone()) {
                rounds.get(i).run();
            }
            assertThat(logs.get(i).completeFlush(rounds.get(i))).isTrue();
        }
        return (int) writes.stream().filter(JournalWrite::isDurable).count();
    }

    /** Frees the journal's other half, if that is due. */
    static void release(WriteAheadJournal journal) throws IOException {
        JournalSpaceReclaimTask release = journal.beginRelease().orElse(null);
        if (release != null) {
            for (boolean hasMore = true; hasMore; ) {
                hasMore = release.forceNext();
            }
            journal.completeRelease(release);
            if (release.failure().isPresent()) {
                throw release.failure().get();
            }
        }
    }

    /** Runs all background work that is due. */
    static void writeBack(PartitionLog log, WriteBufferPool pool) throws IOException {
        for (var step = log.beginWriteBack(pool); step.isPresent(); step = log.beginWriteBack(pool)) {
            step.get().run();
            log.completeWriteBack(step.get());
        }
    }
}
