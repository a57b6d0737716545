package io.lograft.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.participant.TransactionalProducerIds;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.model.BrokerId;
import io.lograft.model.EpochStart;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.record.BatchHeader;
import io.lograft.record.SentSequences;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The only replica of a partition, with one transactional producer. The test plays the coordinator. */
final class TransactionalLeader {
    static final long TIMEOUT_MS = 30_000;
    private static final long PRODUCER_ID = TransactionalProducerIds.of(0, 7);
    private static final BrokerId SELF = new BrokerId(1);

    /** Each batch as "epoch:sequence", and each marker as "OUTCOME number". */
    final List<String> log = new ArrayList<>();

    final List<ReplicaEffect.CoordinatorRequest> questions = new ArrayList<>();
    String transactionalId = "payments";
    int batchBytes = 100;
    boolean isFlushing = true;
    boolean failsNextAppend;

    private final ProducerStates producers = ProducerStates.of(List.of());
    private final PartitionReplica replica = new PartitionReplica(new Port(), ReplicaSettings.DEFAULT, 0, 1);
    private final StateMachineDriver<ReplicaEvent, ReplicaEffect> driver;
    private final Map<Long, ReplicaEvent.Produced> requests = new HashMap<>();
    private final Map<Long, ErrorCode> codes = new HashMap<>();
    private long nowMs = 1_000;
    private long flushed;
    private int leaderEpoch;
    private int renamedEpoch;

    TransactionalLeader() {
        driver = new StateMachineDriver<>(replica::on, this::execute, () -> nowMs, StateMachineInterceptor.none());
        leadAgain();
    }

    /** A restore has renamed the topic, or exchanged it with another one. */
    void leadRenamed() {
        renamedEpoch = leaderEpoch + 1;
        leadAgain();
    }

    void leadAgain() {
        leaderEpoch++;
        List<PartitionLeaderAndIsr.Member> members =
                List.of(new PartitionLeaderAndIsr.Member(SELF, 1, true, false, true, false));
        turn(new ReplicaEvent.MetadataChanged(new PartitionLeaderAndIsr(
                SELF,
                1,
                Optional.of(SELF),
                leaderEpoch,
                leaderEpoch,
                members,
                1,
                FlushMode.COMMIT,
                -1,
                renamedEpoch,
                CommitModes.COMMIT,
                ElectionState.NONE)));
    }

    /** Sends a batch of one record, and returns the request's id. */
    long records(int epoch, int sequence, TransactionProtocolVersion flow) {
        ReplicaEvent.Produced event = request(
                header(0, epoch, sequence),
                flow == TransactionProtocolVersion.V2 ? SentSequences.EPOCH_PER_TRANSACTION : SentSequences.NONE,
                new TransactionalBatchInfo.Records(transactionalId, flow));
        turn(event);
        return event.requestId();
    }

    /** Writes the first batch of a transaction. */
    void open(int epoch, TransactionProtocolVersion flow, int number) {
        records(epoch, 0, flow);
        answer(new TransactionReply.Admitted(number));
    }

    long marker(int epoch, TransactionProtocolVersion flow, int number, Outcome outcome) {
        TransactionDecision decision = decision(epoch, flow, number, outcome);
        ReplicaEvent.Produced event = markerRequest(new TransactionalBatchInfo.Marker(decision), decision);
        turn(event);
        return event.requestId();
    }

    static TransactionDecision decision(int epoch, TransactionProtocolVersion flow, int number, Outcome outcome) {
        short markerEpoch = (short) (flow == TransactionProtocolVersion.V2 ? epoch + 1 : epoch);
        return new TransactionDecision(
                new TransactionalProducerIdAndEpoch(PRODUCER_ID, (short) epoch), markerEpoch, number, outcome);
    }

    /** Answers the oldest question. */
    void answer(TransactionReply reply) {
        turn(new ReplicaEvent.CoordinatorReplied(questions.removeFirst(), reply));
    }

    /** As the shell, it ticks only if the replica asked for that. */
    void pass(long ms) {
        nowMs += ms;
        if (replica.nextDeadlineMs() <= nowMs || flushed < log.size()) {
            turn(ReplicaEvent.Tick.INSTANCE);
        }
    }

