package io.lograft.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.api.ClusterFixture;
import io.lograft.broker.api.NothingElse;
import io.lograft.broker.api.RecordingClient;
import io.lograft.broker.api.deletion.GrpcDeleteRecordsHandler;
import io.lograft.broker.api.leadership.BrokerFencingHistory;
import io.lograft.broker.api.leadership.LeadershipAdminOperations;
import io.lograft.broker.api.leadership.ReassignmentAdminOperations;
import io.lograft.broker.api.quorum.QuorumAdminGrpcHandler;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.service.PartitionAdminService;
import io.lograft.broker.service.RecordDeletionService;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.quorum.QuorumDescriber;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.ratis.MetadataConflicts;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.SealedNames;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AddPartitionsRequest;
import io.lograft.proto.v1.AddPartitionsResponse;
import io.lograft.proto.v1.AddVoterRequest;
import io.lograft.proto.v1.AlterTopicRequest;
import io.lograft.proto.v1.AlterTopicResponse;
import io.lograft.proto.v1.ChangeQuorumResponse;
import io.lograft.proto.v1.ChangeVotersRequest;
import io.lograft.proto.v1.ChangeVotersResponse;
import io.lograft.proto.v1.CreateTopicsRequest;
import io.lograft.proto.v1.CreateTopicsResponse;
import io.lograft.proto.v1.DeleteTopicsRequest;
import io.lograft.proto.v1.DeleteTopicsResponse;
import io.lograft.proto.v1.DescribeQuorumRequest;
import io.lograft.proto.v1.DescribeQuorumResponse;
import io.lograft.proto.v1.ElectLeadersRequest;
import io.lograft.proto.v1.ElectLeadersResponse;
import io.lograft.proto.v1.ElectionType;
import io.lograft.proto.v1.NewTopic;
import io.lograft.proto.v1.RemoveVoterRequest;
import io.lograft.proto.v1.TransferMetadataLeadershipRequest;
import io.lograft.proto.v1.VoterSet;
import io.lograft.proto.v1.VoterState;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AdminServiceApiTest {
    private static final TopicDefaults DEFAULTS = new TopicDefaults(4, 3, 2, FlushMode.OS);

    private final ClusterFixture cluster = new ClusterFixture();
    private Optional<QuorumStatus> quorum = Optional.empty();
    private final List<ChangeVotersRequest> changes = new ArrayList<>();
    private CompletableFuture<ChangeVotersResponse> changeAnswer = new CompletableFuture<>();
    private final AdminServiceApi api = new AdminServiceApi(
            cluster,
            cluster,
            new TopicAdminService(cluster, new ConfiguredTopicDefaults(DEFAULTS, true), cluster::image),
            new QuorumAdminGrpcHandler(
                    new QuorumDescriber(
                            new Facts(), leader -> CompletableFuture.failedFuture(PeerCalls.unknown(leader.value()))),
                    broker -> CompletableFuture.completedFuture(Optional.of(new Voter(
                            VoterAddress.parse("1@a:7401"),
                            (broker.value() == 2 ? "ba9876543210" : "0123456789ab") + "c".repeat(20)))),
                    this::change),
            new LeadershipAdminOperations(
                    cluster, cluster, new PartitionAdminService(cluster, cluster), new BrokerFencingHistory()),
            new ReassignmentAdminOperations(new PartitionAdminService(cluster, cluster)),
            new GrpcDeleteRecordsHandler(
                    cluster,
                    new RecordDeletionService(
                            cluster,
                            new LocalReplicaRegistry(),
                            new NothingElse(),
                            () -> CompletableFuture.completedFuture(null)),
                    broker -> Optional.empty()));

    @Test
    void createsTopicsAndAnswersForEachByItself() {
        CreateTopicsResponse response = create(
                NewTopic.newBuilder().setName("orders").setPartitionCount(6).setReplicationFactor(2),
                NewTopic.newBuilder().setName("not a name"),
                NewTopic.newBuilder().setName("defaults"),
                NewTopic.newBuilder().setName("wide").setReplicationFactor(9),
                NewTopic.newBuilder().setName("odd").putConfigs("retention.ms", "soon"));
        assertThat(response.getResultsList())
                .extracting(result -> ErrorCodes.fromProto(result.getFailure().getCode()))
                .containsExactly(
                        ErrorCode.NONE,
                        ErrorCode.INVALID_TOPIC_NAME,
                        ErrorCode.NONE,
                        ErrorCode.INVALID_REPLICATION_FACTOR,
                        ErrorCode.INVALID_CONFIG);
        assertThat(response.getResults(0).getPartitionCount()).isEqualTo(6);
        assertThat(response.getResults(0).getReplicationFactor()).isEqualTo(2);
        assertThat(response.getResults(0).getTopicId().size()).isEqualTo(16);
        assertThat(response.getResults(2).getPartitionCount()).isEqualTo(4);
        assertThat(response.getResults(2).getReplicationFactor()).isEqualTo(3);
        assertThat(response.getResults(4).getFailure().getMessage())
                .contains("retention.ms")
                .contains("soon");
        assertThat(cluster.image().topic("defaults").orElseThrow().flushMode()).isEqualTo(FlushMode.OS);
    }

    @Test
    void aTopicThatGetsFewerReplicasAsABrokerIsDownComesWithAWarning() {
        assertThat(create(NewTopic.newBuilder().setName("before")).getResults(0).getWarning())
                .isEmpty();
        cluster.fence(3);
        CreateTopicsResponse response = create(
                NewTopic.newBuilder().setName("orders"),
                NewTopic.newBuilder().setName("meant").setReplicationFactor(2));
        assertThat(response.getResults(0).getWarning())
                .contains("2 replicas instead of 3", "2 of 3 brokers are available")
                .contains("it gets the others once they are back");
        assertThat(response.getResults(1).getWarning()).isEmpty();
    }

    @Test
    void everyTopicGetsAnIdOfItsOwn() {
        create(NewTopic.newBuilder().setName("one"), NewTopic.newBuilder().setName("two"));
        assertThat(cluster.image().topics().stream().map(TopicImage::id))
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    @Test
    void validatesWithoutCreating() {
        RecordingClient<CreateTopicsResponse> client = new RecordingClient<>();
        api.createTopics(
                CreateTopicsRequest.newBuilder()
                        .setValidateOnly(true)
                        .addTopics(NewTopic.newBuilder().setName("orders"))
                        .build(),
                client);
        assertThat(client.only().getResults(0).hasFailure()).isFalse();
        assertThat(cluster.image().topic("orders")).isEmpty();
    }

    @Test
    void refusesRequestsThatMakeNoSense() {
        RecordingClient<CreateTopicsResponse> nothing = new RecordingClient<>();
        api.createTopics(CreateTopicsRequest.getDefaultInstance(), nothing);
        assertThat(nothing.error.code()).isEqualTo(ErrorCode.INVALID_REQUEST);

        RecordingClient<DeleteTopicsResponse> twice = new RecordingClient<>();
        api.deleteTopics(
                DeleteTopicsRequest.newBuilder().addNames("a").addNames("a").build(), twice);
        assertThat(twice.error.message()).contains("'a' is named twice");
        assertThat(cluster.commands).isEmpty();
    }

    /** A command that the metadata log does not take would depose the controller. */
    @Test
    void anOversizedRequestIsRefusedBeforeItBecomesAMetadataCommand() {
        String endless = "x".repeat(600_000);
        CreateTopicsResponse created = create(
                NewTopic.newBuilder().setName(endless),
                NewTopic.newBuilder().setName("a").putConfigs("retention.ms", "0".repeat(600_000) + "1"),
                NewTopic.newBuilder().setName("b").putConfigs(endless, "1"));
        assertThat(created.getResultsList())
                .extracting(result -> ErrorCodes.fromProto(result.getFailure().getCode()))
                .containsExactly(ErrorCode.INVALID_TOPIC_NAME, ErrorCode.INVALID_CONFIG, ErrorCode.INVALID_CONFIG);
        assertThat(created.getResults(1).getFailure().getMessage()).contains("at most 1024 characters");

        RecordingClient<DeleteTopicsResponse> deleted = new RecordingClient<>();
        api.deleteTopics(DeleteTopicsRequest.newBuilder().addNames(endless).build(), deleted);
        assertThat(deleted.only().getResults(0).getFailure().getMessage()).contains("600000 characters");
        RecordingClient<AlterTopicResponse> altered = new RecordingClient<>();
        AlterTopicRequest.Builder change = AlterTopicRequest.newBuilder().setTopic("a");
        for (int i = 0; i < 101; i++) {
            change.addRemove("key" + i);
        }
        api.alterTopic(change.build(), altered);
        assertThat(altered.only().getResult().getFailure().getMessage()).contains("101 settings", "at most 100");
        RecordingClient<AddPartitionsResponse> added = new RecordingClient<>();
        api.addPartitions(AddPartitionsRequest.newBuilder().setTopic(endless).build(), added);
        assertThat(added.only().getResult().hasFailure()).isTrue();
        assertThat(cluster.commands).isEmpty();
    }

    @Test
    void deletesOnlyTheTopicWithTheGivenId() {
        cluster.topic("orders", 2);
        ByteString own =
                WireBytes.topicId(cluster.image().topic("orders").orElseThrow().id());
        for (ByteString id : List.of(ByteString.EMPTY, WireBytes.topicId(new TopicId(9, 9)), own)) {
            assertThat(cluster.image().topicCount()).isOne();
            api.deleteTopics(
                    DeleteTopicsRequest.newBuilder()
                            .addNames("orders")
                            .putTopicIds("orders", id)
                            .build(),
                    new RecordingClient<>());
        }
        assertThat(cluster.image().topicCount()).isZero();
    }

    @Test
    void electsInADeletedTopicByItsSealedName() {
        TopicId id = new TopicId(9, 9);
        cluster.carryOut(new MetadataCommand.CreateTopic(
                id,
                "orders",
                1,
                3,
                new TreeMap<>(Map.of("remote.storage.enable", "true")),
                DEFAULTS,
                0,
                false,
                false,
                false));
        cluster.carryOut(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        RecordingClient<ElectLeadersResponse> client = new RecordingClient<>();

        api.electLeaders(
                ElectLeadersRequest.newBuilder()
                        .setTopic(SealedNames.of("orders", id))
                        .setType(ElectionType.ELECTION_TYPE_UNCLEAN)
                        .build(),
                client);

        assertThat(cluster.commands)
                .containsExactly(new MetadataCommand.ElectLeaders(
                        List.of(new PartitionId(id, 0)), PartitionElectionKind.UNCLEAN));
        assertThat(client.only().getResults(0).getLeader()).isPositive();
    }

    @Test
    void deletesTopicsByName() {
        cluster.topic("orders", 2);
        RecordingClient<DeleteTopicsResponse> client = new RecordingClient<>();
        api.deleteTopics(
                DeleteTopicsRequest.newBuilder()
                        .addNames("orders")
                        .addNames("nothing")
                        .build(),
                client);
        assertThat(client.only().getResults(0).hasFailure()).isFalse();
        assertThat(ErrorCodes.fromProto(client.only().getResults(1).getFailure().getCode()))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC);
        assertThat(cluster.image().topicCount()).isZero();
    }

    @Test
    void describesTheQuorumAsTheLeader() {
        quorum = Optional.of(new QuorumStatus(
                Optional.of(new BrokerId(1)),
                3,
                100,
                99,
                -1,
                List.of(status("1@a:7401", 100), status("2@b:7401", 90), status("3@c:7401", -1))));
        RecordingClient<DescribeQuorumResponse> client = new RecordingClient<>();
        api.describeQuorum(DescribeQuorumRequest.getDefaultInstance(), client);
        DescribeQuorumResponse response = client.only();
        assertThat(response.getLeaderId()).isEqualTo(1);
        assertThat(response.getTerm()).isEqualTo(3);
        assertThat(response.getVotersList()).extracting(VoterState::getLag).containsExactly(0L, 10L, -1L);
        assertThat(response.getVotersList()).extracting(VoterState::getStalled).containsExactly(false, true, false);
        assertThat(response.getVoters(0).getAddress()).isEqualTo("a:7401");
        assertThat(response.getWrongClocks(0).getAheadMs()).isEqualTo(-7_200_000);
    }

    @Test
    void aBrokerThatKnowsNothingOfTheQuorumSaysSo() {
        cluster.controller = Optional.empty();
        RecordingClient<DescribeQuorumResponse> client = new RecordingClient<>();
        api.describeQuorum(DescribeQuorumRequest.getDefaultInstance(), client);
        assertThat(client.error.code()).isEqualTo(ErrorCode.CONTROLLER_UNAVAILABLE);
    }

    @Test
    void aSilentVoterIsAskedWhetherItHasANewDirectory() {
        List<QuorumStatus.VoterStatus> voters = Stream.of("1@a:7401", "2@b:7401", "3@c:7401")
                .map(address -> new QuorumStatus.VoterStatus(status(address, 9).voter(), 9, 9, 60_000))
                .toList();
        quorum = Optional.of(new QuorumStatus(cluster.controller(), 3, 9, 9, -1, voters));
        RecordingClient<DescribeQuorumResponse> client = new RecordingClient<>();
        api.describeQuorum(DescribeQuorumRequest.getDefaultInstance(), client);
        assertThat(client.only().getVotersList())
                .extracting(VoterState::getHasNewDirectory)
                .containsExactly(false, true, false);
    }

    private static QuorumStatus.VoterStatus status(String address, long matchIndex) {
        Voter voter = new Voter(VoterAddress.parse(address), "0123456789ab");
        return new QuorumStatus.VoterStatus(voter, matchIndex, matchIndex, 5);
    }

    private final class Facts implements QuorumDescriber.LocalState {
        @Override
        public BrokerId self() {
            return cluster.self();
        }

        @Override
        public Optional<BrokerId> controller() {
            return cluster.controller();
        }

        @Override
        public Optional<QuorumStatus> status() {
            return quorum;
        }

        @Override
        public Set<BrokerId> stalled() {
            return Set.of(new BrokerId(2));
        }

        @Override
        public MetadataConflicts conflicts() {
            return MetadataConflicts.NONE;
        }

        @Override
        public Map<BrokerId, Long> wrongClocks() {
            return Map.of(new BrokerId(3), -7_200_000L);
        }
    }

    private CompletableFuture<ChangeVotersResponse> change(ChangeVotersRequest.Builder change) {
        changes.add(change.build());
        return changeAnswer;
    }

    @Test
    void changesOfTheVotersGoToTheControllerAndComeBackAsEntriesOfTheConfiguration() {
        changeAnswer = CompletableFuture.completedFuture(ChangeVotersResponse.newBuilder()
                .setControllerId(2)
                .setVoters(VoterSet.newBuilder().addVoters("1@a:7401/7400#0123456789ab"))
                .build());
        RecordingClient<ChangeQuorumResponse> client = new RecordingClient<>();
        api.addVoter(AddVoterRequest.newBuilder().setBrokerId(4).build(), client);
        assertThat(client.only().getLeaderId()).isEqualTo(2);
        assertThat(client.only().getVotersList()).containsExactly("1@a:7401/7400");
        api.removeVoter(
                RemoveVoterRequest.newBuilder()
                        .setBrokerId(3)
                        .setTimeoutMs(9_000)
                        .build(),
                client);
        api.transferMetadataLeadership(TransferMetadataLeadershipRequest.getDefaultInstance(), client);
        assertThat(changes)
                .containsExactly(
                        ChangeVotersRequest.newBuilder()
                                .setAdd(4)
                                .setTimeoutMs(30_000)
                                .build(),
                        ChangeVotersRequest.newBuilder()
                                .setRemove(3)
                                .setTimeoutMs(9_000)
                                .build(),
                        ChangeVotersRequest.newBuilder()
                                .setTransferTo(-1)
                                .setTimeoutMs(30_000)
                                .build());
    }

    @Test
    void refusalsOfTheControllerKeepTheirCodeAndWrongTimesAreRefusedHere() {
        changeAnswer = CompletableFuture.failedFuture(
                GrpcErrors.exception(ErrorCode.MAJORITY_WOULD_BE_LOST, "too few would answer"));
        RecordingClient<ChangeQuorumResponse> client = new RecordingClient<>();
        api.removeVoter(RemoveVoterRequest.newBuilder().setBrokerId(3).build(), client);
        assertThat(client.error.code()).isEqualTo(ErrorCode.MAJORITY_WOULD_BE_LOST);
        RecordingClient<ChangeQuorumResponse> wrong = new RecordingClient<>();
        api.addVoter(
                AddVoterRequest.newBuilder()
                        .setBrokerId(3)
                        .setTimeoutMs(300_001)
                        .build(),
                wrong);
        assertThat(wrong.error.code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(changes).hasSize(1);
    }

    @Test
    void aRequestForTooManyPartitionsCreatesNoTopic() {
        CreateTopicsResponse response = create(
                NewTopic.newBuilder().setName("a").setPartitionCount(10_000),
                NewTopic.newBuilder().setName("b").setPartitionCount(1));

        assertThat(response.getResultsList())
                .extracting(result -> ErrorCodes.fromProto(result.getFailure().getCode()))
                .containsOnly(ErrorCode.POLICY_VIOLATION);
        assertThat(cluster.image().topic("b")).isEmpty();
    }

    private CreateTopicsResponse create(NewTopic.Builder... topics) {
        CreateTopicsRequest.Builder request = CreateTopicsRequest.newBuilder();
        for (NewTopic.Builder topic : topics) {
            request.addTopics(topic);
        }
        RecordingClient<CreateTopicsResponse> client = new RecordingClient<>();
        api.createTopics(request.build(), client);
        return client.only();
    }
}
