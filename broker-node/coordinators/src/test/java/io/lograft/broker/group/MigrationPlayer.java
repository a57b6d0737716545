package io.lograft.broker.group;

import io.lograft.broker.group.GroupRecord.HeldPartition;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat;
import io.lograft.broker.group.GroupRequest.Heartbeat;
import io.lograft.broker.group.GroupRequest.Join;
import io.lograft.broker.group.GroupRequest.Leave;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.GroupRequest.Protocol;
import io.lograft.broker.group.GroupRequest.Sync;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.broker.group.consumer.ConsumerGroup;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;

/**
 * Carries out the lines of a script that begin with {@code >}, and prints the answers below them. The group reads one
 * topic of four partitions. Kafka's own classes write and read the bytes of classic members.
 *
 * <pre>
 * NAME join [owned=0,1] [instance=I] [type=T] [protocol=P]     the classic protocol
 * NAME sync [NAME=0,1]… [data=yes]
 * NAME heartbeat | leave
 * NAME beat [epoch=E] [owned=0,1] [instance=I] [assignor=A]    the consumer protocol
 * NAME commit partition=P [epoch=E]
 * wait MS | describe
 * topic ID INCARNATION [unseen=yes]                            the name passes to this topic; id 0 deletes it
 * failover [policy=P]                                          the next coordinator reads a compacted log
 * </pre>
 */
final class MigrationPlayer implements GoldenScripts.Player {
    private static final String GROUP = "g";
    private static final String TOPIC = "orders";
    private static final GroupMemberTimeouts TIMEOUTS = new GroupMemberTimeouts(10_000, 15_000);

    /** What a client remembers. */
    private static final class Remembered {
        private String memberId = "";
        private String instanceId = "";
        private int epoch;
    }

    private record Asked(String name, String verb) {}

    private record OneTopic(Topic topic) implements GroupCoordinatorTopicView {

        @Override
        public List<String> names() {
            return find(TOPIC).map(Topic::name).stream().toList();
        }

        @Override
        public Optional<Topic> find(String name) {
            return Optional.of(topic)
                    .filter(one -> one.name().equals(name) && one.id().low() != 0);
        }

        @Override
        public boolean exists(TopicId id) {
            return find(TOPIC).isPresent() && id.equals(topic.id());
        }

        @Override
        public boolean exists(PartitionId partition) {
            return exists(partition.topic());
        }
    }

    private final Map<String, Remembered> clients = new HashMap<>();
    private final List<Asked> requests = new ArrayList<>();
    private final LinkedHashMap<String, GroupRecord> compactedLog = new LinkedHashMap<>();
    private final List<GroupEffect> effects = new ArrayList<>();
    private final Consumer<String> printout;
    private GroupCoordinatorTopicView.Topic topic = new GroupCoordinatorTopicView.Topic(new TopicId(1, 1), TOPIC, 4, 0);
    private GroupShard shard;
    private long nowMs;

    MigrationPlayer(Consumer<String> printout) {
        this.printout = printout;
        failOver(Map.of());
    }

    @Override
    public void play(String[] words) {
        carryOut(words);
        effects.forEach(this::take);
        effects.clear();
    }

    private void carryOut(String[] words) {
        Map<String, String> options = new TreeMap<>();
        Arrays.stream(words)
                .map(word -> word.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> options.put(pair[0], pair[1]));
        switch (words[0]) {
            case "wait" -> pass(Long.parseLong(words[1]));
            case "failover" -> failOver(options);
            case "topic" -> {
                topic = new GroupCoordinatorTopicView.Topic(
                        new TopicId(1, Long.parseLong(words[1])), TOPIC, 4, Integer.parseInt(words[2]));
                if (!options.containsKey("unseen")) {
                    shard.topicsChanged(new OneTopic(topic), clocks(), effects);
                }
            }
            case "describe" -> shard.list().forEach(this::describe);
            default -> {
                requests.add(new Asked(words[0], words[1]));
                shard.handle(requests.size() - 1L, request(requests.getLast(), options), clocks(), effects);
            }
        }
    }

    private GroupShard.Clocks clocks() {
        return new GroupShard.Clocks(nowMs, nowMs, true);
    }

    private void pass(long ms) {
        long endMs = nowMs + ms;
        while (shard.nextDeadlineMs() <= endMs) {
            nowMs = shard.nextDeadlineMs();
            shard.tick(clocks(), effects);
        }
        nowMs = endMs;
    }

    private void failOver(Map<String, String> options) {
        GroupMigrationPolicy policy = GroupMigrationPolicy.valueOf(
                options.getOrDefault("policy", "bidirectional").toUpperCase(Locale.ROOT));
        shard = new GroupShard(
                new GroupCoordinatorSettings(
                        1_000, 60_000, 10_000, 30_000, 50, 3, 100, 3_600_000, 0, 45_000, 3_000, policy),
                (id, kind) -> kind == GroupKind.CLASSIC ? new ClassicGroup(id) : new ConsumerGroup(id),
                new OneTopic(topic),
                name -> name);
        compactedLog.values().forEach(shard::replay);
        shard.loaded(clocks(), effects);
    }

