package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.DeleteTopicsRequest;
import io.lograft.proto.v1.DeleteTopicsResponse;
import io.lograft.proto.v1.ReplicationServiceGrpc;
import io.lograft.wire.CallHeaders;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Every method of every gRPC service, directly and relayed. Requests that are let in change nothing, mostly by being invalid. */
abstract class RpcMatrix {
    private static final List<Matrix.Row> ROWS = Matrix.Row.of("""
            Check | anybody
            ServerReflectionInfo | | list_services: ""
            Watch AllocateProducerId DescribeCluster ListTransactions DescribeHistory ListLags ListPolicyViolations
            RenewCredentials
            Produce | write matrix | batches { topic_id: ID }
            AppendAtOffset | write matrix, alter matrix | topic_id: ID
            Fetch | read matrix | assign { topic_id: ID offset: -1 } credit_bytes: 100
            PublishOne Publish | write matrix | topic: "matrix"
            PublishBatch | write matrix | records { topic: "matrix" }
            LastSequences | describe matrix | topic: "matrix"
            FetchOne | read matrix | topic: "matrix" max_records: 1 | a record
            Subscribe | read matrix, read group:g | start { topics: "matrix" group: "g" }
            Subscribe | read matrix | start { positions { topic: "matrix" } }
            Subscribe | read matrix | commit { positions { topic: "matrix" } }
            ListTopics DescribeTopics WatchMetadata DescribeLoad | describe matrix | | "matrix"
            DescribeTopics | describe matrix | names: "matrix"
            DescribeTopics | describe matrix, describe-configs matrix | names: "matrix" | flush.mode
            ListOffsets | describe matrix | queries { topic_id: ID earliest: true }
            FindCoordinator FetchOffsets | describe group:g | group_id: "g"
            FetchOffsets | describe group:matrix-group, describe matrix | group_id: "matrix-group" | offset: 1
            FetchOffsets | describe group:g, describe matrix | group_id: "g" needed_topic_ids: ID
            ConsumerHeartbeat | read group:g, describe matrix | group_id: "g" topics: "matrix"
            JoinGroup SyncGroup Heartbeat LeaveGroup | read group:g | group_id: "g"
            CommitOffsets | read group:g, read matrix | group_id: "g" offsets { topic_id: ID offset: -5 }
            ListGroups | describe group:matrix-group | | matrix-group
            ListGroups | describe cluster | | matrix-group
            DescribeGroups | describe group:g | group_ids: "g"
            DeleteGroups | delete group:g | group_ids: "g"
            DeleteOffsets | delete group:g, read matrix | group_id: "g" partitions { topic_id: ID partitions: 0 }
            LeaseRecords | read group:q, read matrix | start { queue: "q" } assignment { partitions { topic_id: ID } }
            LeaseRecords | read group:q, read matrix | start { queue: "q" } settlements { partition { topic_id: ID } }
            SettleRecords | read group:q, read matrix | queue: "q" settlements { partition { topic_id: ID } }
            QueueHeartbeat | read group:q, describe matrix | queue: "q" topics: "matrix"
            CreateQueue | alter-configs group:q, describe matrix | queue: "q" topics: "matrix" validate_only: true
            AlterQueue | alter-configs group:q | queue: "q"
            DescribeQueue | describe group:q | queue: "q"
            CommandQueue | describe group:q, describe matrix | queue: "q" partitions { topic_id: ID partition: -1 } kind: KIND_DESCRIBE
            CommandQueue | describe group:q, read matrix | queue: "q" partitions { topic_id: ID partition: -1 } kind: KIND_EXPLAIN
            CommandQueue | read group:q, read matrix | queue: "q" partitions { topic_id: ID partition: -1 } kind: KIND_RETRY
            ResetQueue | read group:q, read matrix | queue: "q" positions { partition { topic_id: ID } offset: -1 }
            DeleteQueue | delete group:q | queue: "q"
            RedriveQueue | read group:q | queue: "q"
            Work | read group:q, read matrix | start { queue: "q" topics: "matrix" } credit: -1
            ReceiveOne | read group:q, read matrix | queue: "q" topics: "matrix" max_wait_ms: -1
            SettleOne | read group:q | queue: "q"
            Produce | write matrix, write transactional-id:t | batches { topic_id: ID transactional_id: "t" }
            FindTransactionCoordinator DescribeTransaction | describe transactional-id:t | transactional_id: "t"
            InitTransactions | write transactional-id:t | transactional_id: "t"
            AddToTransaction | write transactional-id:t, write matrix, read group:g | handle { transactional_id: "t" producer_id: -1 } partitions { topic_id: ID } group_ids: "g"
            CommitInTransaction | write transactional-id:t, read group:g, read matrix | handle { transactional_id: "t" producer_id: -1 } commit { group_id: "g" offsets { topic_id: ID } }
            EndTransaction | write transactional-id:t | handle { transactional_id: "t" producer_id: -1 }
            Transact | write transactional-id:t, write matrix, read group:g, read absent | transactional_id: "t" records { topic: "matrix" } group: "g" commits { topic: "absent" }
            AbortTransaction | alter cluster
            ListOpenTransactions | describe matrix | topic_id: ID
            CreateTopics | create absent | topics { name: "absent" } validate_only: true
            CreateTopics | create cluster | topics { name: "absent" } validate_only: true
            DeleteTopics | delete absent | names: "absent"
            AddPartitions | alter absent | topic: "absent"
            AlterTopic | alter-configs absent | topic: "absent"
            DeleteRecords | delete absent | deletions { topic: "absent" }
            GiveUpRange | delete absent | topic: "absent"
            GiveUpRange | alter cluster | topic: "__consumer_offsets"
            DescribeSettings | describe-configs matrix | topic: "matrix"
            DescribeSettings | describe-configs cluster | broker_id: 1
            DescribeTopicSettings | describe-configs matrix | topics: "matrix" include_brokers: true | retention.ms
            AlterBrokerSettings | alter-configs cluster
            DescribeQuorum DescribeFencing DescribeLogDirectories ListEvents ListProblems | describe cluster
            DescribeAccess ExplainAccess DescribeSecurity | describe cluster
            ElectLeaders ReassignPartitions UpgradeMetadata SaveMetadata | alter cluster
            UndrainBroker DrainBroker ForgetBroker AddVoter RemoveVoter TransferMetadataLeadership MoveReplica | alter cluster | broker_id: 99
            DescribeBalance | describe cluster
            RebalanceCluster | alter cluster | validate_only: true
            SetMaintenance RetireBroker | alter cluster | broker_id: 99
            ReportDisks UseConsoleSession | brokers
            ListClients DescribeHealth DescribeRestListener | describe cluster
            HoldProbeTopic | describe cluster, write __lograft_probe*, read __lograft_probe*
            DiagnoseBroker | describe cluster, describe-configs cluster | | events.txt
            DescribeMirrors | describe cluster
            CreateMirror AlterMirror EndMirror VerifyMirror CheckMirror | alter cluster
            ReportCopies | brokers
            DescribeStorage DescribeRestore | describe cluster
            CheckStorage VerifyStorage TakeRestorePoint | alter cluster
            ProbeStorage ReadPointParts | brokers
            RegisterSchema | write subject:s | subject: "s"
            FindSchema | describe subject:s | subject: "s" version: 1
            ListSchemas CheckSchema DescribeSchemaConfig | describe subject:s | subject: "s"
            AlterSchemaConfig | alter-configs subject:s | config { subject: "s" }
            DeleteSchema | delete subject:s | subject: "s"
            ImportSchemas | alter cluster
            ReadSchemaLog AwaitSchemaTurn AppendSchemaLog | brokers
            RestoreTopic | alter cluster
            FindDeletedTopic | describe cluster
            PurgeTopic | alter cluster, delete absent | name: "absent"
            RestoreCluster | alter cluster, alter-configs cluster
            AlterAccess | alter cluster | remove { blocked_user: "nobody" }
            AlterAccess | alter-configs cluster | remove { quota { user: "nobody" kind: "producer_byte_rate" value: 1 } }
            Session Submit Barrier AwaitMetadata FindController Probe DescribeVoter ChangeVoters PrepareVoter Replicate VerifyReplica Consult AskAboutQueue | brokers
            """);
    private static final Pattern RELAYED =
            Pattern.compile("lograft.v1.(Produce|Fetch|Metadata|Admin|Group|Transaction|Queue|Log)Service");

