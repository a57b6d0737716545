package io.lograft.broker.sim.combined;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Makes ordinary changes on both sides of a mirror, before, during and after its change-over, and checks the manual's table
 * "Who owns what". A group and a queue move here while the source's go on. Clients try to take a name that the mirror
 * selects. The source grants and revokes rights.
 */
final class MirrorOwnershipDraws {
    /** Where the group and the queue that have moved stay. The source's soon go further. */
    private static final long OWN_OFFSET = 1;

    private final CombinedCluster cluster;
    private final CombinedRun run;
    private final SimWorld world;
    private final MirrorSource source;
    private final CombinedClient client;
    private final Set<String> moved = new TreeSet<>();
    private final Set<String> openAudits = new TreeSet<>();
    private Optional<Set<AccessRule>> rulesAtEnd = Optional.empty();
    private boolean hasAuditBegun;
    private int nameCount;

    MirrorOwnershipDraws(CombinedCluster cluster, MirrorSource source) {
        this.cluster = cluster;
        this.run = cluster.run();
        this.world = run.world();
        this.source = source;
        this.client = new CombinedClient(cluster);
    }

    void begin() {
        cluster.after(world.between(0, 3_000), this::takeName);
        cluster.after(world.between(0, 1_000), this::changeRights);
        cluster.after(world.between(1_000, 8_000), this::moveGroup);
        cluster.after(world.between(1_000, 8_000), this::moveQueue);
    }

    private void takeName() {
        String name = "remote-own-" + cluster.number() + "-" + nameCount++;
        boolean hasEnded = hasEnded();
        cluster.sim()
                .quorum()
                .administer(new MetadataCommand.CreateTopic(
                        new TopicId(world.nextLong(), world.nextLong()),
                        name,
                        1,
                        1,
                        new TreeMap<>(),
                        TopicDefaults.STANDARD,
                        0,
                        false,
                        true,
                        false))
                .filter(reply -> (reply.error() == ErrorCode.TOPIC_READ_ONLY) == hasEnded)
                .ifPresent(reply ->
                        fail("the creation of " + name + " got " + reply + ", and the mirror has ended: " + hasEnded));
        if (!hasAuditBegun) {
            cluster.after(world.between(500, 4_000), this::takeName);
        }
    }

    /** The source's ACLs also change after the change-over, which must leave those here as they are. */
    private void changeRights() {
        AccessRule rule =
                AccessRule.allow(user() + world.between(1, 3), Operation.READ, "topic:" + source.output.topic());
        if (!source.rules.remove(rule)) {
            source.rules.add(rule);
        }
        if (hasEnded() && rulesAtEnd.isEmpty()) {
            rulesAtEnd = Optional.of(rulesHere());
        }
        if (!hasAuditBegun) {
            cluster.after(world.between(200, 2_000), this::changeRights);
        }
    }

    private void moveGroup() {
        whenCopied(this::moveGroup, output -> {
            GroupRequest.CommitOffsets commit = new GroupRequest.CommitOffsets(
                    source.movedGroup,
                    GroupRequest.MemberRef.OUTSIDER,
                    List.of(new GroupRequest.OffsetCommit(output, OWN_OFFSET, -1, "")),
                    GroupRequest.CommitRules.NATIVE);
            client.<GroupReply>toCoordinator(
                    InternalTopic.OFFSETS,
                    source.movedGroup,
                    (broker, at) -> broker.groups().handle(commit, new CompletableFuture<>()),
                    reply -> moved(
                            source.movedGroup,
                            this::moveGroup,
                            reply.orElse(null) instanceof GroupReply.Committed done
                                    && done.results().getFirst().code() == ErrorCode.NONE));
        });
    }

    private void moveQueue() {
        whenCopied(
                this::moveQueue,
                output -> client.<QueueAdminResult>toLeader(
                        output,
                        (broker, at) -> broker.queues()
                                .command(
                                        source.movedQueue,
                                        output,
                                        QueuePartitionAdminOperation.Reset.toOffset(OWN_OFFSET)),
                        reply -> moved(
                                source.movedQueue,
                                this::moveQueue,
                                reply.filter(done -> done.error() == ErrorCode.NONE)
                                        .isPresent())));
    }

