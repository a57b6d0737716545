package io.lograft.broker.schema.store;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.schema.registry.LostSchemas;
import io.lograft.broker.schema.registry.RegistryDecision;
import io.lograft.broker.schema.registry.RegistryException;
import io.lograft.broker.schema.registry.RegistryFault;
import io.lograft.broker.schema.registry.RegistryImage;
import io.lograft.broker.schema.registry.RegistryRecord;
import io.lograft.proto.v1.AppendSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogResponse;
import io.lograft.proto.v1.SchemaLogPlace;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a broker's in-memory copy of the schema registry, and writes changes to {@code __schemas} with optimistic
 * concurrency. A change is decided on the records up to some offset, and appended as one batch at exactly that offset.
 * If another broker wrote first, it is decided again. So no writer is elected, and no id is assigned twice.
 * Thread-safe.
 */
public final class SchemaStore {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaStore.class);

    /** Outlasts the election of a leader, and ends before the 30 s that Confluent's clients wait. */
    private static final long PATIENCE_MS = 10_000;

    private record Copy(RegistryImage image, SchemaLogPlace place, LostSchemas lost) {
        boolean hasLoss() {
            return lost.areMissingFrom(image);
        }
    }

    private static final Copy NOTHING =
            new Copy(RegistryImage.EMPTY, SchemaLogPlace.getDefaultInstance(), LostSchemas.NONE);

    private final SchemaLog log;
    private final Clock clock;
    private final ReentrantLock reading = new ReentrantLock(true);
    private final ReentrantLock writing = new ReentrantLock(true);

    /** Counts the confirmed reads that have begun. */
    private final AtomicLong begunReads = new AtomicLong();

    /** The number of the last one that has succeeded. Guarded by {@code reading}. */
    private long lastConfirmedRead;

    private volatile Copy copy = NOTHING;

    public SchemaStore(SchemaLog log, Clock clock) {
        this.log = log;
        this.clock = clock;
    }

    /** Returns the local copy without blocking. It may lack changes made through other brokers in the last second. */
    public RegistryImage image() {
        return copy.image();
    }

    /** An image with every change that was acknowledged before this call. Blocks, and callers share a read. */
    public RegistryImage current() {
        long begunBefore = begunReads.get();
        long untilMs = clock.nowMs() + PATIENCE_MS;
        return repeating(
                untilMs,
                () -> holding(reading, untilMs, () -> {
                    if (lastConfirmedRead <= begunBefore) {
                        long number = begunReads.incrementAndGet();
                        readToEnd(ReadSchemaLogRequest.newBuilder().setIsConfirmed(true));
                        lastConfirmedRead = number;
                    }
                    return image();
                }));
    }

    /** Makes one attempt to read what is new, and to put back what the log has lost. To be called regularly. */
    public void follow() {
        long untilMs = clock.nowMs() + PATIENCE_MS;
        try {
            if (catchUp(untilMs).hasLoss()) {
                var unused = holding(writing, untilMs, () -> beginTurn(untilMs));
                endTurn();
            }
        } catch (RegistryException away) {
            // The next request that needs the newest state reports this to its client.
            LOG.debug("cannot read the newest schemas: {}", away.getMessage());
        }
    }

    /**
     * Applies a change, and returns its response once its records are committed. The rule may be evaluated several
     * times.
     */
    public <T> T change(Function<RegistryImage, RegistryDecision<T>> rule) {
        Change<T> change = new Change<>(rule, current());
        if (!change.decision.records().isEmpty()) {
            long untilMs = clock.nowMs() + PATIENCE_MS;
            var unused = holding(writing, untilMs, () -> repeating(untilMs, () -> change.attempt(untilMs)));
            follow();
        }
        return change.decision.answer();
    }

    /** One pending change, with its state across retries. */
    private final class Change<T> {
        private final Function<RegistryImage, RegistryDecision<T>> rule;
        private RegistryImage decidedOn;
        private RegistryDecision<T> decision;
        private boolean wasSent;

        Change(Function<RegistryImage, RegistryDecision<T>> rule, RegistryImage image) {
            this.rule = rule;
            this.decidedOn = image;
            this.decision = rule.apply(image);
        }

        /** Returns the number of records that it has appended. */
        @SuppressWarnings("ReferenceEquality") // An image without new records is the same object.
        int attempt(long untilMs) {
            Copy now = beginTurn(untilMs);
            // An append whose response was lost may have succeeded. Deciding again would refuse a deletion.
            if (wasSent && decision.records().stream().allMatch(now.image()::has)) {
                return endTurn();
            }
            if (now.image() != decidedOn) {
                decideAgain(now.image());
            }
            if (decision.records().isEmpty()) {
                return endTurn();
            }
            wasSent = true;
            append(now, decision.records());
            return decision.records().size();
        }

        private void decideAgain(RegistryImage image) {
            try {
                decision = rule.apply(image);
                decidedOn = image;
            } catch (RegistryException refused) {
                endTurn();
                throw refused;
            }
        }
    }

    /** Puts lost schemas back first, so that no change gives their ids again. */
    private Copy beginTurn(long untilMs) {
        while (true) {
            log.awaitTurn();
            Copy now = catchUp(untilMs);
            if (!now.hasLoss()) {
                return now;
            }
            List<RegistryRecord> batch = now.lost().nextBatch(now.image());
            append(now, batch);
            LOG.warn("the schema registry's log had lost records, and this broker has put back {}", batch.size());
        }
    }

    private void append(Copy after, List<RegistryRecord> records) {
        AppendSchemaLogRequest.Builder batch =
                AppendSchemaLogRequest.newBuilder().setOffset(after.place().getOffset());
        records.forEach(record -> batch.addEntries(RegistryCodec.encode(record)));
        log.append(batch.build());
    }

    private int endTurn() {
        try {
            log.append(AppendSchemaLogRequest.getDefaultInstance());
        } catch (RegistryException away) {
            LOG.debug("the turn to write schemas will end by its timeout: {}", away.getMessage());
        }
        return 0;
    }

    private Copy catchUp(long untilMs) {
        return holding(reading, untilMs, () -> readToEnd(ReadSchemaLogRequest.newBuilder()));
    }

    /** Publishes only at the end, because the middle of a compacted log is no state that the registry ever had. */
    private Copy readToEnd(ReadSchemaLogRequest.Builder request) {
        RegistryImage image = copy.image();
        SchemaLogPlace place = copy.place();
        LostSchemas lost = copy.lost();
        ReadSchemaLogResponse page;
        do {
            page = log.read(request.setFrom(place).build());
            if (page.getIsRestart()) {
                lost = copy.hasLoss() ? copy.lost() : new LostSchemas(copy.image());
                image = RegistryImage.EMPTY;
            }
            image = image.apply(
                    page.getEntriesList().stream().map(RegistryCodec::decode).toList());
            place = page.getNext();
        } while (!page.getIsLast());
        copy = new Copy(image, place, lost.areMissingFrom(image) ? lost : LostSchemas.NONE);
        return copy;
    }

    private <T> T repeating(long untilMs, Supplier<T> attempt) {
        for (int failureCount = 1; ; failureCount++) {
            try {
                return attempt.get();
            } catch (RegistryException failed) {
                if (failed.fault() != RegistryFault.STORE || clock.nowMs() >= untilMs) {
                    throw failed;
                }
                log.pause(failureCount);
            }
        }
    }

    private <T> T holding(ReentrantLock lock, long untilMs, Supplier<T> work) {
        try {
            if (!lock.tryLock(untilMs - clock.nowMs(), TimeUnit.MILLISECONDS)) {
                throw RegistryFault.TIMEOUT.because(
                        "earlier requests have kept the registry busy for " + PATIENCE_MS + " ms; try again");
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw RegistryFault.TIMEOUT.because("the broker is stopping");
        }
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }
}
