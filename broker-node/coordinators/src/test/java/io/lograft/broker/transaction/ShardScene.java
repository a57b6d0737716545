package io.lograft.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalIdOverview;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A coordinator for one transactional id, with a log that commits at once and markers that the test delivers. */
final class ShardScene {
    static final String ID = "payments";
    static final int TIMEOUT_MS = 60_000;
    static final TransactionParticipant A = new TransactionParticipant.Partition(new PartitionId(new TopicId(1, 1), 0));
    static final TransactionParticipant B = new TransactionParticipant.Partition(new PartitionId(new TopicId(1, 1), 1));
    static final TransactionParticipant GROUP = new TransactionParticipant.Group("billing");

    final List<TransactionStateRecord> log = new ArrayList<>();
    /** Markers that were sent and are not written yet. */
    final List<TransactionEffect.WriteMarker> markers = new ArrayList<>();

    final List<TransactionEndReason> endings = new ArrayList<>();
    /** The effects of the last call. */
    final List<TransactionEffect> effects = new ArrayList<>();

    final Map<TopicId, TopicIncarnationLookup.Incarnation> topics = new HashMap<>();

    TransactionShard shard;
    long wallMs = 1_700_000_000_000L;
    boolean isWallSound = true;
    long idBytesMax = Long.MAX_VALUE;

    private final Map<Long, TransactionReply> replies = new HashMap<>();
    private long nowMs = 1_000;
    private long lastRequestId;
    private long lastProducerId = 100;

    ShardScene() {
        failOver();
    }

    /** Starts with an id that is in this state. */
    TransactionalProducerIdAndEpoch startAt(int epoch, int number) {
        TransactionalProducerIdAndEpoch producer = new TransactionalProducerIdAndEpoch(++lastProducerId, (short) epoch);
        log.add(new TransactionStateRecord(
                ID,
                Optional.of(new TransactionalIdImage(
                        producer, Optional.empty(), TIMEOUT_MS, number, Optional.empty(), List.of(), wallMs))));
        failOver();
        return producer;
    }

    /** Another coordinator loads the log. */
    void failOver() {
        markers.clear();
        shard = new TransactionShard(
                TransactionSettings.DEFAULT, idBytesMax, topic -> Optional.ofNullable(topics.get(topic)));
        log.forEach(shard::replay);
        run(shard::loaded);
    }

    void pass(long ms) {
        nowMs += ms;
        wallMs += ms;
        while (shard.nextDeadlineMs() <= nowMs) {
            run(shard::tick);
        }
    }

    /** Returns the request's id. */
    long send(TransactionRequest request) {
        long id = ++lastRequestId;
        run((now, out) -> shard.handle(id, request, now, out));
        return id;
    }

    /** Null while the request is held. */
    TransactionReply replyTo(long requestId) {
        return replies.get(requestId);
    }

    TransactionReply ask(TransactionRequest request) {
        return replyTo(send(request));
    }

    /** Asks again with a fresh producer id if the shard wants one. */
    long sendRenewing(Function<OptionalLong, TransactionRequest> request) {
        long id = send(request.apply(OptionalLong.empty()));
        return replyTo(id) instanceof TransactionReply.NeedsProducerId
                ? send(request.apply(OptionalLong.of(++lastProducerId)))
                : id;
    }

    long sendInit(Optional<TransactionalProducerIdAndEpoch> present) {
        return sendRenewing(fresh -> new TransactionRequest.Init(ID, TIMEOUT_MS, present, fresh));
    }

    /** A new producer starts, and all markers are written meanwhile. */
    TransactionalProducerIdAndEpoch init() {
        long id = sendInit(Optional.empty());
        writeMarkers();
        return granted(replyTo(id));
    }

    TransactionReply reinit(TransactionalProducerIdAndEpoch present) {
        return replyTo(sendInit(Optional.of(present)));
    }

    long sendAdd(TransactionalProducerIdAndEpoch producer, TransactionParticipant... participants) {
        return send(new TransactionRequest.Add(ID, producer, List.of(participants), TransactionRequest.NO_CONNECTION));
    }

    TransactionReply add(TransactionalProducerIdAndEpoch producer, TransactionParticipant... participants) {
        return replyTo(sendAdd(producer, participants));
    }

    TransactionReply admit(
            TransactionalProducerIdAndEpoch producer,
            TransactionProtocolVersion flow,
            TransactionParticipant participant) {
        return ask(new TransactionRequest.Admit(ID, producer, flow, participant, -1));
    }

    TransactionReply end(TransactionalProducerIdAndEpoch producer, Outcome outcome, TransactionProtocolVersion flow) {
        return replyTo(sendRenewing(fresh ->
                new TransactionRequest.End(ID, producer, outcome, flow, TransactionRequest.NO_CONNECTION, fresh)));
    }

    TransactionReply resolve(
            TransactionalProducerIdAndEpoch producer, TransactionParticipant participant, int lastMarkerNumber) {
        return ask(new TransactionRequest.Resolve(producer, participant, lastMarkerNumber, false));
    }

    TransactionalIdOverview describe() {
        return ((TransactionReply.Described) ask(new TransactionRequest.Describe(ID))).transaction();
    }

    void write(TransactionEffect.WriteMarker marker) {
        markers.remove(marker);
        run((now, out) -> shard.markerWritten(marker.participant(), marker.decision(), now, out));
    }

    /** Writes markers until none is owed, and returns them. */
    List<TransactionEffect.WriteMarker> writeMarkers() {
        List<TransactionEffect.WriteMarker> written = new ArrayList<>();
        while (!markers.isEmpty()) {
            written.add(markers.getFirst());
            write(markers.getFirst());
        }
        return written;
    }

    private void run(BiConsumer<TransactionShard.Clocks, List<TransactionEffect>> call) {
        effects.clear();
        call.accept(new TransactionShard.Clocks(nowMs, wallMs, isWallSound), effects);
        for (TransactionEffect effect : effects) {
            switch (effect) {
                case TransactionEffect.Append append -> log.add(append.record());
                case TransactionEffect.WriteMarker marker -> markers.add(marker);
                case TransactionEffect.Count count -> endings.add(count.ending());
                case TransactionEffect.Reply reply ->
                    assertThat(replies.put(reply.requestId(), reply.reply()))
                            .as("an earlier answer")
                            .isNull();
            }
        }
    }

    static TransactionalProducerIdAndEpoch granted(TransactionReply reply) {
        assertThat(reply).isInstanceOf(TransactionReply.Granted.class);
        return ((TransactionReply.Granted) reply).producer();
    }

    static ErrorCode code(TransactionReply reply) {
        assertThat(reply).isInstanceOf(TransactionReply.Refused.class);
        return ((TransactionReply.Refused) reply).code();
    }
}
