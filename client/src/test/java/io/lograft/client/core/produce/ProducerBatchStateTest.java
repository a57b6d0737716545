package io.lograft.client.core.produce;

import static io.lograft.client.core.produce.ProducerBatchState.ACKNOWLEDGED;
import static io.lograft.client.core.produce.ProducerBatchState.FAILED;
import static io.lograft.client.core.produce.ProducerBatchState.IN_FLIGHT;
import static io.lograft.client.core.produce.ProducerBatchState.IN_FLIGHT_UNCERTAIN;
import static io.lograft.client.core.produce.ProducerBatchState.SPLIT;
import static io.lograft.client.core.produce.ProducerBatchState.WAITING;
import static io.lograft.client.core.produce.ProducerBatchState.WAITING_UNCERTAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import io.lograft.record.Compression;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The transitions of a producer's batch, and what happens at an illegal one. */
class ProducerBatchStateTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private final UnacknowledgedBatches batches = new UnacknowledgedBatches(PARTITION);
    private final List<String> outcomes = new ArrayList<>();

    @Test
    void onlyTheTransitionsOfTheTableAreLegal() {
        assertThat(successors(WAITING)).containsExactly(IN_FLIGHT, SPLIT, ACKNOWLEDGED, FAILED);
        assertThat(successors(IN_FLIGHT)).containsExactly(WAITING, IN_FLIGHT_UNCERTAIN, ACKNOWLEDGED, FAILED);
        assertThat(successors(IN_FLIGHT_UNCERTAIN)).containsExactly(WAITING_UNCERTAIN, ACKNOWLEDGED, FAILED);
        assertThat(successors(WAITING_UNCERTAIN)).containsExactly(IN_FLIGHT_UNCERTAIN, SPLIT, ACKNOWLEDGED, FAILED);
        assertThat(successors(SPLIT)).isEmpty();
        assertThat(successors(ACKNOWLEDGED)).isEmpty();
        assertThat(successors(FAILED)).isEmpty();
    }

    @Test
    void aBatchStaysUncertainWhenItIsResentOrSplit() {
        ProducerBatch batch = send();
        batches.markAllUncertain();
        batches.markAllWaiting();
        batches.markSent(batch);
        assertThat(batch.state()).isEqualTo(IN_FLIGHT_UNCERTAIN);

        batches.markAllWaiting();
        batches.split(batch);

        assertThat(batch.state()).isEqualTo(SPLIT);
        assertThat(states()).containsExactly(WAITING_UNCERTAIN, WAITING_UNCERTAIN);
        assertThat(batches.findViolation()).isNull();
    }

    @Test
    void aRefusalMakesLaterBatchesUncertainOnlyIfTheRefusedOneIs() {
        ProducerBatch first = send();
        ProducerBatch second = send();
        send();

        batches.markUncertainDespite(second);
        assertThat(states()).containsExactly(IN_FLIGHT_UNCERTAIN, IN_FLIGHT, IN_FLIGHT);

        batches.markUncertainDespite(first);
        assertThat(states()).containsOnly(IN_FLIGHT_UNCERTAIN);
    }

    @Test
    void anIllegalTransitionIsReportedAndChangesNoState() {
        ProducerBatch batch = send();
        batches.markAllUncertain();

        batches.markSent(batch);

        assertThat(batch.state()).isEqualTo(IN_FLIGHT_UNCERTAIN);
        assertThat(batches.findViolation().code()).isEqualTo(ErrorCode.INTERNAL);
        assertThat(batches.findViolation().message()).contains(PARTITION.toString(), "IN_FLIGHT_UNCERTAIN");
    }

    @Test
    void theRecordsOfABatchAreCompletedOnce() {
        ProducerBatch batch = send();

        batch.fail(new Failure(ErrorCode.REQUEST_TIMED_OUT, "no answer"));
        batch.acknowledge(ProducerBatchAck.withoutOffset(PARTITION));

        assertThat(batch.state()).isEqualTo(FAILED);
        assertThat(outcomes).containsExactly("failed", "failed");
    }

    private static List<ProducerBatchState> successors(ProducerBatchState state) {
        return Arrays.stream(ProducerBatchState.values())
                .filter(state::canBecome)
                .toList();
    }

    private List<ProducerBatchState> states() {
        return batches.toList().stream().map(ProducerBatch::state).toList();
    }

    /** Puts a batch of two records in flight. */
    private ProducerBatch send() {
        PartitionAccumulator source = new PartitionAccumulator(4_096, Compression.NONE);
        source.append(0, null, new byte[1], List.of(), new Recorded());
        source.append(0, null, new byte[1], List.of(), new Recorded());
        ProducerBatch batch = source.take(true);
        batches.add(batch);
        batches.markSent(batch);
        return batch;
    }

    private final class Recorded implements ProducedRecordCallback {
        @Override
        public void acknowledged(ProducerBatchAck ack, int index) {
            outcomes.add("acknowledged");
        }

        @Override
        public void failed(Failure failure) {
            outcomes.add("failed");
        }
    }
}
