package io.lograft.broker.group.sim;

import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.core.group.GroupMemberSettings;
import io.lograft.client.core.group.PollSizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * One run of a group of slow applications on a backlog, with the SDK's default options. The seed chooses the protocol,
 * the kind of loop, the handler's time, and what happens to the processes.
 *
 * <p>The promises are that no record is skipped, that the backlog is committed in time, and that repeats stay within a
 * bound. A process that joins or stops causes no repeat. One that is killed, freezes or hangs repeats at most one poll
 * and the records since its last commit, and so does one whose first poll is too large for the poll interval.
 */
final class SlowApplicationRun {
    private static final String GROUP = "group0";
    private static final ConsumerOptions DEFAULTS = ConsumerOptions.defaults();
    private static final long INTERVAL_MS = DEFAULTS.maxPollInterval().toMillis();
    private static final long HANG_MS = 600_000;
    /** With 2,000 records a poll, these take 10 s, 90 s, 4 minutes and 7 minutes. */
    private static final long[] POLL_LOOP_HANDLER_MS = {5, 45, 120, 200};

    private static final long[] PROCESS_HANDLER_MS = {200, 5_000, 90_000, 240_000};

    /** A fault that the run must notice. */
    enum Mistake {
        NONE,
        REBALANCE_TIMEOUT_BELOW_POLL_INTERVAL,
        POLLS_NEVER_SHRINK
    }

    private final SimWorld world;
    private final Mistake mistake;
    private final boolean isClassic;
    private final SimGroupClients clients;
    private final int pollRecordsMax;
    private final long handlerMs;
    private final SimBacklog backlog;
    private final List<SimSlowConsumer> running = new ArrayList<>();

    private int startedCount;
    private int faultCount;

    SlowApplicationRun(long seed, Mistake mistake) {
        this.world = new SimWorld(seed, false);
        this.mistake = mistake;
        this.isClassic = world.chance(0.3);
        this.clients = new SimGroupClients(
                world,
                List.of(new LongWaitKind(isClassic ? SimSdkKind.EAGER : SimSdkKind.CONSUMER)),
                GroupMutation.NONE,
                0);
        boolean isPollLoop = world.chance(0.6);
        this.pollRecordsMax = isPollLoop ? DEFAULTS.pollRecordsMax() : 1;
        this.handlerMs = (isPollLoop ? POLL_LOOP_HANDLER_MS : PROCESS_HANDLER_MS)[world.between(0, 3)];
        int partitionCount = clients.topic().partitionCount();
        long recordCount = isPollLoop ? 8L * pollRecordsMax : Math.max(24, 600_000 / handlerMs);
        this.backlog = new SimBacklog(
                partitionCount,
                recordCount / partitionCount,
                handlerMs,
                partition -> clients.checker().committed(GROUP, partition));
        clients.connect(new SimCoordinator(clients, GroupMutation.NONE));
    }

    /** Throws if a promise is broken. */
    void run() {
        long workMs = backlog.size() * handlerMs;
        start();
        world.after(3_000, this::start);
        for (int count = world.between(0, 3); count > 0; count--) {
            world.after(world.between(4_000, (int) (workMs / 3)), this::disturb);
        }
        world.runUntil(workMs / 3);
        // A single member could do all the work, with its repeats, after waiting out each fault.
        long deadlineMs = (backlog.size() + repeatsMax()) * handlerMs + (faultCount + 1) * (HANG_MS + INTERVAL_MS);
        while (!backlog.isCommitted() && world.nowMs() < deadlineMs) {
            world.runUntil(world.nowMs() + 10_000);
        }
        GroupChecker.that(backlog.isCommitted(), () -> "the work does not go on: " + this);
        GroupChecker.that(backlog.skippedCount() == 0, () -> "records are skipped: " + this);
        GroupChecker.that(backlog.repeatCount() <= repeatsMax(), () -> "too many repeats: " + this);
    }

    private long repeatsMax() {
        long uncommittedMax = pollRecordsMax + DEFAULTS.autoCommit().toMillis() / handlerMs + 1;
        boolean isPollTooLarge = pollRecordsMax * handlerMs >= INTERVAL_MS;
        return uncommittedMax * (faultCount + (isPollTooLarge ? startedCount : 0));
    }

    private void disturb() {
        SimSlowConsumer victim = running.get(world.between(0, running.size() - 1));
        switch (world.between(0, 5)) {
            case 0 -> start();
            case 1 -> {
                running.remove(victim);
                victim.stop();
                start();
            }
            case 2 -> {
                faultCount++;
                running.remove(victim);
                victim.process.die("killed");
                start();
            }
            case 3 -> {
                faultCount++;
                victim.process.pause(HANG_MS);
            }
            case 4 -> {
                faultCount++;
                backlog.hangOnce(HANG_MS);
            }
            default -> clients.coordination().change();
        }
    }

    private void start() {
        String name = "application-" + ++startedCount;
        GroupMemberSettings settings = new GroupMemberSettings(
                GROUP,
                DEFAULTS.groupInstanceId(),
                name,
                DEFAULTS.assignor(),
                isClassic ? DEFAULTS.assignors() : List.of(),
                (int) DEFAULTS.sessionTimeout().toMillis(),
                mistake == Mistake.REBALANCE_TIMEOUT_BELOW_POLL_INTERVAL
                        ? 60_000
                        : (int) DEFAULTS.rebalanceTimeout().toMillis(),
                INTERVAL_MS);
        PollSizer pollSizer = new PollSizer(mistake == Mistake.POLLS_NEVER_SHRINK ? Integer.MAX_VALUE : INTERVAL_MS);
        SimSlowConsumer consumer =
                new SimSlowConsumer(new SimProcess(name, clients), settings, backlog, pollRecordsMax, pollSizer);
        running.add(consumer);
        consumer.start();
    }

    @Override
    public String toString() {
        return (isClassic ? "classic" : "consumer") + " protocol, polls of " + pollRecordsMax + ", " + handlerMs
                + " ms a record, " + startedCount + " processes, " + faultCount + " faults; of " + backlog.size()
                + " records " + backlog.skippedCount() + " are unhandled, with " + backlog.repeatCount()
                + " repeats of at most " + repeatsMax();
    }

    /** A kind of group whose requests may wait for a member as long as the poll interval. */
    private record LongWaitKind(SimKind protocol) implements SimKind {
        @Override
        public GroupKind kind() {
            return protocol.kind();
        }

        @Override
        public Group create(String groupId) {
            return protocol.create(groupId);
        }

        @Override
        public SimMember member(SimProcess process, SimPlace place) {
            return protocol.member(process, place);
        }

        @Override
        public Set<Integer> held(GroupOverview.Member member) {
            return protocol.held(member);
        }

        @Override
        public long longestWaitMs() {
            return INTERVAL_MS + protocol.longestWaitMs();
        }
    }
}