    private final SecureCluster cluster = SecureClusterTest.cluster();
    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void closeChannels() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @Test
    void eachMethodAdmitsExactlyTheAuthorizedCallers() throws Exception {
        String id = '"' + TextFormat.escapeBytes(WireBytes.topicId(Matrix.prepare(cluster))) + '"';
        Map<Matrix.Who, Path> holders = Matrix.holders(cluster);
        Map<Matrix.Who, List<Channel>> ways = new EnumMap<>(Matrix.Who.class);
        for (Matrix.Who who : Matrix.Who.values()) {
            ways.put(
                    who,
                    List.of(
                            channel(cluster.brokers.address(1), holders.get(who)),
                            channel(cluster.brokers.address(2), holders.get(who))));
        }
        List<MethodDescriptor<?, ?>> methods =
                served(ways.get(Matrix.Who.SUPER_USER).getFirst());
        assertThat(methods.stream().map(MethodDescriptor::getBareMethodName))
                .hasSameElementsAs(ROWS.stream().map(Matrix.Row::name).toList());

        new Matrix(cluster, (who, row) -> {
                    Map<String, String> answers = new TreeMap<>();
                    String request = row.request().replace("ID", id);
                    for (MethodDescriptor<?, ?> method : methods) {
                        if (row.name().equals(method.getBareMethodName())) {
                            answers.put(
                                    "of " + method.getServiceName(),
                                    call(ways.get(who).getFirst(), method, request, new Metadata()));
                            if (RELAYED.matcher(method.getServiceName()).matches()) {
                                answers.put(
                                        "relayed",
                                        call(
                                                ways.get(who).getLast(),
                                                named("relay.1." + method.getFullMethodName(), method),
                                                request,
                                                new Metadata()));
                            }
                        }
                    }
                    return answers;
                })
                .run(ROWS);
    }

