package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandFixture;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("slow")
final class MetadataQuorumTest {
    private static final QuorumTimings ONE = QuorumTimings.single();
    private static final QuorumTimings THREE = QuorumTimings.several();
    private static final QuorumConfig.Limits LIMITS = new QuorumConfig.Limits(20_000, 4 << 20, 256);

    @TempDir
    private Path dir;

    private static MetadataCommand.RegisterBroker register(int id) {
        return MetadataCommandFixture.registerBroker(
                new BrokerId(id), new UUID(7, id), "", new BrokerAddress("host" + id, 7400, ""), List.of(), false);
    }

    private static MetadataCommandReply submit(MetadataQuorum quorum, MetadataCommand command) throws Exception {
        return quorum.submit(command).get(60, TimeUnit.SECONDS);
    }

    private static long producerIds(MetadataQuorum quorum, BrokerRef broker) throws Exception {
        MetadataCommandReply reply = submit(quorum, new MetadataCommand.AllocateProducerIds(broker, 10));
        assertThat(reply.isOk()).as("%s", reply).isTrue();
        return ((MetadataCommandReply.ProducerIdBlock) reply.result()).first();
    }

    private static BrokerRef registered(MetadataQuorum quorum, int id) throws Exception {
        MetadataCommandReply reply = submit(quorum, register(id));
        assertThat(reply.isOk()).as("%s", reply).isTrue();
        return new BrokerRef(new BrokerId(id), ((MetadataCommandReply.Registered) reply.result()).brokerEpoch());
    }

    @Test
    void quorumOfOneFormsAndKeepsItsStateOverARestart() throws Exception {
        ClusterImage before;
        String clusterId;
        try (TestVoters voters = new TestVoters(dir, 1, ONE, LIMITS)) {
            voters.startAll();
            MetadataQuorum quorum = voters.controller();
            clusterId = quorum.clusterId();
            assertThat(quorum.image().clusterId()).isEqualTo(clusterId).hasSize(22);
            BrokerRef broker = registered(quorum, 1);
            assertThat(producerIds(quorum, broker)).isEqualTo(0);
            assertThat(producerIds(quorum, broker)).isEqualTo(10);
            before = quorum.image();
            voters.stop(1);
            MetadataQuorum again = voters.start(1);
            assertThat(again.image()).isEqualTo(before);
            voters.awaitController();
            assertThat(again.image()).isEqualTo(before);
            assertThat(producerIds(again, broker)).isEqualTo(20);
            assertThat(voters.recorders.get(1).outOfOrder).isEmpty();
            assertThat(voters.recorders.get(1).fatal).isEmpty();
        }
    }

    /** The first version had both in one directory where it was told so, and the log directory's file took the place of ours. */
    @Test
    void metadataMovedOutOfALogDirectoryContinuesAsTheSameQuorum() throws Exception {
        BrokerId one = new BrokerId(1);
        try (TestVoters voters = new TestVoters(dir, 1, ONE, LIMITS)) {
            voters.startAll();
            BrokerRef broker = registered(voters.controller(), 1);
            String clusterId = voters.controller().clusterId();
            voters.stop(1);
            Path shared = Files.move(voters.dir(1), dir.resolve("shared"));
            String logs = "version=2\ncluster.id=" + clusterId + "\ndirectory.id=x\nbroker.id=1\nbroker.epoch=2\n";
            Files.writeString(shared.resolve("meta.properties"), logs);
            Files.delete(shared.resolve(VoterIdentityFile.COPY));
            Files.createDirectory(shared.resolve("orders-0"));

            QuorumDirectory.moveOut(shared, voters.dir(1), one);
            QuorumDirectory.moveOut(shared, voters.dir(1), one);
            assertThat(shared.resolve("meta.properties")).hasContent(logs);
            assertThat(shared).isDirectoryNotContaining("glob:**{raft,store}");
            assertThat(shared.resolve("orders-0")).isDirectory();
            for (int starts = 0; starts < 2; starts++) {
                voters.start(1);
                MetadataQuorum quorum = voters.controller();
                assertThat(quorum.clusterId()).isEqualTo(clusterId);
                assertThat(quorum.image().clusterId()).isEqualTo(clusterId);
                assertThat(producerIds(quorum, broker)).isEqualTo(10L * starts);
                voters.stop(1);
            }
        }
    }