    /** NONE for an acknowledgement, null while the request waits. */
    ErrorCode code(long requestId) {
        return codes.get(requestId);
    }

    private BatchHeader header(long offset, int epoch, int sequence) {
        short attributes = (short) BatchHeader.TRANSACTIONAL_ATTRIBUTE;
        return new BatchHeader(offset, batchBytes, 0, 0, attributes, 0, 0, 0, PRODUCER_ID, (short) epoch, sequence, 1);
    }

    private ReplicaEvent.Produced markerRequest(TransactionalBatchInfo write, TransactionDecision decision) {
        return request(BatchHeader.read(decision.marker().toBatch(0), 0), SentSequences.NONE, write);
    }

    private ReplicaEvent.Produced request(BatchHeader header, SentSequences sequences, TransactionalBatchInfo write) {
        ReplicaEvent.Produced event = new ReplicaEvent.Produced(
                requests.size(),
                header,
                new ProduceOptions(RequiredAcks.ALL, TIMEOUT_MS, -1, sequences, write),
                nowMs + TIMEOUT_MS,
                ReplicaEvent.Produced.AT_LOG_END);
        requests.put(event.requestId(), event);
        return event;
    }

    private void turn(ReplicaEvent event) {
        driver.on(event);
        flushed = isFlushing ? log.size() : flushed;
        driver.on(ReplicaEvent.TurnEnded.INSTANCE);
    }

    private ReplicaEvent execute(ReplicaEffect effect) {
        switch (effect) {
            case ReplicaEffect.Append append -> {
                if (failsNextAppend) {
                    failsNextAppend = false;
                    return new ReplicaEvent.AppendFailed(ErrorCode.DISK_FULL, "full");
                }
                assertThat(append.baseOffset()).isEqualTo(log.size());
                append(requests.get(append.requestId()));
            }
            case ReplicaEffect.Complete complete -> {
                ErrorCode code =
                        complete.outcome() instanceof ProduceOutcome.Refused refused ? refused.code() : ErrorCode.NONE;
                assertThat(codes.put(complete.requestId(), code))
                        .as("an earlier answer")
                        .isNull();
            }
            case ReplicaEffect.CoordinatorRequest ask -> questions.add(ask);
            case ReplicaEffect.ResumeParked resume -> driver.on(new ReplicaEvent.ParkedDue(resume.producerId()));
            case ReplicaEffect.EndOrphan orphan ->
                driver.on(markerRequest(orphan.end(), orphan.end().decision()));
            default -> {} // There are no followers and no controller.
        }
        return null;
    }

    private void append(ReplicaEvent.Produced event) {
        switch (event.options().transaction()) {
            case TransactionalBatchInfo.Records records -> {
                BatchHeader sent = event.header();
                producers.appended(header(log.size(), sent.producerEpoch(), sent.baseSequence()), 0);
                log.add(sent.producerEpoch() + ":" + sent.baseSequence());
            }
            case TransactionalBatchInfo.Marker marker -> append(marker.decision());
            case TransactionalBatchInfo.OrphanEnd end -> append(end.decision());
        }
    }

    private void append(TransactionDecision decision) {
        var unused = producers.controlAppended(decision.marker().toBatch(0).putLong(0, log.size()), 0, 0);
        log.add(decision.outcome() + " " + decision.number());
    }

    private final class Port implements ReadOnlyReplicaLog {
        @Override
        public long logStartOffset() {
            return 0;
        }

        @Override
        public long recordedLogStartOffset() {
            return 0;
        }

        @Override
        public long logEndOffset() {
            return log.size();
        }

        @Override
        public long flushedOffset() {
            return flushed;
        }

        @Override
        public List<EpochStart> epochs() {
            return List.of();
        }

        @Override
        public int lastEpoch() {
            return -1;
        }

        @Override
        public FlushMode flushMode() {
            return FlushMode.COMMIT;
        }

        @Override
        public PartitionProducerStatus producer(long producerId) {
            return producers.status(producerId);
        }

        @Override
        public List<PartitionProducerStatus> openTransactions() {
            return producers.openTransactions();
        }

        @Override
        public SequenceCheckResult checkSequence(BatchHeader header, SentSequences sent, long fromOffset) {
            return producers.check(header, sent, fromOffset);
        }
    }
}