    @Test
    void aBatchIsJudgedItemByItemAndKeepsItsOrder() throws Exception {
        Stream.of("batch-a", "batch-b", "batch-c").forEach(topic -> cluster.operator.runs("topic create " + topic));
        cluster.put(AccessRule.allow("batcher", Operation.DELETE, "batch-b"));

        DeleteTopicsResponse answer = AdminServiceGrpc.newBlockingStub(
                        channel(cluster.brokers.address(1), cluster.certified("batcher")))
                .deleteTopics(DeleteTopicsRequest.newBuilder()
                        .addAllNames(List.of("batch-a", "batch-b", "batch-c"))
                        .build());

        assertThat(answer.getResultsList())
                .extracting(result -> result.getName() + " " + result.hasFailure())
                .containsExactly("batch-a true", "batch-b false", "batch-c true");
        assertThat(cluster.operator.runs("topic list"))
                .contains("batch-a", "batch-c")
                .doesNotContain("batch-b");
    }

    @Test
    void aCallerCannotClaimToBeABrokerOrAnotherUser() throws Exception {
        Metadata asAdmin = new Metadata();
        asAdmin.put(CallHeaders.ON_BEHALF_OF, "CERTIFICATE 127.0.0.1 admin");
        Metadata asBroker = new Metadata();
        asBroker.put(CallHeaders.PLAINTEXT_BROKER, "2");
        Channel user = channel(cluster.brokers.address(1), cluster.certified("pretender"));
        Channel second = channel(cluster.brokers.address(1), cluster.files.broker(2));

        assertThat(call(user, AdminServiceGrpc.getDescribeQuorumMethod(), "", asAdmin))
                .contains("only brokers may call on behalf");
        assertThat(call(user, ControllerServiceGrpc.getProbeMethod(), "", asBroker))
                .contains("only for brokers");
        assertThat(call(
                        channel(cluster.brokers.address(1), null),
                        ControllerServiceGrpc.getProbeMethod(),
                        "",
                        asBroker))
                .contains("accepts no plaintext from broker 2");
        assertThat(call(second, ReplicationServiceGrpc.getReplicateMethod(), "hello { broker_id: 3 }", new Metadata()))
                .contains("speaks for broker 3");
        assertThat(call(second, ControllerServiceGrpc.getSessionMethod(), "register { broker_id: 3 }", new Metadata()))
                .contains("speaks for broker 3");
    }