    private GroupRequest request(Asked asked, Map<String, String> options) {
        Remembered client = clients.computeIfAbsent(asked.name(), name -> new Remembered());
        client.instanceId = options.getOrDefault("instance", client.instanceId);
        if (asked.verb().equals("beat")) {
            client.memberId = asked.name();
        }
        int epoch = Integer.parseInt(options.getOrDefault("epoch", Integer.toString(client.epoch)));
        MemberRef ref = new MemberRef(client.memberId, client.instanceId, epoch);
        GroupMemberIdentity identity =
                new GroupMemberIdentity(client.memberId, client.instanceId, asked.name(), "10.0.0.1");
        List<TopicPartition> owned = partitions(options.getOrDefault("owned", ""));
        return switch (asked.verb()) {
            case "join" ->
                new Join(
                        GROUP,
                        identity,
                        TIMEOUTS,
                        options.getOrDefault("type", "consumer"),
                        List.of(new Protocol(
                                options.getOrDefault("protocol", "range"),
                                bytes(ConsumerProtocol.serializeSubscription(
                                        new ConsumerPartitionAssignor.Subscription(List.of(TOPIC), null, owned))))),
                        "");
            case "sync" -> new Sync(GROUP, ref, assignments(options));
            case "heartbeat" -> new Heartbeat(GROUP, ref);
            case "leave" -> new Leave(GROUP, ref);
            case "beat" ->
                new ConsumerHeartbeat(
                        GROUP,
                        identity,
                        epoch,
                        TIMEOUTS,
                        new GroupMemberSubscription(options.getOrDefault("assignor", ""), List.of(TOPIC), "", ""),
                        owned.stream()
                                .map(each -> new PartitionId(topic.id(), each.partition()))
                                .collect(Collectors.toSet()),
                        0,
                        Set.of());
            case "commit" ->
                new GroupRequest.CommitOffsets(
                        GROUP,
                        ref,
                        List.of(new GroupRequest.OffsetCommit(
                                new PartitionId(topic.id(), Integer.parseInt(options.get("partition"))), 1, -1, "")),
                        GroupRequest.CommitRules.ofKafka(-1));
            default -> throw new IllegalArgumentException(asked.verb());
        };
    }

    private static List<GroupRequest.Assignment> assignments(Map<String, String> options) {
        ByteBuffer userData = options.remove("data") == null ? null : ByteBuffer.allocate(1);
        return options.entrySet().stream()
                .map(share -> new GroupRequest.Assignment(
                        share.getKey(),
                        bytes(ConsumerProtocol.serializeAssignment(
                                new ConsumerPartitionAssignor.Assignment(partitions(share.getValue()), userData)))))
                .toList();
    }

    private static List<TopicPartition> partitions(String numbers) {
        return Arrays.stream(numbers.split(","))
                .filter(number -> !number.isEmpty())
                .map(number -> new TopicPartition(TOPIC, Integer.parseInt(number)))
                .toList();
    }

    private static OpaqueBytes bytes(ByteBuffer buffer) {
        byte[] content = new byte[buffer.remaining()];
        buffer.get(content);
        return OpaqueBytes.of(content);
    }

    private void take(GroupEffect effect) {
        switch (effect) {
            case GroupEffect.Append append ->
                append.records().forEach(record -> compactedLog.putLast(key(record), record));
            case GroupEffect.Resolve question -> throw new AssertionError("no transaction was begun: " + question);
            case GroupEffect.Reply reply -> {
                Asked asked = requests.get((int) reply.requestId());
                printout.accept("    " + asked.name() + " " + asked.verb() + " <- "
                        + take(clients.get(asked.name()), reply.reply()));
            }
        }
    }

    private static String key(GroupRecord record) {
        return switch (record) {
            case GroupRecord.ClassicGroup group -> GroupKind.CLASSIC.name();
            case GroupRecord.ConsumerGroup group -> GroupKind.CONSUMER.name();
            case GroupRecord.GroupRemoved removed -> removed.kind().name();
            case GroupRecord.ConsumerMember member -> "member " + member.memberId();
            case GroupRecord.OfShareGroup other -> throw new AssertionError("no share group was used: " + other);
            case GroupRecord.PendingOffset offset -> "pending " + offset.producerId() + " " + offset.partition();
            case GroupRecord.Outputs outputs -> "outputs " + outputs.topics();
            case GroupRecord.TransactionEnded ended -> "ended " + ended.producerId();
            case GroupRecord.Offset offset -> "offset " + offset.partition();
        };
    }

    private static String take(Remembered client, GroupReply reply) {
        return switch (reply) {
            case Refused refused -> refused.code() + ": " + refused.message();
            case GroupReply.Joined joined -> {
                client.memberId = joined.memberId();
                client.epoch = joined.generationId();
                yield "generation " + client.epoch
                        + (joined.leaderId().isEmpty() ? "" : ", leader " + joined.leaderId());
            }
            case GroupReply.Assigned assigned -> {
                client.epoch = assigned.memberEpoch();
                yield "epoch " + client.epoch + ", " + numbers(assigned.assignment().stream());
            }
            case GroupReply.Synced synced ->
                ConsumerProtocol.deserializeAssignment(
                                ByteBuffer.wrap(synced.assignment().toArray()))
                        .partitions()
                        .stream()
                        .map(TopicPartition::partition)
                        .toList()
                        .toString();
            case GroupReply.Committed committed ->
                committed.results().getFirst().code() == ErrorCode.NONE
                        ? "committed"
                        : committed.results().getFirst().message();
            default -> "done";
        };
    }

    private static List<Integer> numbers(Stream<PartitionId> partitions) {
        return partitions.map(PartitionId::partition).sorted().toList();
    }

    private void describe(GroupOverview group) {
        printout.accept("    " + group.kind() + ", " + group.state()
                + group.members().stream()
                        .map(member -> ", " + member.identity().memberId()
                                + (group.kind() == GroupKind.CONSUMER
                                        ? " holds "
                                                + numbers(
                                                        member.owned().stream().map(HeldPartition::partition))
                                        : ""))
                        .collect(Collectors.joining()));
    }
}
