package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A voter hears from leaders, played here, that do not name the entry before what they send. */
@Timeout(120)
@Tag("slow")
final class AppendedWithoutPreviousTest {
    private static final QuorumConfig.Limits LIMITS = new QuorumConfig.Limits(20_000, 4 << 20, 256);

    @TempDir
    private Path dir;

    private TestVoters voter3() throws Exception {
        TestVoters voters = new TestVoters(dir, 3, QuorumTimings.several(), LIMITS);
        voters.start(3);
        return voters;
    }

    @Test
    void voterWithTheFirstEntryOfALeaderThatFailedTakesThatOfTheNextOne() throws Exception {
        try (TestVoters voters = voter3();
                ScriptedLeader leader = new ScriptedLeader(voters)) {
            assertThat(leader.send(2, 4, -1, leader.entry(4, 0)).getResult()).isEqualTo(AppendResult.SUCCESS);
            // A leader that has appends under way leaves the entry before out of its heartbeats.
            AppendEntriesReplyProto heartbeat = leader.send(1, 5, 1);
            assertThat(heartbeat.getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(heartbeat.getFollowerCommit()).isEqualTo(-1);

            AppendEntriesReplyProto reply = leader.send(1, 5, 1, leader.entry(3, 0), leader.entry(5, 1));
            assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(reply.getMatchIndex()).isEqualTo(1);
            assertThat(reply.getFollowerCommit()).isEqualTo(1);
        }
    }

    @Test
    void entryBehindThoseSentDoesNotCountAsCommitted() throws Exception {
        try (TestVoters voters = voter3();
                ScriptedLeader leader = new ScriptedLeader(voters)) {
            leader.send(2, 4, -1, leader.entry(4, 0), leader.entry(4, 1), leader.entry(4, 2));
            AppendEntriesReplyProto reply = leader.send(1, 5, 2, leader.entry(4, 0), leader.entry(4, 1));
            assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(reply.getFollowerCommit()).isEqualTo(1);
        }
    }

    /** Made by a voter that stood still as in the first test: a checkpoint of the entry that it held on to. */
    @Test
    void checkpointOfTheFirstEntryAloneIsPassedOver() throws Exception {
        try (TestVoters voters = voter3();
                ScriptedLeader leader = new ScriptedLeader(voters)) {
            leader.send(2, 4, -1, leader.entry(4, 0));
            voters.stop(3);
            Path stateMachineDir;
            try (Stream<Path> groups = Files.list(dir.resolve("voter-3/raft"))) {
                stateMachineDir = groups.filter(group -> Files.isDirectory(group.resolve("current")))
                        .findFirst()
                        .orElseThrow()
                        .resolve("sm");
            }
            try (MetadataStore store = MetadataStore.open(dir.resolve("voter-3/store"))) {
                store.write(new MetadataStore.Position(4, 0, 0), List.of());
                store.checkpoint(stateMachineDir.resolve("ckpt.4_0"));
            }
            MetadataQuorum restarted =
                    voters.start(3, voters.config(3).timings().withRestartWait(0));
            TestVoters.await("the end of the wait", restarted::hasConfirmedLog);
            try (ScriptedLeader next = new ScriptedLeader(voters)) {
                AppendEntriesReplyProto reply = next.send(1, 5, 1, next.entry(3, 0), next.entry(5, 1));
                assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
                assertThat(reply.getFollowerCommit()).isEqualTo(1);
            }
        }
    }
}
