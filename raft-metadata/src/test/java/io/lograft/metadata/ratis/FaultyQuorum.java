package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandFixture;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.VoterRestartGate.LastEntry;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Real voters, the steps that a test takes with them, and the promises that must hold afterwards. Each command registers
 * another broker, so its loss shows in the image. Snapshots and log files are small, so that there are many.
 */
final class FaultyQuorum implements AutoCloseable {
    /** Longer than any test, so that no voter is ever believed on its own word. */
    static final long ENDLESS_WAIT_MS = 3_600_000;

    private static final QuorumConfig.Limits LIMITS = new QuorumConfig.Limits(40, 2 << 10, 256);
    private static final long WRITE_MS = 1_500;

    final TestVoters voters;
    final CutLinks links = new CutLinks();
    private final Path root;
    private final NavigableSet<Integer> members = new TreeSet<>();
    private final Set<BrokerId> acknowledged = new TreeSet<>();
    private final List<String> history = new ArrayList<>();
    private int lastCommand = 100;

    /** Starts the founders. There is one more broker, which can be added. */
    FaultyQuorum(Path root, int founders, long restartWaitMs) throws IOException {
        this.root = root;
        QuorumTimings timings = new QuorumTimings(300, 600, 100, 600, 5_000, 500, 600_000, restartWaitMs);
        voters = new TestVoters(root, founders, founders + 1, timings, LIMITS);
        IntStream.rangeClosed(1, founders).forEach(members::add);
        voters.startAll();
        voters.awaitController();
    }

    List<Integer> members() {
        return List.copyOf(members);
    }

