package io.lograft.broker.queue.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.TieredBroker;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A queue's log whose oldest records are only in remote storage. */
@Tag("slow")
final class CachingQueueLogTest {
    private final TieredBroker broker =
            new TieredBroker("remote.storage.enable=true", "local.retention.bytes=1", "remote.upload.interval.ms=1000");
    private CachingQueueLog log;
    private int wakeCount;

    @BeforeEach
    void uploadRecords() {
        broker.write(30);
        broker.pass(4_000);
        assertThat(broker.log().logStartOffset()).isPositive();
        BrokerQueueService.Local local =
                new BrokerQueueService.Local(null, broker.reader(), broker.offsets(), null, 1 << 20);
        QueueContext context =
                new QueueContext(broker::image, local, null, null, new QueueMemoryBudget(1 << 20), null, null);
        log = new CachingQueueLog(context, broker.replica(), 0, broker.replica().loop(), () -> wakeCount++);
    }

    /** Asks for the batch, and again once a download has had its turn. */
    private boolean reads(long offset) {
        boolean isAtHand = log.batchAt(offset).isPresent();
        broker.settle();
        return isAtHand || log.batchAt(offset).isPresent();
    }

    @Test
    void readsFromThePartitionsStartIntoTheLocalLog() {
        assertThat(log.startOffset()).isZero();
        assertThat(TieredBroker.range(0, 30)).allMatch(this::reads);
    }

    @Test
    void aFailingStoreIsReportedAndAskedAgainOnlyAfterAPause() {
        broker.store.refuses = call -> true;

        assertThat(reads(0)).isFalse();
        assertThat(reads(0)).isFalse();

        assertThat(wakeCount).isOne();
        assertThat(log.blockedReason()).startsWith("the log cannot be read: orders");

        broker.store.refuses = call -> false;
        broker.pass(2_000);
        assertThat(reads(0)).isTrue();
        assertThat(log.blockedReason()).isEmpty();
    }

    @Test
    void theAgeOfAQueueThatIsFarBehindCostsNoRequestForEachScrape() {
        broker.write(30);
        broker.pass(4_000);
        long offset = broker.objects().get(1).baseOffset() + 1;
        assertThat(offset).isLessThan(broker.log().logStartOffset());
        int uploadCalls = broker.store.calls.size();
        for (int scrape = 0; scrape < 2; scrape++) {
            log.timestampAt(offset);
            broker.settle();
        }
        long before = broker.gets();

        assertThat(log.timestampAt(offset) - TieredBroker.BEGIN_MS).isBetween(offset - 2, offset + 2);
        broker.settle();
        assertThat(broker.gets()).isEqualTo(before);
        assertThat(broker.store.calls.subList(uploadCalls, broker.store.calls.size()))
                .noneMatch(call -> call.startsWith("get ") && call.endsWith(".log"));
    }
}
