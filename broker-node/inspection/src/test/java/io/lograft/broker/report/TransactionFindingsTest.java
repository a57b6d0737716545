package io.lograft.broker.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.TransactionDescription;
import io.lograft.client.TransactionDescription.InGroup;
import io.lograft.client.TransactionDescription.InPartition;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TransactionFindingsTest {
    private static final Instant START = Instant.parse("2026-01-01T12:00:00Z");
    private static final Duration AGE = Duration.ofMinutes(7);
    private static final List<TopicPartition> ORDERS = List.of(new TopicPartition("orders", 3));
    private static final InPartition OPEN = new InPartition(Optional.of("billing-1"), 77, 0, 42, AGE);

    private final TransactionFindings findings = new TransactionFindings(START.plus(AGE));

    private static Optional<TransactionDescription> known(String id, String state) {
        return Optional.of(new TransactionDescription(
                id, state, 77, 0, 1, Duration.ofHours(1), Optional.of(START), START, ORDERS, List.of()));
    }

    @Test
    void anOldTransactionIsNamedWithItsStartItsTimeoutAndTheCommandThatEndsIt() {
        assertThat(findings.ofPartition(OPEN, 2, 900, known("billing-1", "Ongoing")))
                .isEqualTo(new Finding(
                        "holds back 900 records from readers of committed records, from offset 42 on: the transaction of"
                                + " 'billing-1' has been open for 7 min, since 2026-01-01T12:00:00Z, and is the oldest of 2",
                        "check its producer; the transaction times out at 2026-01-01T13:00:00Z; to discard its records"
                                + " now: lograft transaction abort billing-1"));
    }

    @Test
    void aYoungTransactionNeedsNoAction() {
        InPartition young = new InPartition(Optional.of("billing-1"), 77, 0, 42, Duration.ofSeconds(9));
        assertThat(findings.ofPartition(young, 1, 1, known("billing-1", "Ongoing"))
                        .next())
                .isEmpty();
    }

    @Test
    void noAbortIsAdvisedForATransactionThatHasEndedOrIsUnknown() {
        assertThat(findings.ofGroup(ORDERS, OPEN, known("billing-1", "PrepareCommit"))
                        .next())
                .startsWith("it has ended");
        Finding orphan = findings.ofGroup(ORDERS, new InPartition(Optional.empty(), 77, 0, 42, AGE), Optional.empty());
        assertThat(orphan.what())
                .startsWith("gets no newer committed records in orders-3: the transaction of producer 77");
        assertThat(orphan.next()).doesNotContain("transaction abort");
    }

    @Test
    void pendingOffsetsNameTheirTransaction() {
        assertThat(findings.ofPending(new InGroup(77, 0, START, ORDERS), known("billing-1", "Ongoing"))
                        .what())
                .startsWith("has offsets pending in orders-3")
                .endsWith("the transaction of 'billing-1' has held them for 7 min, since 2026-01-01T12:00:00Z");
    }

    @Test
    void theAdvisedCommandCanBePastedWhateverTheId() {
        assertThat(findings.ofGroup(ORDERS, OPEN, known("-it's $HOME", "Ongoing"))
                        .next())
                .endsWith("lograft transaction abort -- '-it'\\''s $HOME'");
    }
}
