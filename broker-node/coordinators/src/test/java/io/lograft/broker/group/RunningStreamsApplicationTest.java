package io.lograft.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A restore of files brings back the members of a group, whose processes may still run. */
final class RunningStreamsApplicationTest implements GroupCoordinatorTopicView {
    private static final String GROUP = "count";
    private static final MemberRef MEMBER = new MemberRef("member", "", 1);
    private static final Topic INPUT = new Topic(new TopicId(1, 1), "words", 1, 0);

    private final GroupShard shard =
            new GroupShard(GroupCoordinatorSettings.DEFAULT, (id, _) -> new ClassicGroup(id), this, _ -> "member");
    private List<String> marked = List.of();
    private long nowMs;
    private long requestId;

    @Test
    void itsMembersAreToldToJoinAgain() {
        startWith("stream");
        marked = List.of("count-totals-changelog");

        assertThat(requestsOfTheMember().stream().map(this::answer)).containsOnly(ErrorCode.UNKNOWN_MEMBER);
    }

    @Test
    void itCanBeResetOnceItsSessionsHaveEnded() {
        startWith("stream");
        marked = List.of("count-totals-changelog");

        pass(6_000);
        requestsOfTheMember().forEach(this::answer);
        pass(6_000);

        assertThat(answer(commit(MemberRef.OUTSIDER))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void plainConsumersContinue() {
        startWith("range");
        marked = List.of("count-totals-changelog");

        assertThat(requestsOfTheMember().stream().map(this::answer)).containsOnly(ErrorCode.NONE);
    }

    private void startWith(String assignor) {
        shard.loaded(clocks(), new ArrayList<>());
        GroupRequest join = new GroupRequest.Join(
                GROUP,
                new GroupMemberIdentity("", "", "client", "host"),
                new GroupMemberTimeouts(10_000, 10_000),
                "consumer",
                List.of(new GroupRequest.Protocol(assignor, OpaqueBytes.EMPTY)),
                "");
        shard.handle(++requestId, join, clocks(), new ArrayList<>());
        pass(5_000);
        assertThat(requestsOfTheMember().stream().map(this::answer)).containsOnly(ErrorCode.NONE);
    }

    private static List<GroupRequest> requestsOfTheMember() {
        return List.of(
                new GroupRequest.Sync(GROUP, MEMBER, List.of()),
                new GroupRequest.Heartbeat(GROUP, MEMBER),
                commit(MEMBER),
                new GroupRequest.CommitInTransaction(commit(MEMBER), new OffsetCommitTransactionId(1, 0, 1)));
    }

    private static GroupRequest.CommitOffsets commit(MemberRef member) {
        return new GroupRequest.CommitOffsets(
                GROUP,
                member,
                List.of(new GroupRequest.OffsetCommit(new PartitionId(INPUT.id(), 0), 7, -1, "")),
                GroupRequest.CommitRules.NATIVE);
    }

    private ErrorCode answer(GroupRequest request) {
        List<GroupEffect> effects = new ArrayList<>();
        shard.handle(++requestId, request, clocks(), effects);
        return ((GroupEffect.Reply) effects.getLast()).reply() instanceof GroupReply.Refused refused
                ? refused.code()
                : ErrorCode.NONE;
    }

    private void pass(long ms) {
        nowMs += ms;
        shard.tick(clocks(), new ArrayList<>());
    }

    private GroupShard.Clocks clocks() {
        return new GroupShard.Clocks(nowMs, 1_800_000_000_000L + nowMs, true);
    }

    @Override
    public List<String> unconfirmedChangelogs(String application) {
        return marked;
    }

    @Override
    public List<String> names() {
        return List.of(INPUT.name());
    }

    @Override
    public Optional<Topic> find(String name) {
        return Optional.of(INPUT).filter(only -> only.name().equals(name));
    }

    @Override
    public boolean exists(TopicId id) {
        return id.equals(INPUT.id());
    }

    @Override
    public boolean exists(PartitionId partition) {
        return exists(partition.topic());
    }
}
