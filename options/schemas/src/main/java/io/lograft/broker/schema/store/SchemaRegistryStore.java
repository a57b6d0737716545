package io.lograft.broker.schema.store;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.schema.registry.LostSchemaRecovery;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaIdJump;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord;
import io.lograft.broker.schema.registry.SchemaRegistryWriteResult;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.model.Problem;
import io.lograft.proto.v1.AppendSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogResponse;
import io.lograft.proto.v1.SchemaLogPlace;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a broker's in-memory copy of the schema registry, and writes changes to {@code __schemas} with optimistic
 * concurrency. A change is computed from the records up to some offset, and appended as one batch only if the log still
 * ends there. If another broker wrote first, the change is computed again. So no single writer has to be elected, and
 * no id is assigned twice. Thread-safe.
 *
 * <p>An elected writer would need a second election, and would give an id twice if two brokers thought that they had
 * won it.
 *
 * <p>A start reads all schemas and versions, including deleted ones. The topic is compacted, in segments of 16 MiB.
 */
public final class SchemaRegistryStore {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaRegistryStore.class);

    /** Outlasts the election of a leader, and ends before the 30 s that Confluent's clients wait. */
    private static final long TIMEOUT_MS = 10_000;

    private static final Flow READS = Flow.withoutOffset(Problem.REQUESTS_FAILING, "reads of the schema registry");
    private static final Flow CHANGES = Flow.withoutOffset(Problem.REQUESTS_FAILING, "changes of the schema registry");

    private record Copy(SchemaRegistryImage image, SchemaLogPlace position, LostSchemaRecovery lost) {
        boolean hasLoss() {
            return lost.areMissingFrom(image);
        }
    }

    private static final Copy NOTHING =
            new Copy(SchemaRegistryImage.EMPTY, SchemaLogPlace.getDefaultInstance(), LostSchemaRecovery.NONE);

    private final SchemaLog log;
    private final Clock clock;
    private final UnservedRequestTracker unserved;
    private final ReentrantLock reading = new ReentrantLock(true);
    private final ReentrantLock writing = new ReentrantLock(true);

    /** Counts the confirmed reads that have begun. */
    private final AtomicLong begunReads = new AtomicLong();

    /** The number of the last one that has succeeded. Guarded by {@code reading}. */
    private long lastConfirmedRead;

    private volatile Copy copy = NOTHING;

    /** {@code unserved} learns of the reads and changes that the log fails, whichever protocol they came by. */
    public SchemaRegistryStore(SchemaLog log, Clock clock, UnservedRequestTracker unserved) {
        this.log = log;
        this.clock = clock;
        this.unserved = unserved;
    }

    /** Returns the local copy without blocking. It may lack changes made through other brokers in the last second. */
    public SchemaRegistryImage image() {
        return copy.image();
    }

    /** An image with every change that was acknowledged before this call. Blocks, and callers share a read. */
    public SchemaRegistryImage current() {
        return tracked(READS, this::readConfirmed);
    }

    private SchemaRegistryImage readConfirmed() {
        long begunBefore = begunReads.get();
        long untilMs = clock.nowMs() + TIMEOUT_MS;
        return withRetries(
                untilMs,
                () -> withLock(reading, untilMs, () -> {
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
        long untilMs = clock.nowMs() + TIMEOUT_MS;
        try {
            if (catchUp(untilMs).hasLoss()) {
                var unused = withLock(writing, untilMs, () -> beginTurn(untilMs));
                endTurn();
            }
        } catch (SchemaRegistryException away) {
            // The next request that needs the newest state reports this to its client.
            LOG.debug("cannot read the newest schemas: {}", away.getMessage());
        }
    }

    /**
     * Applies a change, and returns its response once its records are committed. The rule may be evaluated several
     * times.
     */
    public <T> T change(Function<SchemaRegistryImage, SchemaRegistryWriteResult<T>> rule) {
        Change<T> change = new Change<>(rule, current());
        if (!change.decision.records().isEmpty()) {
            long untilMs = clock.nowMs() + TIMEOUT_MS;
            var unused = tracked(
                    CHANGES,
                    () -> withLock(writing, untilMs, () -> withRetries(untilMs, () -> change.attempt(untilMs))));
            follow();
        }
        return change.decision.response();
    }

    /** One pending change, with its state across retries. */
    private final class Change<T> {
        private final Function<SchemaRegistryImage, SchemaRegistryWriteResult<T>> rule;
        private SchemaRegistryImage decidedOn;
        private SchemaRegistryWriteResult<T> decision;
        private boolean wasSent;

        Change(Function<SchemaRegistryImage, SchemaRegistryWriteResult<T>> rule, SchemaRegistryImage image) {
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

        private void decideAgain(SchemaRegistryImage image) {
            try {
                decision = rule.apply(image);
                decidedOn = image;
            } catch (SchemaRegistryException refused) {
                endTurn();
                throw refused;
            }
        }
    }

    /** Puts lost schemas back and skips lost ids first, so that no change gives their ids again. */
    private Copy beginTurn(long untilMs) {
        while (true) {
            log.awaitTurn();
            Copy now = catchUp(untilMs);
            if (now.hasLoss()) {
                List<SchemaRegistryRecord> batch = now.lost().nextBatch(now.image());
                append(now, batch);
                LOG.warn("the schema registry's log had lost records, and this broker has put back {}", batch.size());
                continue;
            }
            SchemaIdJump jump = new SchemaIdJump(log.idFloor(now.image()));
            if (jump.isMadeIn(now.image())) {
                return now;
            }
            append(now, jump.decide(now.image()).records());
        }
    }

    private void append(Copy after, List<SchemaRegistryRecord> records) {
        AppendSchemaLogRequest.Builder batch =
                AppendSchemaLogRequest.newBuilder().setOffset(after.position().getOffset());
        records.forEach(record -> batch.addEntries(SchemaRegistryRecordCodec.encode(record)));
        log.append(batch.build());
    }

    private int endTurn() {
        try {
            log.append(AppendSchemaLogRequest.getDefaultInstance());
        } catch (SchemaRegistryException away) {
            LOG.debug("the turn to write schemas will end by its timeout: {}", away.getMessage());
        }
        return 0;
    }

    private Copy catchUp(long untilMs) {
        return withLock(reading, untilMs, () -> readToEnd(ReadSchemaLogRequest.newBuilder()));
    }

    /** Publishes only at the end, because the middle of a compacted log is no state that the registry ever had. */
    private Copy readToEnd(ReadSchemaLogRequest.Builder request) {
        SchemaRegistryImage image = copy.image();
        SchemaLogPlace position = copy.position();
        LostSchemaRecovery lost = copy.lost();
        Set<SchemaId> touched = new HashSet<>();
        ReadSchemaLogResponse page;
        do {
            page = log.read(request.setFrom(position).build());
            if (page.getIsRestart()) {
                lost = copy.hasLoss() ? copy.lost() : new LostSchemaRecovery(copy.image());
                image = SchemaRegistryImage.EMPTY;
            }
            List<SchemaRegistryRecord> records = page.getEntriesList().stream()
                    .map(SchemaRegistryRecordCodec::decode)
                    .toList();
            records.forEach(record -> idThatMayDangle(record).ifPresent(touched::add));
            image = image.apply(records);
            position = page.getNext();
        } while (!page.getIsLast());
        image = image.withoutDanglingVersions(touched);
        copy = new Copy(image, position, lost.areMissingFrom(image) ? lost : LostSchemaRecovery.NONE);
        return copy;
    }

    private static Optional<SchemaId> idThatMayDangle(SchemaRegistryRecord record) {
        return switch (record) {
            case SchemaRegistryRecord.Version version -> Optional.of(version.id());
            case SchemaRegistryRecord.NoSchema(SchemaId id) -> Optional.of(id);
            default -> Optional.empty();
        };
    }

    private <T> T tracked(Flow flow, Supplier<T> work) {
        UnservedRequestTracker.Request request = unserved.begin(flow);
        try {
            T result = work.get();
            request.served();
            return result;
        } catch (SchemaRegistryException failed) {
            request.refused(failed.failure());
            throw failed;
        } finally {
            request.dropped();
        }
    }

    private <T> T withRetries(long untilMs, Supplier<T> attempt) {
        for (int failureCount = 1; ; failureCount++) {
            try {
                return attempt.get();
            } catch (SchemaRegistryException failed) {
                if (failed.fault() != SchemaRegistryErrorCode.STORE || clock.nowMs() >= untilMs) {
                    throw failed;
                }
                log.backOff(failureCount);
            }
        }
    }

    private <T> T withLock(ReentrantLock lock, long untilMs, Supplier<T> work) {
        try {
            if (!lock.tryLock(untilMs - clock.nowMs(), TimeUnit.MILLISECONDS)) {
                throw SchemaRegistryErrorCode.TIMEOUT.because(
                        "earlier requests have kept the registry busy for " + TIMEOUT_MS + " ms; try again");
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw SchemaRegistryErrorCode.TIMEOUT.because("the broker is stopping");
        }
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }
}