    @Test
    void theRaftPortServesRaftToBrokersAndNothingElse() throws Exception {
        String raft = "127.0.0.1:" + (cluster.brokers.grpcPort(1) + 1);
        MethodDescriptor<?, ?> vote =
                named("ratis.grpc.RaftServerProtocolService/requestVote", ControllerServiceGrpc.getProbeMethod());
        MethodDescriptor<?, ?> change = named("ratis.grpc.AdminProtocolService/setConfiguration", vote);
        Channel broker = channel(raft, cluster.files.broker(2));

        assertThat(List.of(
                        call(channel(raft, null), vote, "", new Metadata()),
                        call(channel(raft, cluster.files.root()), vote, "", new Metadata()),
                        call(broker, change, "", new Metadata())))
                .allMatch(answer -> answer.contains("serves Raft to brokers"));
        // A broker's request is admitted and read. This empty one then fails, because it names no recipient.
        assertThat(call(broker, vote, "", new Metadata()))
                .contains("leads to voter 1-")
                .doesNotContain("serves Raft to brokers");
    }

    /** Plaintext for a holder of null. */
    private Channel channel(String address, Path holder) throws IOException {
        channels.add(
                holder == null
                        ? NettyChannelBuilder.forTarget(address).usePlaintext().build()
                        : SecureCluster.channel(address, holder));
        return channels.getLast();
    }

    /** As the broker itself lists them, so that a new method fails the test until it has its row. */
    private static List<MethodDescriptor<?, ?>> served(Channel channel) throws Exception {
        String listed = call(
                channel, ServerReflectionGrpc.getServerReflectionInfoMethod(), "list_services: \"\"", new Metadata());
        List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
        for (Matcher service = Pattern.compile("name: \"(.+)\"").matcher(listed); service.find(); ) {
            Class<?> stubs = Class.forName("io." + service.group(1).replace("lograft.", "lograft.proto.") + "Grpc");
            methods.addAll(
                    ((ServiceDescriptor) stubs.getMethod("getServiceDescriptor").invoke(null)).getMethods());
        }
        return methods;
    }

    private static MethodDescriptor<?, ?> named(String name, MethodDescriptor<?, ?> method) {
        return method.toBuilder().setFullMethodName(name).build();
    }

    /** The first answer to one request, or how the call ended. */
    @SuppressWarnings("unchecked")
    private static <Q, R> String call(Channel channel, MethodDescriptor<Q, R> method, String request, Metadata headers)
            throws Exception {
        Message.Builder message = ((Message) method.parseRequest(InputStream.nullInputStream())).toBuilder();
        TextFormat.merge(request, message);
        CompletableFuture<String> first = new CompletableFuture<>();
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R answer) {
                        first.complete(TextFormat.printer().printToString((Message) answer));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        first.complete(GrpcErrors.of(status.asRuntimeException(trailers))
                                .toString());
                    }
                },
                headers);
        call.request(1);
        call.sendMessage((Q) message.build());
        call.halfClose();
        try {
            return first.get(1, TimeUnit.MINUTES);
        } finally {
            call.cancel("one answer is enough", null);
        }
    }
}