    /** Submits commands, and returns how many were acknowledged. There need not be a controller. */
    int write(int count) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WRITE_MS);
        TestVoters.await("the end of a short wait", () -> {
            voters.restartDamaged();
            return voters.currentController().isPresent() || System.nanoTime() > deadlineNs;
        });
        int before = acknowledged.size();
        voters.currentController().ifPresent(controller -> submit(controller, count));
        history.add("write " + (acknowledged.size() - before) + " of " + count);
        return acknowledged.size() - before;
    }

    private void submit(MetadataQuorum controller, int count) {
        Map<BrokerId, CompletableFuture<Boolean>> outcomes = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            MetadataCommand command = nextCommand();
            outcomes.put(
                    new BrokerId(lastCommand),
                    controller
                            .submit(command)
                            .thenApply(MetadataCommandReply::isOk)
                            .completeOnTimeout(false, WRITE_MS, TimeUnit.MILLISECONDS));
        }
        outcomes.forEach((broker, isOk) -> {
            if (isOk.join()) {
                acknowledged.add(broker);
            }
        });
    }

    private MetadataCommand nextCommand() {
        BrokerId broker = new BrokerId(++lastCommand);
        return MetadataCommandFixture.registerBroker(
                broker, new UUID(7, lastCommand), "", new BrokerAddress("host" + broker, 7400, ""), List.of(), false);
    }

    /** Writes until so many commands are acknowledged. */
    void mustWrite(int count) {
        int wanted = acknowledged.size() + count;
        TestVoters.await(
                "a working quorum", () -> write(wanted - acknowledged.size()) >= 0 && acknowledged.size() >= wanted);
    }

    /** Stops voters at the same instant for the others, so that none of them hands anything over. */
    void crash(List<Integer> ids) {
        history.add("crash " + ids);
        ids.parallelStream().filter(id -> voters.voter(id) != null).forEach(id -> {
            try {
                voters.stop(id);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
        ids.forEach(this::checkListeners);
    }

    /**
     * Cuts the power of all voters while the last leader sends more entries. Each voter that had its whole log was writing
     * them, and has not acknowledged any.
     */
    void losePowerDuringWrite(Random random) throws IOException {
        crash(members());
        Map<Integer, LastEntry> ends = new TreeMap<>();
        for (int id : members) {
            VoterRecoveryPlan plan = VoterRecoveryPlan.of(VoterSurvey.of(voters.files(id)));
            ends.put(id, new LastEntry(plan.lastTerm(), plan.lastIndex()));
        }
        LastEntry last = Collections.max(ends.values());
        List<LogEntryProto> entries = IntStream.rangeClosed(1, random.nextInt(2, 40))
                .mapToObj(number -> nextEntry(last.term(), last.index() + number))
                .toList();
        for (int id : members) {
            if (ends.get(id).equals(last)) {
                history.add("unfinished write of " + entries.size() + " entries after " + last + " at " + id);
                UnfinishedWrite.append(voters.files(id), entries, random);
            }
            losePower(id, random);
        }
    }

    private LogEntryProto nextEntry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.valueOf(new UUID(7, 7)).toByteString())
                        .setLogData(ByteString.copyFrom(MetadataCommandCodec.toBytes(nextCommand())))
                        .setCallId(lastCommand))
                .build();
    }

    /** Drops sectors and the end of the store's write-ahead log, which is never fsynced. The voter must be stopped. */
    void losePower(int id, Random random) throws IOException {
        history.add("power cut at " + id);
        Optional<Path> newest = VoterFiles.tree(voters.dir(id).resolve("store")).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .max(Comparator.naturalOrder());
        if (newest.isPresent()) {
            byte[] written = Files.readAllBytes(newest.get());
            Files.write(newest.get(), UnfinishedWrite.withSectors(written, 0, sector -> random.nextInt(8) > 0));
            VoterDiskFault.cut(newest.get(), random.nextLong(Files.size(newest.get()) + 1));
        }
    }

    void start(int id) throws IOException {
        if (voters.voter(id) == null) {
            history.add("start " + id);
            voters.start(id);
        }
    }

    void cut(int one, int other) {
        history.add("cut " + one + " from " + other);
        links.cut(one, other);
    }

    void checkpoint(int id) {
        history.add("checkpoint at " + id);
        Optional.ofNullable(voters.voter(id))
                .ifPresent(voter ->
                        voter.checkpoint().exceptionally(tooEarly -> -1L).join());
    }

    /** Stops a voter, and copies its directory for {@link #strike}. */
    void copy(int id) throws IOException {
        crash(List.of(id));
        history.add("copy " + id);
        VoterDiskFault.copy(voters.dir(id), root.resolve("copy-" + id));
    }

    void strike(int id, VoterDiskFault fault, Random random) throws IOException {
        history.add(fault + " at " + id + " in " + fault.strike(voters.dir(id), root.resolve("copy-" + id), random));
    }

    /** Puts the one broker without a vote in the place of a follower. All voters must work. */
    void replaceFollower(int follower) throws Exception {
        int spare = IntStream.iterate(1, id -> id + 1)
                .filter(id -> !members.contains(id))
                .findFirst()
                .orElseThrow();
        history.add("replace " + follower + " by " + spare);
        QuorumDirectory.open(voters.dir(spare), new BrokerId(spare)).renew();
        voters.start(spare);
        change(spare, true);
        change(follower, false);
        voters.stop(follower);
        members.add(spare);
        members.remove(follower);
    }

    private void change(int id, boolean isAdded) {
        TestVoters.await("the change of voter " + id, () -> {
            try {
                voters.restartDamaged();
                MetadataQuorum controller = voters.controller();
                if (controller.self().address().broker().value() == id && !isAdded) {
                    controller.transferLeadership(3_000).join();
                    return false;
                }
                return controller
                                .raft()
                                .committedVoters()
                                .filter(set -> set.of(new BrokerId(id)).isPresent() == isAdded)
                                .isPresent()
                        || voters.change(id, isAdded).isOk();
            } catch (Exception failed) {
                throw new IllegalStateException(failed);
            }
        });
    }

    /** Ends all faults but those of the disks, and checks that the quorum comes back with all that it has agreed. */
    void healAndCheck() throws IOException {
        history.add("heal");
        links.heal();
        for (int id : members) {
            start(id);
        }
        mustWrite(1);
        TestVoters.await("all voters at the same index", () -> {
            voters.restartDamaged();
            return images().map(ClusterImage::index).distinct().count() == 1
                    && members.stream().allMatch(id -> voters.voter(id).hasConfirmedLog())
                    && images().allMatch(image ->
                            image.broker(Collections.max(acknowledged)).isPresent());
        });
        ClusterImage image = images().findFirst().orElseThrow();
        assertThat(images().filter(other -> other.index() == image.index()))
                .as("the voters' images at the same index")
                .containsOnly(image);
        checkAcknowledged(image);
        members.forEach(this::checkListeners);
    }

    void checkAcknowledged(ClusterImage image) {
        assertThat(image.brokers().keySet()).as("the acknowledged commands").containsAll(acknowledged);
    }

    private Stream<ClusterImage> images() {
        return members.stream().map(id -> voters.voter(id).image());
    }

    private void checkListeners(int id) {
        assertThat(voters.recorders.get(id).outOfOrder).isEmpty();
        assertThat(voters.recorders.get(id).fatal)
                .as("the failures of voter %d", id)
                .isEmpty();
    }

    /** Describes the steps so far, and the voters' states. */
    @Override
    public String toString() {
        return String.join("; ", history)
                + voters.runningIds().stream()
                        .map(id -> "\n" + id + ": " + voters.voter(id).status() + " "
                                + voters.voter(id).waitReason())
                        .collect(Collectors.joining());
    }

    @Override
    public void close() {
        links.close();
        voters.close();
    }
}
