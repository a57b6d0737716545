package io.lograft.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.RoleMember;
import io.lograft.access.Scram;
import io.lograft.access.StoredPassword;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryAssignment;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.HandOverRequest;
import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.IsrProposalFixture;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandFixture;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.command.Retirement;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.command.TopicLink;
import io.lograft.model.BrokerId;
import io.lograft.model.EpochStart;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.StoredCommand;
import io.lograft.proto.v1.StoredRecord;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The bytes of every command, record and reply. They are on disks for ever: a change of the golden file that is more
 * than new lines is a change that old logs do not survive. Rewrite with {@code -Dlograft.rewrite=true}.
 */
final class CodecGoldenTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/metadata-log.txt");
    private static final TopicId TOPIC = new TopicId(0x0102030405060708L, 0x090a0b0c0d0e0f10L);
    private static final Mirror MIRROR = new Mirror(
            "old",
            new Mirror.Source("kafka:9092", "old.properties", "second", ""),
            new Mirror.Selection(List.of("o.*"), List.of("other"), List.of("billing")),
            1_000,
            true,
            Mirror.State.PAUSED);
    private static final MirrorProgress PROGRESS = new MirrorProgress(
            "old",
            Optional.of(new MirrorProgress.Attempt(
                    7, 2, MirrorProgress.Step.FREEZING, List.of(TOPIC), new TreeSet<>(List.of("orders")))),
            new TreeMap<>(Map.of("billing", List.of("orders"))),
            FollowedAccess.NONE,
            new TreeSet<>(),
            List.of());
    private static final PartitionId PARTITION = new PartitionId(TOPIC, 3);
    private static final DirectoryId DIRECTORY = new DirectoryId(new UUID(1, 2));
    private static final BrokerAddress ADDRESS = new BrokerAddress("broker-1", 7400, "broker-1:7401");
    private static final BrokerRef REF = new BrokerRef(new BrokerId(1), 300);
    private static final MetadataRecord.RemoteLogRecord REMOTE_LOG = new MetadataRecord.RemoteLogRecord(
            PARTITION,
            7,
            "a.manifest",
            new RemoteExtent(true, 5, 300, 4096, 900, 1_000, List.of(new EpochStart(2, 5))));
    private static final UUID INCARNATION = new UUID(0x1111L, 0x2222L);

    @Test
    void theBytesAreTheGoldenOnes() throws IOException {
        Map<String, byte[]> bytes = encoded();
        String text = bytes.entrySet().stream()
                .map(entry -> entry.getKey() + " " + HexFormat.of().formatHex(entry.getValue()) + "\n")
                .collect(Collectors.joining());
        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.createDirectories(GOLDEN.getParent());
            Files.writeString(GOLDEN, text);
        }
        assertThat(GOLDEN).as("rewrite it with -Dlograft.rewrite=true").hasContent(text);
    }

    @Test
    void theGoldenBytesAreReadBack() throws IOException {
        Map<String, byte[]> golden = new HashMap<>();
        for (String line : Files.readAllLines(GOLDEN)) {
            String[] parts = line.split(" ", -1);
            golden.put(parts[0], HexFormat.of().parseHex(parts[1]));
        }
        for (MetadataCommand command : commands()) {
            assertThat(MetadataCommandCodec.fromBytes(golden.get(name("command", command))))
                    .isEqualTo(command);
        }
        for (MetadataRecord record : records()) {
            assertThat(MetadataRecordCodec.fromBytes(golden.get(name("record", record))))
                    .isEqualTo(record);
        }
        for (MetadataCommandReply reply : replies()) {
            assertThat(MetadataReplyCodec.fromBytes(golden.get(name("reply", reply.result()))))
                    .isEqualTo(reply);
        }
    }

    @Test
    void everyKindIsInTheGoldenFile() {
        assertThat(kinds(commands()))
                .isEqualTo(Stream.of(MetadataCommand.class.getPermittedSubclasses())
                        .flatMap(kind -> kind.isSealed() ? Stream.of(kind.getPermittedSubclasses()) : Stream.of(kind))
                        .collect(Collectors.toSet()));
        Set<Class<?>> records = kinds(records());
        for (Class<?> kind : MetadataRecord.class.getPermittedSubclasses()) {
            assertThat(records).anyMatch(kind::isAssignableFrom);
        }
        assertThat(replies().stream().map(reply -> reply.result().getClass()).collect(Collectors.toSet()))
                .isEqualTo(Set.of(MetadataCommandReply.Result.class.getPermittedSubclasses()));
    }

    @Test
    void aDrainThatAsksForSafetyDiffersInOneFieldOnly() {
        byte[] plain = MetadataCommandCodec.toBytes(MetadataCommand.DrainBroker.forShutdown(REF));
        byte[] safe = MetadataCommandCodec.toBytes(new MetadataCommand.DrainBroker(REF, true));
        assertThat(HexFormat.of().formatHex(plain)).isEqualTo("32070a05080110ac02");
        assertThat(HexFormat.of().formatHex(safe)).isEqualTo("32090a05080110ac021001");
        assertThat(MetadataCommandCodec.fromBytes(safe)).isEqualTo(new MetadataCommand.DrainBroker(REF, true));
    }

    @Test
    void aPartitionOnItsWayToOtherReplicasDiffersInOneFieldOnly() {
        Reassignment change = new Reassignment(
                List.of(new BrokerId(1), new BrokerId(0)), List.of(new BrokerId(1)), 300, MoveReason.OPERATOR);
        List<ReplicaAssignment> replicas = List.of(
                new ReplicaAssignment(new BrokerId(0), DIRECTORY), new ReplicaAssignment(new BrokerId(1), DIRECTORY));
        List<BrokerId> isr = List.of(new BrokerId(0));
        MetadataRecord still = MetadataRecord.PartitionRecord.unpinned(
                PARTITION, replicas, isr, List.of(), List.of(), 0, 1, 2, -1, Optional.empty());
        MetadataRecord moving = MetadataRecord.PartitionRecord.unpinned(
                PARTITION, replicas, isr, List.of(), List.of(), 0, 1, 2, -1, Optional.of(change));
        String plain = HexFormat.of()
                .formatHex(MetadataRecordCodec.toProto(still).getPartition().toByteArray());
        String longer = HexFormat.of()
                .formatHex(MetadataRecordCodec.toProto(moving).getPartition().toByteArray());
        assertThat(longer).isEqualTo(plain + "5a0a" + "0a020100" + "120101" + "18ac02");
        assertThat(MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(moving)))
                .isEqualTo(moving);
    }

    @Test
    void theTimeOfATopicsRestoreIsStored() {
        MetadataCommand command =
                new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(TOPIC, 1, "", 7_000, false));
        MetadataRecord record = new MetadataRecord.TopicRecord(
                TOPIC, "orders", 2, FlushMode.OS, new TreeMap<>(), false, TopicGrowth.NONE, 3, 7_000);

        assertThat(MetadataCommandCodec.fromBytes(MetadataCommandCodec.toBytes(command)))
                .isEqualTo(command);
        assertThat(MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(record)))
                .isEqualTo(record);
    }

    @Test
    void equalSettingsHaveEqualBytesInWhateverOrderTheyCame() {
        Map<String, String> backwards = new LinkedHashMap<>();
        backwards.put("segment.bytes", "1048576");
        backwards.put("retention.ms", "1000");
        MetadataRecord.TopicRecord record = MetadataRecord.TopicRecord.neverRestored(
                TOPIC, "orders", 2, FlushMode.OS, new TreeMap<>(backwards), true);
        assertThat(MetadataRecordCodec.toBytes(record))
                .isEqualTo(MetadataRecordCodec.toBytes(records().get(3)));
    }

    @Test
    void anUnknownFieldIsRefusedWithItsNumber() {
        byte[] newCommand = StoredCommand.newBuilder()
                .setUnknownFields(unknownField(99))
                .build()
                .toByteArray();
        assertThatThrownBy(() -> MetadataCommandCodec.fromBytes(newCommand))
                .isInstanceOf(UnknownMetadataFormatException.class)
                .hasMessageContaining("99");
        StoredCommand.Builder newField = MetadataCommandCodec.toProto(new MetadataCommand.NoOp()).toBuilder();
        newField.setNoOp(StoredCommand.NoOp.newBuilder().setUnknownFields(unknownField(7)));
        assertThatThrownBy(() -> MetadataCommandCodec.fromProto(newField.build()))
                .isInstanceOf(UnknownMetadataFormatException.class)
                .hasMessageContaining("NO_OP")
                .hasMessageContaining("7");
        byte[] newRecord = StoredRecord.newBuilder()
                .setUnknownFields(unknownField(99))
                .build()
                .toByteArray();
        assertThatThrownBy(() -> MetadataRecordCodec.fromBytes(newRecord))
                .isInstanceOf(UnknownMetadataFormatException.class)
                .hasMessageContaining("99");
    }

    @Test
    void malformedBytesAndImpossibleValuesAreRefused() {
        assertThatThrownBy(() -> MetadataCommandCodec.fromBytes(new byte[] {1, 2, 3}))
                .isInstanceOf(UnknownMetadataFormatException.class);
        assertThatThrownBy(() -> MetadataCommandCodec.fromBytes(new byte[0]))
                .isInstanceOf(UnknownMetadataFormatException.class);
        StoredRecord.Builder shortId = MetadataRecordCodec.toProto(records().get(3)).toBuilder();
        shortId.getTopicBuilder().setTopicId(ByteString.copyFromUtf8("short"));
        assertThatThrownBy(() -> MetadataRecordCodec.fromProto(shortId.build()))
                .isInstanceOf(UnknownMetadataFormatException.class)
                .hasMessageContaining("TOPIC")
                .hasMessageContaining("16 bytes");
        StoredRecord.Builder noMode = MetadataRecordCodec.toProto(records().get(3)).toBuilder();
        noMode.getTopicBuilder().clearFlushMode();
        assertThatThrownBy(() -> MetadataRecordCodec.fromProto(noMode.build()))
                .isInstanceOf(UnknownMetadataFormatException.class)
                .hasMessageContaining("flush mode");
    }

    private static Map<String, byte[]> encoded() {
        Map<String, byte[]> bytes = new LinkedHashMap<>();
        commands().forEach(command -> bytes.put(name("command", command), MetadataCommandCodec.toBytes(command)));
        records().forEach(record -> bytes.put(name("record", record), MetadataRecordCodec.toBytes(record)));
        replies().forEach(reply -> bytes.put(name("reply", reply.result()), MetadataReplyCodec.toBytes(reply)));
        return bytes;
    }

    private static String name(String kind, Object value) {
        if (value instanceof MetadataCommand.AlterMirror(MirrorChange.ProgressChange step)) {
            return name(kind + ".AlterMirror", step);
        }
        return kind + "." + value.getClass().getSimpleName();
    }

    private static Set<Class<?>> kinds(List<?> values) {
        return values.stream().map(Object::getClass).collect(Collectors.toSet());
    }

    private static UnknownFieldSet unknownField(int number) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        number, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
    }

    private static List<MetadataCommand> commands() {
        TreeMap<String, String> configs = new TreeMap<>(Map.of("retention.ms", "1000"));
        return List.of(
                new MetadataCommand.NoOp(),
                new MetadataCommand.FormCluster("cluster", 1),
                MetadataCommandFixture.registerBroker(
                        new BrokerId(1), INCARNATION, "cluster", ADDRESS, List.of(DIRECTORY), true),
                new MetadataCommand.UnfenceBroker(
                        REF,
                        List.of(LostReplica.withoutMissingLog(PARTITION, LostReplica.Cause.UNFLUSHED_TAIL, -1, 1000))),
                new MetadataCommand.FenceBrokers(List.of(REF, new BrokerRef(new BrokerId(0), 7))),
                MetadataCommand.DrainBroker.forShutdown(REF),
                new MetadataCommand.CreateTopic(
                        TOPIC, "orders", 6, 3, configs, TopicDefaults.STANDARD, -5, true, true, false),
                new MetadataCommand.DeleteTopic("orders", Optional.of(TOPIC)),
                new MetadataCommand.AlterIsr(List.of(IsrProposalFixture.proposal(
                        PARTITION, REF, 4, 5, List.of(REF, new BrokerRef(new BrokerId(2), 301))))),
                new MetadataCommand.ReportLogs(
                        REF, List.of(LostReplica.withoutMissingLog(PARTITION, LostReplica.Cause.RESTART, 2, 70))),
                new MetadataCommand.NameStoreMarker(
                        new MetadataRecord.StoreMarkerRecord("cluster/marker/a", "s3://bucket", new BrokerId(2))),
                new MetadataCommand.AllocateProducerIds(REF, 1000),
                new MetadataCommand.ElectPreferredLeaders(10),
                new MetadataCommand.HandOverLeadership(List.of(new HandOverRequest(PARTITION, REF, 4))),
                new MetadataCommand.ElectLeaders(List.of(PARTITION), PartitionElectionKind.UNCLEAN),
                new MetadataCommand.ReassignPartitions(
                        List.of(new PartitionTarget(PARTITION, List.of(new BrokerId(0), new BrokerId(4)))),
                        5_000,
                        true),
                new MetadataCommand.AddPartitions("orders", 12, -6, 0),
                new MetadataCommand.AlterTopic("orders", configs, new TreeSet<>(List.of("segment.ms")), true),
                new MetadataCommand.ReportDirectories(REF, List.of(DIRECTORY), List.of(DIRECTORY)),
                new MetadataCommand.AssignDirectories(REF, List.of(new DirectoryAssignment(PARTITION, DIRECTORY))),
                new MetadataCommand.RaiseMetadataVersion(2, false),
                new MetadataCommand.AddMissingReplicas(),
                new MetadataCommand.SetStandIn(REF.id(), Optional.of(new BrokerId(0))),
                new MetadataCommand.MoveReplicas(List.of(new PlannedMove(
                        PARTITION, 9, List.of(new ReplicaAssignment(REF.id(), DIRECTORY)), MoveReason.RACKS, 300))),
                new MetadataCommand.ObserveBroker(REF.id(), 1_000, true, "no room"),
                new MetadataCommand.SetMaintenance(REF.id(), 2_000),
                new MetadataCommand.RetireBroker(
                        REF.id(), Optional.of(new Retirement(Optional.of(new BrokerId(0)), true, 300))),
                new MetadataCommand.ChangeTopics(List.of(
                        new MetadataCommand.AddPartitions("orders", 12, -6, 0),
                        new MetadataCommand.AddPartitions("billing", 2, 3, 0))),
                new MetadataCommand.JudgeBroker(
                        REF,
                        List.of(new HealthVerdict(
                                DIRECTORY,
                                HealthVerdict.Kind.HUNG_DISK,
                                "it hangs",
                                HealthVerdict.Stage.EXCLUDED,
                                7_000,
                                15_000))),
                new MetadataCommand.ForgetBroker(REF),
                new MetadataCommand.UndrainBroker(REF),
                new MetadataCommand.ReportMissingRecords(PARTITION, REF, 7, 900),
                new MetadataCommand.AnnounceKafkaAddresses(REF, List.of(ADDRESS)),
                new MetadataCommand.PlaceTopic(
                        new MetadataCommand.CreateTopic(
                                TOPIC, "orders", 0, 0, configs, TopicDefaults.STANDARD, -5, false, false, false),
                        List.of(List.of(new BrokerId(2), new BrokerId(0)))),
                new MetadataCommand.PlacePartitions(
                        new MetadataCommand.AddPartitions("orders", 2, 0, 0),
                        List.of(List.of(new BrokerId(0), new BrokerId(2)))),
                new MetadataCommand.CommitRemoteLog(REF, 4, REMOTE_LOG),
                new MetadataCommand.ConfirmTail(REF, 4, REMOTE_LOG.id()),
                new MetadataCommand.AdvanceDeletedTopic(TOPIC, MetadataCommand.AdvanceDeletedTopic.Step.DATED, 1_000),
                new MetadataCommand.RestoreFromStorage(new RestoreStep.Adopt(List.of(REMOTE_LOG), List.of())),
                new MetadataCommand.AlterAccess(
                        List.of(
                                AccessRule.allow("alice", Operation.READ, "orders-*")
                                        .from("10.0.0.1")
                                        .denying(),
                                new RoleMember("viewer", "alice"),
                                new StoredPassword("alice", Scram.SHA_512, 8_192, "AQ==", "Ag==", "Aw=="),
                                new Quota(
                                        new Quota.Owner("alice", Quota.Owner.EACH),
                                        Quota.Kind.REQUEST_PERCENTAGE,
                                        12.5)),
                        List.of(new BlockedUser("bob"))),
                new MetadataCommand.AlterSettings(
                        SettingsOwner.ALL_BROKERS,
                        new TreeMap<>(Map.of("log.retention.ms", "5")),
                        new TreeSet<>(List.of("log.segment.bytes")),
                        true),
                new MetadataCommand.AlterMirror(new MirrorChange.Define(MIRROR)),
                new MetadataCommand.AlterMirror(
                        new MirrorChange.TakeStep("old", 6, PROGRESS.attempt().orElseThrow())),
                new MetadataCommand.AlterMirror(new MirrorChange.Complete(
                        "old",
                        7,
                        TopicLink.State.PROMOTED,
                        new TreeMap<>(Map.of(TOPIC, List.of(5L, 9L))),
                        true,
                        new TreeMap<>(),
                        0)),
                new MetadataCommand.AlterMirror(new MirrorChange.Undone("old", 7)),
                new MetadataCommand.AlterMirror(new MirrorChange.NameGroupsAtRisk("old", PROGRESS.groupsAtRisk())));
    }

    private static List<MetadataRecord> records() {
        TreeMap<String, String> configs = new TreeMap<>(Map.of("retention.ms", "1000", "segment.bytes", "1048576"));
        return List.of(
                new MetadataRecord.ClusterRecord("cluster", 1, false, false),
                new MetadataRecord.ProducerIdsRecord(1L << 40),
                broker(
                        new BrokerId(1),
                        300,
                        INCARNATION,
                        ADDRESS,
                        BrokerDirectories.of(List.of(DIRECTORY)),
                        true,
                        true,
                        -1),
                MetadataRecord.TopicRecord.neverRestored(TOPIC, "orders", 2, FlushMode.OS, configs, true),
                MetadataRecord.PartitionRecord.unpinned(
                        PARTITION,
                        List.of(
                                new ReplicaAssignment(new BrokerId(2), DIRECTORY),
                                new ReplicaAssignment(new BrokerId(0), DirectoryId.UNASSIGNED),
                                new ReplicaAssignment(new BrokerId(1), DIRECTORY)),
                        List.of(new BrokerId(0)),
                        List.of(new BrokerId(2)),
                        List.of(new ReplicaReport(new BrokerId(1), LostReplica.Cause.DISK, -1, 77, Optional.empty())),
                        -1,
                        4,
                        5,
                        3,
                        Optional.empty()),
                new MetadataRecord.RemoveTopicRecord(TOPIC, 6),
                new MetadataRecord.RemoveBrokerRecord(new BrokerId(1)),
                REMOTE_LOG,
                new MetadataRecord.DeletedTopicRecord(
                        MetadataRecord.TopicRecord.neverRestored(TOPIC, "orders", 2, FlushMode.OS, configs, false),
                        4,
                        3,
                        9,
                        true,
                        12,
                        BigInteger.ZERO,
                        false),
                new MetadataRecord.OriginRecord("old", true, List.of("old", "older"), 1_000),
                new MetadataRecord.CopyRestoreRecord(3, 42, 900, 2, 3, 1, 20_000),
                new MetadataRecord.StoreMarkerRecord("cluster/marker/a", "s3://bucket", new BrokerId(2)),
                new MetadataRecord.RemoveDeletedTopicRecord(TOPIC, 4),
                new MetadataRecord.AccessRecord(new RoleMember("viewer", "alice")),
                new MetadataRecord.RemoveAccessRecord(new BlockedUser("bob")),
                new MetadataRecord.SettingsRecord(SettingsOwner.group("billing"), configs),
                new MetadataRecord.RemoveSettingsRecord(SettingsOwner.broker(new BrokerId(1))),
                new MetadataRecord.MirrorRecord(MIRROR),
                new MetadataRecord.MirrorProgressRecord(PROGRESS),
                new MetadataRecord.RemoveMirrorRecord("old"),
                new MetadataRecord.LinkRecord(new TopicLink(
                        TOPIC,
                        "old",
                        new TopicLink.Origin(TOPIC, List.of("first", "second")),
                        TopicLink.State.FAILED_OVER,
                        List.of(5L, 1L << 40),
                        new TopicLink.Findings(
                                new TreeMap<>(Map.of(1, "lost")),
                                new TreeMap<>(Map.of(0, new TopicLink.Gap(2, 4))),
                                new TreeMap<>()),
                        new TreeMap<>())),
                new MetadataRecord.RemoveLinkRecord(TOPIC));
    }

    private static List<MetadataCommandReply> replies() {
        MetadataCommandReply refused = MetadataCommandReply.refused(ErrorCode.UNKNOWN_TOPIC, "no topic");
        return Arrays.asList(
                refused,
                MetadataCommandReply.ok(new MetadataCommandReply.Registered(300)),
                MetadataCommandReply.ok(new MetadataCommandReply.TopicOutcome(TOPIC, 6, 3)),
                MetadataCommandReply.ok(new MetadataCommandReply.ProducerIdBlock(5000, 1000)),
                MetadataCommandReply.ok(new MetadataCommandReply.PartitionsChanged(12)),
                MetadataCommandReply.ok(new MetadataCommandReply.Parts(List.of(MetadataCommandReply.OK, refused))));
    }

    /** Creates a registration without Kafka listeners or healing state. */
    private static MetadataRecord.BrokerRecord broker(
            BrokerId id,
            long epoch,
            UUID incarnation,
            BrokerAddress address,
            BrokerDirectories directories,
            boolean fenced,
            boolean draining,
            long lastUnfencedEpoch) {
        return new MetadataRecord.BrokerRecord(
                id,
                epoch,
                incarnation,
                address,
                directories,
                fenced,
                draining,
                lastUnfencedEpoch,
                List.of(),
                HealingState.NONE);
    }
}
