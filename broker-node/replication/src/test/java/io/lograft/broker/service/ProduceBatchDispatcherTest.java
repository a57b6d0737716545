package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.access.Caller;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.ClusterAgreedClock;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.broker.validation.SchemaViolations;
import io.lograft.broker.validation.TopicSchemaValidationRules;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordFault;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How batches wait for the registry. The first value of a batch stands for its schema. */
class ProduceBatchDispatcherTest {
    private final FuzzedBroker broker = new FuzzedBroker();
    private final Set<String> known = new HashSet<>(List.of("old"));
    private final List<CompletableFuture<Void>> reads = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    private BrokerId leader = FuzzedBroker.SELF;
    private int checkCount;
    private int faultCount;

    private final ProduceSchemaValidation schemas = new ProduceSchemaValidation() {
        @Override
        public SchemaViolations check(String topic, TopicSchemaValidationRules rules, RecordBatch batch) {
            checkCount++;
            RecordCursor records = batch.records();
            return (records.advance()
                            && known.contains(new String(records.record().value(), StandardCharsets.UTF_8)))
                    ? SchemaViolations.NONE
                    : new SchemaViolations(List.of(new RecordFault(0, "unknown")), 1, true);
        }

        @Override
        public CompletableFuture<Void> catchUp() {
            reads.add(new CompletableFuture<>());
            return reads.getLast();
        }

        @Override
        public void count(
                String topic, Optional<Caller> sender, TopicSchemaValidationRules rules, SchemaViolations faults) {
            faultCount += faults.count();
        }
    };

    private ProduceBatchDispatcher intake = intakeOn(broker.loops());

    private ProduceBatchDispatcher intakeOn(EventLoopGroup codecLoops) {
        return new ProduceBatchDispatcher(
                new ProduceBatchDispatcher.Environment(broker.registry(), new Metadata(), codecLoops, () -> schemas),
                0,
                () -> {});
    }

    private final class Metadata implements PartitionLeaderLookup {
        @Override
        public NotLeaderError notLeaderError(PartitionId partition) {
            return new NotLeaderError(ErrorCode.NOT_LEADER, "it is led by " + leader, Optional.of(leader), 4);
        }

        @Override
        public boolean isLedByOther(PartitionId partition, BrokerId asking) {
            return !leader.equals(asking);
        }
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aTopicWithoutValidationNeverAsksTheRegistry() {
        send("new");

        assertThat(outcomes).containsExactly("new at 4");
        assertThat(checkCount).isZero();
    }

    @Test
    void aFormerLeaderRefusesABatchAlthoughItsThreadHasNotAppliedTheChange() {
        leader = FuzzedBroker.OTHER;

        send("late");

        assertThat(outcomes).containsExactly("late NOT_LEADER");
    }

    @Test
    void aBatchWithAnUnknownSchemaWaitsAndIsNotOvertaken() {
        validate("enforce");
        send("new", "old");
        assertThat(outcomes).isEmpty();

        known.add("new");
        finishRead(0);
        assertThat(outcomes).containsExactly("new at 4", "old at 5");
        assertThat(faultCount).isZero();
    }

    @Test
    void onlyAReadThatBeganAfterItsArrivalRefusesABatch() {
        validate("enforce");
        send("never", "later");
        finishRead(0);
        assertThat(outcomes).containsExactly("never INVALID_REQUEST");

        known.add("later");
        finishRead(1);
        assertThat(outcomes).endsWith("later at 4");
        assertThat(faultCount).isOne();
    }

    @ParameterizedTest
    @CsvSource({"enforce, new BUSY", "count, new at 4"})
    void withoutTheRegistryNoRecordIsBlamed(String mode, String outcome) {
        validate(mode);
        send("new");
        reads.getFirst().completeExceptionally(new TimeoutException());
        broker.settle();

        assertThat(outcomes).containsExactly(outcome);
        assertThat(faultCount).isZero();
    }

    @Test
    void afterAJumpABatchIsRetriedUntilTheClocksAreCompared() {
        AtomicLong wallMs = new AtomicLong(1_000_000);
        ClusterAgreedClock clock = new ClusterAgreedClock(new Clock() {
            @Override
            public long nowMs() {
                return 0;
            }

            @Override
            public long wallMs() {
                return wallMs.get();
            }
        });
        clock.recordControllerTime(wallMs.get(), wallMs.get());
        try (EventLoopGroup loops =
                new EventLoopGroup("codec", 1, clock, 1, failure -> outcomes.add(failure.toString()))) {
            intake = intakeOn(loops);
            broker.checkBy(ProduceRules.of(1 << 16).with(Map.of("message.timestamp.before.max.ms", "60000"), false));

            wallMs.set(1_000);
            send("first");
            clock.recordControllerTime(1_000, 1_000);
            send("again");
        }

        assertThat(outcomes).containsExactly("first BUSY", "again at 4");
    }

    private void validate(String mode) {
        broker.checkBy(ProduceRules.of(1 << 16)
                .with(Map.of("value.schema.validation", "id", "schema.validation.mode", mode), false));
    }

    private void finishRead(int number) {
        reads.get(number).complete(null);
        broker.settle();
    }

    private void send(String... values) {
        for (String value : values) {
            BatchBuilder batch = new BatchBuilder(100);
            batch.append(1_000, null, value.getBytes(StandardCharsets.UTF_8));
            intake.accept(
                    FuzzedBroker.LED,
                    ByteBuffer.wrap(batch.build(BatchOptions.plain(Compression.NONE))),
                    ProduceOptions.of(RequiredAcks.LEADER, 1_000, -1),
                    (outcome, timeMs) -> outcomes.add(value
                            + switch (outcome) {
                                case ProduceOutcome.Acknowledged written -> " at " + written.baseOffset();
                                case ProduceOutcome.Refused refused -> " " + refused.code();
                            }));
            broker.settle();
        }
    }
}