    /** Runs a step once the mirror has copied the queue's settings, which it does after creating the queue. */
    private void whenCopied(Runnable again, Consumer<PartitionId> step) {
        Optional<PartitionId> output = output().filter(id -> !cluster.image()
                .settings(SettingsOwner.group(source.movedQueue))
                .isEmpty());
        if (hasAuditBegun) {
            return;
        }
        output.ifPresentOrElse(step, () -> cluster.after(300, again));
    }

    private void moved(String name, Runnable again, boolean isConfirmed) {
        if (!isConfirmed) {
            cluster.after(300, again);
        } else if (!hasAuditBegun) {
            moved.add(name);
        }
    }

    /** Begins the final checks, and says which of them are still open. */
    Optional<SimulationFailure> audit() {
        if (!hasAuditBegun) {
            hasAuditBegun = true;
            if (rulesAtEnd.filter(rules -> !rules.equals(rulesHere())).isPresent()) {
                fail("the ACLs were " + rulesAtEnd.get() + " after the change-over, and are " + rulesHere());
            }
            openAudits.addAll(moved);
            output().ifPresent(output -> moved.forEach(name -> checkOffset(name, output)));
        }
        return openAudits.isEmpty()
                ? Optional.empty()
                : Optional.of(Invariant.NOTHING_HANGS.broken("the audit of what has moved waits for " + openAudits));
    }

    private void checkOffset(String name, PartitionId output) {
        Consumer<Optional<Long>> judge = offset -> offset.ifPresentOrElse(
                found -> {
                    openAudits.remove(name);
                    run.tally().count(Tally.Event.MOVED_BEFORE_ITS_TOPIC);
                    if (found > OWN_OFFSET + markersAfterOwnOffset()) {
                        fail(name + " has moved here at offset " + OWN_OFFSET + ", and is at " + found);
                    }
                },
                () -> cluster.after(200, () -> checkOffset(name, output)));
        if (name.equals(source.movedQueue)) {
            client.<QueueAdminResult>toLeader(
                    output,
                    (broker, at) -> broker.queues().command(name, output, new QueuePartitionAdminOperation.Describe()),
                    reply -> judge.accept(reply.filter(report -> report.error() == ErrorCode.NONE)
                            .map(report -> report.status().getStartOffset())));
        } else {
            client.<GroupReply>toCoordinator(
                    InternalTopic.OFFSETS,
                    name,
                    (broker, at) -> broker.groups()
                            .fetchOffsets(
                                    new GroupRequest.FetchOffsets(name, GroupRequest.MemberRef.OUTSIDER),
                                    new CompletableFuture<>()),
                    reply -> judge.accept(reply.filter(GroupReply.Offsets.class::isInstance)
                            .map(found -> ((GroupReply.Offsets) found)
                                    .offsets()
                                    .get(output)
                                    .offset())));
        }
    }

    /** A queue passes markers and aborted records by itself, and after a failover also the gap that follows them. */
    private long markersAfterOwnOffset() {
        long copiedEnd = output().flatMap(id -> cluster.image().mirrors().link(id.topic()))
                .orElseThrow()
                .endOffsets()
                .getFirst();
        SortedMap<Long, String> open =
                source.written(source.output).subMap(OWN_OFFSET, Math.max(OWN_OFFSET, copiedEnd));
        return open.isEmpty() ? Long.MAX_VALUE - OWN_OFFSET : open.firstKey() - OWN_OFFSET;
    }

    private Set<AccessRule> rulesHere() {
        return cluster.image().access().values().stream()
                .filter(entry ->
                        entry instanceof AccessRule rule && rule.principal().contains(user()))
                .map(AccessRule.class::cast)
                .collect(Collectors.toSet());
    }

    private String user() {
        return "remote-user-" + cluster.number() + "-";
    }

    private Optional<PartitionId> output() {
        return cluster.image().topic(source.output.topic()).map(topic -> new PartitionId(topic.id(), 0));
    }

    private boolean hasEnded() {
        return cluster.image().mirrors().named(Mirroring.MIRROR).orElseThrow().state() == Mirror.State.ENDED;
    }

    private void fail(String what) {
        run.fail(Invariant.SOURCE_GOVERNS_WHAT_IT_OWNS, what);
    }
}