    @Test
    void aProcessThatEndedBeforeItHadLogsLeavesOurFile() throws Exception {
        BrokerId one = new BrokerId(1);
        Path shared = dir.resolve("shared");
        String id = QuorumDirectory.open(shared, one).directoryId();
        QuorumDirectory.moveOut(shared, dir.resolve("own"), one);
        assertThat(shared).isEmptyDirectory();
        assertThat(QuorumDirectory.open(dir.resolve("own"), one).directoryId()).isEqualTo(id);
    }

    @Test
    void refusedCommandLeavesNoChange() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 1, ONE, LIMITS)) {
            voters.startAll();
            MetadataQuorum quorum = voters.controller();
            ClusterImage before = quorum.image();
            MetadataCommandReply reply = submit(quorum, new MetadataCommand.FormCluster("another", 1));
            assertThat(reply.error()).isEqualTo(ErrorCode.CLUSTER_ID_MISMATCH);
            MetadataCommandReply unknown =
                    submit(quorum, new MetadataCommand.AllocateProducerIds(new BrokerRef(new BrokerId(9), 1), 10));
            assertThat(unknown.error()).isEqualTo(ErrorCode.UNKNOWN_BROKER);
            assertThat(quorum.image()).isEqualTo(before);
            assertThat(quorum.barrier().get(60, TimeUnit.SECONDS)).isEqualTo(before.index());
        }
    }

    @Test
    void threeVotersAgreeAndANewLeaderTakesOverAfterTheOldOneIsGone() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 3, THREE, LIMITS)) {
            voters.startAll();
            int first = voters.awaitController();
            BrokerRef broker = registered(voters.voter(first), 1);
            assertThat(producerIds(voters.voter(first), broker)).isEqualTo(0);
            voters.awaitAgreement(voters.voter(first).image().index());
            int other = first == 1 ? 2 : 1;
            assertThat(submit(voters.voter(other), register(2)).error()).isEqualTo(ErrorCode.NOT_CONTROLLER);
            assertThat(voters.voter(other).barrier()).isCompletedExceptionally();
            assertThat(voters.voter(first).barrier().get(60, TimeUnit.SECONDS))
                    .isEqualTo(voters.voter(first).image().index());

            voters.stop(first);
            assertThat(voters.recorders.get(first).leadership).containsExactly("became", "lost");
            MetadataQuorum second = voters.controller();
            assertThat(producerIds(second, broker)).isEqualTo(10);

            voters.start(first);
            voters.awaitAgreement(second.image().index());
            QuorumStatus status = second.status();
            assertThat(status.voters()).hasSize(3);
            assertThat(status.leader()).contains(new BrokerId(voters.awaitController()));
            assertThat(status.commitIndex())
                    .isGreaterThanOrEqualTo(second.image().index());
            TestVoters.await(
                    "all matches",
                    () -> second.status().voters().stream()
                            .allMatch(voter -> voter.matchIndex() >= status.commitIndex()));
        }
    }

    @Test
    void leadershipCanBeHandedOver() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 3, THREE, LIMITS)) {
            voters.startAll();
            int first = voters.awaitController();
            BrokerRef broker = registered(voters.voter(first), 1);
            assertThat(voters.voter(first).transferLeadership(30_000).get(60, TimeUnit.SECONDS))
                    .isTrue();
            TestVoters.await(
                    "the old leader's notice", () -> !voters.voter(first).isController());
            int second = voters.awaitController();
            assertThat(second).isNotEqualTo(first);
            assertThat(producerIds(voters.voter(second), broker)).isEqualTo(0);
        }
    }

    @Test
    void voterThatWasAwayForLongGetsACheckpoint() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 3, THREE, new QuorumConfig.Limits(50, 8 << 10, 256))) {
            voters.startAll();
            int leader = voters.awaitController();
            BrokerRef broker = registered(voters.voter(leader), 1);
            int away = leader == 3 ? 2 : 3;
            voters.awaitAgreement(voters.voter(leader).image().index());
            voters.stop(away);
            MetadataQuorum quorum = voters.controller();
            allocateMany(quorum, broker, 600);
            TestVoters.await("a checkpoint", () -> quorum.status().snapshotIndex() > 500);
            TestVoters.await("a purge of the log", () -> oldestLogIndex(leader) > 100);
            MetadataQuorum back = voters.start(away);
            voters.awaitAgreement(quorum.image().index());
            assertThat(back.image()).isEqualTo(quorum.image());
            assertThat(voters.recorders.get(away).imagesReplaced).hasValue(2);
            assertThat(voters.recorders.get(away).fatal).isEmpty();

            // What was installed is also what is on its disk.
            voters.stop(away);
            assertThat(voters.start(away).image()).isEqualTo(quorum.image());
            allocateMany(voters.controller(), broker, 100);
            voters.awaitAgreement(voters.controller().image().index());
        }
    }

    @Test
    void theLogAndTheCheckpointsOfTenTimesTheCommandsTakeNoMoreRoom() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 1, ONE, new QuorumConfig.Limits(50, 4 << 10, 256))) {
            voters.startAll();
            MetadataQuorum quorum = voters.controller();
            BrokerRef broker = registered(quorum, 1);

            // The purge runs in the background, and takes whole segments. So both histories get the same bounds.
            for (int count : List.of(400, 3_600)) {
                allocateMany(quorum, broker, count);
                TestVoters.await(
                        "a log of at most 300 entries", () -> quorum.image().index() - oldestLogIndex(1) <= 300);
                TestVoters.await("at most 40 files of Raft", () -> raftFileCount(1) <= 40);
            }
        }
    }

    /** Counts the segments of the log, and the files of the checkpoints. */
    private long raftFileCount(int id) {
        try (Stream<Path> files = Files.walk(dir.resolve("voter-" + id).resolve("raft"))) {
            return files.filter(Files::isRegularFile).count();
        } catch (IOException | UncheckedIOException e) {
            return Long.MAX_VALUE; // A file went away while we looked.
        }
    }

    private static void allocateMany(MetadataQuorum quorum, BrokerRef broker, int count) throws Exception {
        List<CompletableFuture<MetadataCommandReply>> replies = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            replies.add(quorum.submit(new MetadataCommand.AllocateProducerIds(broker, 1)));
            if (replies.size() == 100) {
                for (CompletableFuture<MetadataCommandReply> reply : replies) {
                    assertThat(reply.get(60, TimeUnit.SECONDS).error()).isEqualTo(ErrorCode.NONE);
                }
                replies.clear();
            }
        }
    }

    /** First index of the oldest file of the Raft log. */
    private long oldestLogIndex(int id) {
        try (Stream<Path> files = Files.walk(dir.resolve("voter-" + id).resolve("raft"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("log_\\d+-\\d+|log_inprogress_\\d+"))
                    .mapToLong(name -> Long.parseLong(name.replaceAll("log_inprogress_|log_|-\\d+$", "")))
                    .min()
                    .orElseThrow();
        } catch (IOException | UncheckedIOException e) {
            return -1; // A file went away while we looked.
        }
    }

    @Test
    void tooManyCommandsInFlightAreRefused() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 1, ONE, LIMITS)) {
            voters.startAll();
            MetadataQuorum quorum = voters.controller();
            List<CompletableFuture<MetadataCommandReply>> replies = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                replies.add(quorum.submit(new MetadataCommand.NoOp()));
            }
            List<ErrorCode> errors = new ArrayList<>();
            for (CompletableFuture<MetadataCommandReply> reply : replies) {
                errors.add(reply.get(60, TimeUnit.SECONDS).error());
            }
            assertThat(errors).contains(ErrorCode.BUSY, ErrorCode.NONE);
            assertThat(errors).containsOnly(ErrorCode.BUSY, ErrorCode.NONE);
            assertThat(submit(quorum, new MetadataCommand.NoOp()).isOk()).isTrue();
        }
    }

    /** Ratis deposes the leader that hands it such an entry. */
    @Test
    void commandThatTheLogCannotTakeIsRefusedAndTheControllerStays() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 1, ONE, LIMITS)) {
            voters.startAll();
            MetadataQuorum quorum = voters.controller();
            long term = quorum.status().term();
            String tooLong = "x".repeat(MetadataQuorum.COMMAND_BYTES_MAX);
            MetadataCommandReply refused = submit(quorum, new MetadataCommand.FormCluster(tooLong, 1));
            assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_REQUEST);
            assertThat(refused.message())
                    .contains("may take " + MetadataQuorum.COMMAND_BYTES_MAX + " bytes", "FormCluster takes 52");

            String longest = "x".repeat(MetadataQuorum.COMMAND_BYTES_MAX - 100);
            assertThat(submit(quorum, new MetadataCommand.FormCluster(longest, 1))
                            .error())
                    .isEqualTo(ErrorCode.CLUSTER_ID_MISMATCH);
            assertThat(quorum.status().term()).isEqualTo(term);
            assertThat(voters.recorders.get(1).leadership).containsExactly("became");
        }
    }

    @Test
    void voterWithoutAMajorityGivesUpItsCommands() throws Exception {
        QuorumTimings timings = new QuorumTimings(400, 800, 100, 250, 1_000, 10_000, 600_000, 10_000);
        try (TestVoters voters = new TestVoters(dir, 3, timings, LIMITS)) {
            voters.startAll();
            int leader = voters.awaitController();
            for (int id = 1; id <= 3; id++) {
                if (id != leader) {
                    voters.stop(id);
                }
            }
            assertThat(submit(voters.voter(leader), register(1)).error())
                    .isIn(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.NOT_CONTROLLER);
            TestVoters.await("loss of leadership", () -> !voters.voter(leader).isController());
            assertThatThrownBy(() -> voters.voter(leader).barrier().get(60, TimeUnit.SECONDS))
                    .isInstanceOf(Exception.class);
        }
    }

    @Test
    void everyBarrierNeedsAMajorityAndWritesNothing() throws Exception {
        // The leader keeps its role for seconds without its followers, and writes no periodic no-op.
        QuorumTimings timings = new QuorumTimings(2_000, 4_000, 100, 1_000, 10_000, 600_000, 600_000, 10_000);
        try (TestVoters voters = new TestVoters(dir, 3, timings, LIMITS)) {
            voters.startAll();
            int leader = voters.awaitController();
            MetadataQuorum quorum = voters.voter(leader);
            registered(quorum, 1);
            long index = quorum.image().index();
            voters.awaitAgreement(index);
            long lastEntry = quorum.raft().lastEntry().getIndex();
            assertThat(quorum.barrier().get(60, TimeUnit.SECONDS)).isEqualTo(index);

            voters.stop(leader % 3 + 1);
            for (CompletableFuture<Long> barrier :
                    Stream.generate(quorum::barrier).limit(200).toList()) {
                assertThat(barrier.get(60, TimeUnit.SECONDS)).isEqualTo(index);
            }
            assertThat(quorum.raft().lastEntry().getIndex()).isEqualTo(lastEntry);

            voters.stop((leader + 1) % 3 + 1);
            assertThatThrownBy(() -> quorum.barrier().get(60, TimeUnit.SECONDS))
                    .hasMessageContaining("is not the controller");
        }
    }

    @Test
    void barriersPassWhileVotersAreAddedAndRemoved() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 1, 2, THREE, LIMITS)) {
            voters.startAll();
            MetadataQuorum quorum = voters.controller();
            Voter joiner = voters.start(2).self();
            for (List<Voter> wanted : List.of(List.of(quorum.self(), joiner), List.of(quorum.self()))) {
                CompletableFuture<MetadataCommandReply> change = quorum.setVoters(quorum.voters(), wanted, 60_000);
                List<CompletableFuture<Long>> barriers = new ArrayList<>();
                do {
                    barriers.add(quorum.barrier());
                    Thread.sleep(1);
                } while (!change.isDone());
                for (CompletableFuture<Long> barrier : barriers) {
                    assertThat(barrier.get(60, TimeUnit.SECONDS)).isPositive();
                }
                assertThat(change.get().isOk()).as("%s", change.get()).isTrue();
                assertThat(quorum.barrier().get(60, TimeUnit.SECONDS)).isPositive();
            }
        }
    }

    @Test
    void theOnlyVoterContinuesFromItsStoreButNeverStartsOver() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 1, ONE, LIMITS)) {
            voters.startAll();
            BrokerRef broker = registered(voters.controller(), 1);
            voters.stop(1);
            VoterFiles.deleteTree(voters.dir(1).resolve("raft"));
            voters.start(1);
            assertThat(producerIds(voters.controller(), broker)).isZero();
            voters.stop(1);

            VoterFiles.deleteTree(voters.dir(1).resolve("raft"));
            VoterFiles.deleteTree(voters.dir(1).resolve("store"));
            assertThatThrownBy(() -> voters.start(1)).hasMessageContainingAll("are lost", "lograft metadata recover");
        }
    }
}
