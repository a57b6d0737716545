package io.lograft.client.transport;

import io.lograft.client.core.ClusterView;
import io.lograft.client.core.RetryRule;
import io.lograft.client.core.fetch.LogEdge;
import io.lograft.client.core.fetch.LogPlace;
import io.lograft.model.Failure;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.ListOffsetsResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OffsetAnswer;
import io.lograft.proto.v1.OffsetQuery;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WireIsolation;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the leaders of partitions for offsets, again after each change of leader, until all have answered or time is up.
 * {@link #ask} may be called from any thread.
 */
public final class OffsetLookup {
    private final Calls calls;
    private final Metadata metadata;

    OffsetLookup(Calls calls, Metadata metadata) {
        this.calls = calls;
        this.metadata = metadata;
    }

    /** A question about a partition: one of its ends, a time, or the age of a record. */
    public sealed interface Question permits Earliest, Latest, AtOrAfter, MaxTimestamp, AgeOf, LastOf {}

    /** The log start offset. */
    public record Earliest() implements Question {}

    /** The end for a reader: the last stable offset, or the high watermark for one of uncommitted records. */
    public record Latest(Isolation isolation) implements Question {
        public Latest() {
            this(Isolation.COMMITTED);
        }
    }

    /** The first offset whose record has this timestamp or a later one. */
    public record AtOrAfter(long timeMs, Isolation isolation) implements Question {
        public AtOrAfter(long timeMs) {
            this(timeMs, Isolation.COMMITTED);
        }
    }

    /** The record with the greatest timestamp, the first of them where several have it. */
    public record MaxTimestamp() implements Question {}

    /** How old the record at this offset is, or the next one behind it. */
    public record AgeOf(long offset) implements Question {}

    /** The last record of the producer with this name. */
    public record LastOf(String producerName) implements Question {}

    /**
     * An offset, -1 where there is none, with its record's timestamp where that was asked for.
     *
     * @param ageMs of the record, by the clock of its leader; 0 where it was not asked for, or there is no record
     * @param sequence of the record, for the last one of a producer with a name; 0 where none is remembered
     * @param heldCount the offsets behind the last stable one, if that was asked for
     */
    public record Answer(long offset, long timestampMs, int leaderEpoch, long ageMs, long sequence, long heldCount) {}

    /** For each partition an answer, or why there is none. */
    public record Answers(Map<TopicPartition, Answer> found, Map<TopicPartition, Failure> missing) {}

    /** Answers for all partitions, or the failure that stood in the way. */
    public CompletableFuture<Calls.Reply<Map<TopicPartition, Answer>>> ask(
            Map<TopicPartition, Question> questions, long timeoutMs) {
        return calls.leadersOfAll(questions.keySet(), forLeaders(questions), RetryRule.OFFSETS, timeoutMs);
    }

    /**
     * The same, where one partition without a leader, or without a topic, is no reason to tell nothing of the others.
     */
    public CompletableFuture<Answers> askEach(Map<TopicPartition, Question> questions, long timeoutMs) {
        return calls.leadersOfEach(questions.keySet(), forLeaders(questions), RetryRule.OFFSETS_IF_PRESENT, timeoutMs)
                .thenApply(replies -> {
                    Answers answers = new Answers(new HashMap<>(), new HashMap<>());
                    replies.forEach((partition, reply) -> {
                        if (reply.failure() == null) {
                            answers.found().put(partition, reply.answer());
                        } else {
                            answers.missing().put(partition, reply.failure());
                        }
                    });
                    return answers;
                });
    }

    /** The offset of a place in the log of one partition, or the failure that stood in the way. */
    public CompletableFuture<Calls.Reply<Long>> find(
            TopicPartition partition, LogPlace place, Isolation isolation, long timeoutMs) {
        Question end = place.end() == LogEdge.EARLIEST ? new Earliest() : new Latest(isolation);
        long deadlineMs = ClientLoop.nowMs() + timeoutMs;
        return offset(partition, end, timeoutMs).thenCompose(atEnd -> {
            if (atEnd.failure() != null || !place.isByTime()) {
                return CompletableFuture.completedFuture(atEnd);
            }
            // Asked after the end: a record written in between lies behind either answer.
            long leftMs = Math.max(1, deadlineMs - ClientLoop.nowMs());
            return offset(partition, new AtOrAfter(place.sinceMs(), isolation), leftMs)
                    .thenApply(byTime -> byTime.failure() == null && byTime.answer() < 0 ? atEnd : byTime);
        });
    }

    private CompletableFuture<Calls.Reply<Long>> offset(TopicPartition partition, Question question, long timeoutMs) {
        return ask(Map.of(partition, question), timeoutMs)
                .thenApply(reply -> reply.map(answers -> answers.get(partition).offset()));
    }

    private LeaderQuestion<ListOffsetsRequest, ListOffsetsResponse, Answer> forLeaders(
            Map<TopicPartition, Question> questions) {
        Map<TopicPartition, Question> fixed = Map.copyOf(questions);
        return new LeaderQuestion<>(
                MetadataServiceGrpc.getListOffsetsMethod(),
                (view, asked) -> {
                    ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
                    asked.forEach(partition -> request.addQueries(query(view, partition, fixed.get(partition))));
                    return request.build();
                },
                response -> response.getAnswersList().stream().map(this::take).toList());
    }

    private static OffsetQuery query(ClusterView view, TopicPartition partition, Question question) {
        OffsetQuery.Builder query = OffsetQuery.newBuilder()
                .setTopicId(
                        WireBytes.topicId(view.topics().get(partition.topic()).id()))
                .setPartition(partition.partition())
                .setCurrentLeaderEpoch(view.partition(partition).leaderEpoch());
        if (question instanceof AtOrAfter atOrAfter) {
            query.setAtOrAfterMs(atOrAfter.timeMs()).setIsolation(WireIsolation.message(atOrAfter.isolation()));
        } else if (question instanceof AgeOf ageOf) {
            query.setAgeOfOffset(ageOf.offset());
        } else if (question instanceof LastOf lastOf) {
            query.setLastOfProducer(lastOf.producerName());
        } else if (question instanceof MaxTimestamp) {
            query.setMaxTimestamp(true);
        } else if (question instanceof Latest latest) {
            query.setLatest(true).setIsolation(WireIsolation.message(latest.isolation()));
        } else {
            query.setEarliest(true);
        }
        return query.build();
    }

    private Calls.Reply<Answer> take(OffsetAnswer answer) {
        if (answer.hasLeaderHint()) {
            metadata.hint(WireBytes.topicId(answer.getTopicId()), answer.getPartition(), answer.getLeaderHint());
        }
        return answer.hasFailure()
                ? Calls.Reply.failed(ErrorCodes.read(answer.getFailure()))
                : new Calls.Reply<>(
                        new Answer(
                                answer.getOffset(),
                                answer.getTimestampMs(),
                                answer.getLeaderEpoch(),
                                answer.getAgeMs(),
                                answer.getSequence(),
                                answer.getHeldCount()),
                        null);
    }
}
