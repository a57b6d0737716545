package io.lograft.client.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.lograft.client.core.ServerAddress;
import io.lograft.client.fake.FakeCluster;
import io.lograft.client.transport.ClientChannelSecurity;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CommandQueueRequest;
import io.lograft.proto.v1.CommandQueueResponse;
import io.lograft.proto.v1.QueuePartitionId;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.proto.v1.RedriveQueueRequest;
import io.lograft.proto.v1.RedriveQueueResponse;
import io.lograft.wire.ErrorCodes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The routes to leaders and to a coordinator, over sockets, with brokers that answer by a script. */
@Timeout(60)
class QueueAdminCallsTest {
    private static final long TIMEOUT_MS = 30_000;
    private static final List<TopicPartition> ORDERS = IntStream.range(0, 3)
            .mapToObj(number -> new TopicPartition("orders", number))
            .toList();
    private static final CommandQueueRequest COMMAND = CommandQueueRequest.getDefaultInstance();

    /** Each command that a broker got, as "broker:partition". */
    private final Queue<String> commands = new ConcurrentLinkedQueue<>();

    private final Queue<RedriveQueueResponse.Builder> redrives = new ConcurrentLinkedQueue<>();
    private final Queue<String> resumes = new ConcurrentLinkedQueue<>();
    private volatile IntFunction<ErrorCode> reportOfPartition = partition -> ErrorCode.NONE;
    private FakeCluster fake;
    private Session session;
    private QueueAdminCalls calls;

    private final class Scripted extends QueueServiceGrpc.QueueServiceImplBase {
        private final int broker;

        Scripted(int broker) {
            this.broker = broker;
        }

        @Override
        public void commandQueue(CommandQueueRequest request, StreamObserver<CommandQueueResponse> client) {
            CommandQueueResponse.Builder response = CommandQueueResponse.newBuilder();
            for (QueuePartitionId asked : request.getPartitionsList()) {
                commands.add(broker + ":" + asked.getPartition());
                ErrorCode code = reportOfPartition.apply(asked.getPartition());
                QueuePartitionReport.Builder report = response.addReportsBuilder();
                if (code != ErrorCode.NONE) {
                    report.setFailure(ErrorCodes.failure(code, "no"));
                }
            }
            client.onNext(response.build());
            client.onCompleted();
        }

        @Override
        public void redriveQueue(RedriveQueueRequest request, StreamObserver<RedriveQueueResponse> client) {
            resumes.add(request.getResume().toStringUtf8());
            client.onNext(redrives.remove().build());
            client.onCompleted();
        }
    }

    @BeforeEach
    void connect() {
        fake = new FakeCluster(2, broker -> List.of(new Scripted(broker)));
        fake.createTopic("orders", 3);
        ORDERS.forEach(partition -> fake.moveLeader(partition, 1));
        session = new Session(
                ServerAddress.parseList(fake.bootstrap()),
                TIMEOUT_MS,
                new ClientChannelSecurity(Optional.empty(), Map.of(), Optional.empty()));
        calls = new QueueAdminCalls(session, TIMEOUT_MS);
        calls.topic("orders");
    }

    @AfterEach
    void close() {
        session.close();
        fake.close();
    }

    private List<ErrorCode> command(long withinMs) {
        Map<TopicPartition, QueuePartitionReport> reports = calls.command(COMMAND, ORDERS, withinMs);
        return ORDERS.stream()
                .map(partition -> QueueProtoConverter.firstFailure(List.of(reports.get(partition))))
                .map(failure -> failure == null ? ErrorCode.NONE : failure.code())
                .toList();
    }

    @Test
    void onlyAPartitionThatMaySucceedIsAskedAgainAndAtItsNewLeader() {
        reportOfPartition = partition -> {
            if (partition == 1 && !commands.contains("2:1")) {
                fake.moveLeader(ORDERS.get(1), 2);
                return ErrorCode.NOT_LEADER;
            }
            return partition == 2 ? ErrorCode.INVALID_REQUEST : ErrorCode.NONE;
        };

        assertThat(command(TIMEOUT_MS)).containsExactly(ErrorCode.NONE, ErrorCode.NONE, ErrorCode.INVALID_REQUEST);
        assertThat(commands).containsOnlyOnce("1:0", "1:2", "2:1");
    }

    @Test
    void aPartitionWithoutALeaderHasThatInItsReport() {
        ORDERS.forEach(partition -> fake.moveLeader(partition, -1));
        session.metadata()
                .await(
                        view -> ORDERS.stream()
                                .allMatch(partition -> view.partition(partition).leader() < 0),
                        TIMEOUT_MS)
                .join();

        assertThat(command(1)).containsOnly(ErrorCode.LEADER_NOT_AVAILABLE);
    }

    @Test
    @Timeout(20) // Less than the call's time.
    void aTopicThatIsDeletedMeanwhileIsNotWaitedFor() {
        reportOfPartition = partition -> {
            if (commands.size() == 1) {
                fake.deleteTopic("orders");
            }
            return ErrorCode.UNKNOWN_TOPIC;
        };

        assertThatThrownBy(() -> command(TIMEOUT_MS)).hasMessage("UNKNOWN_TOPIC: no topic 'orders'");
    }

    private static RedriveQueueResponse.Builder part(String resume, int offered) {
        return RedriveQueueResponse.newBuilder()
                .setResume(ByteString.copyFromUtf8(resume))
                .setOffered(offered);
    }

    @Test
    void aRedriveResumesAndCountsWhatFailedCallsHaveDone() {
        redrives.add(part("a", 1).setFailure(ErrorCodes.failure(ErrorCode.NOT_LEADER, "moved")));
        redrives.add(part("a", 2).setFailure(ErrorCodes.failure(ErrorCode.UNKNOWN_TOPIC, "not yet")));
        redrives.add(part("b", 4).setSkipped(8));
        redrives.add(part("b", 0).setPostponed(16).setDone(true));

        assertThat(calls.redrive("billing", List.of())).isEqualTo(new Queues.Redriven(31, 7, 16));
        assertThat(resumes).containsExactly("", "a", "a", "b");
    }

    @Test
    void aRedriveEndsAtAFailureThatLasts() {
        redrives.add(part("a", 1).setFailure(ErrorCodes.failure(ErrorCode.INVALID_REQUEST, "no such letter")));

        assertThatThrownBy(() -> calls.redrive("billing", List.of())).hasMessage("INVALID_REQUEST: no such letter");
        assertThat(resumes).hasSize(1);
    }
}
