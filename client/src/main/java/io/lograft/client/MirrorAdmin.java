package io.lograft.client;

import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.AlterMirrorRequest;
import io.lograft.proto.v1.CheckMirrorRequest;
import io.lograft.proto.v1.CheckMirrorResponse;
import io.lograft.proto.v1.CopyStatus;
import io.lograft.proto.v1.CreateMirrorRequest;
import io.lograft.proto.v1.CreateMirrorResponse;
import io.lograft.proto.v1.DescribeMirrorsRequest;
import io.lograft.proto.v1.DescribeMirrorsResponse;
import io.lograft.proto.v1.EndMirrorRequest;
import io.lograft.proto.v1.EndMirrorResponse;
import io.lograft.proto.v1.MirrorAccess;
import io.lograft.proto.v1.MirrorAction;
import io.lograft.proto.v1.MirrorOptions;
import io.lograft.proto.v1.MirrorServiceGrpc;
import io.lograft.proto.v1.MirrorStatus;
import io.lograft.proto.v1.UpkeepStatus;
import io.lograft.proto.v1.VerifyMirrorRequest;
import io.lograft.proto.v1.VerifyMirrorResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Admin API for mirrors, which copy topics from a Kafka cluster or another Lograft cluster and preserve their offsets.
 *
 * <pre>{@code
 * MirrorAdmin mirrors = cluster.admin().mirrors();
 * mirrors.create(NewMirror.of("old", "kafka-1:9092"));
 * System.out.println(mirrors.describe("old").lagRecords());
 * mirrors.promote("old", List.of(), Duration.ofMinutes(1));
 * }</pre>
 *
 * <p>Thread-safe. All methods block, and throw {@link LograftException}.
 */
public final class MirrorAdmin {
    /** A broker waits up to half a minute for each response from a source cluster. */
    private static final Duration SOURCE_TIME = Duration.ofMinutes(2);

    /** A timeout of zero means this, as it does for a broker. */
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(1);

    private final AdminCalls calls;

    /**
     * The result of a promotion or failover: the partitions that have become writable, and notes for the operator.
     *
     * @param groupsAtRisk the groups that you must reset before their consumers start
     * @param skippedRecords the groups and queues that skip records, because those were deleted
     */
    public record Ending(
            List<MirrorDescription.Partition> partitions,
            List<String> notes,
            List<GroupToRewind> groupsAtRisk,
            List<SkippedRecords> skippedRecords) {}

    /**
     * The result of {@link #checkPromotion}.
     *
     * @param refusal why the promotion would be refused; empty if nothing is known to stop it
     */
    public record PromotionCheck(List<MirrorFinding> findings, Optional<String> refusal) {}

    /**
     * The deleted records that a group or queue has not finished.
     *
     * @param recordCount counts offsets, so it includes markers and aborted records
     */
    public record SkippedRecords(String group, long recordCount, List<String> topics) {}

    /**
     * A group whose offsets in this cluster do not match the copied records, so that it could skip some.
     *
     * @param topics each is a name, or names some partitions as in {@code orders:0,2}
     * @param command the command that rewinds the group
     */
    public record GroupToRewind(String group, List<String> topics, String command) {}

    /**
     * The outcome of comparing a partition with its source.
     *
     * @param unmatchedRecords records that only one side has, because each side compacts by itself
     */
    public record Comparison(
            TopicPartition partition, long equalRecords, long unmatchedRecords, Optional<String> difference) {}

    /**
     * Which access entries a mirror copies: none, those of {@link NewMirror.Feature#ACLS}, or those of
     * {@link NewMirror.Feature#USERS}.
     */
    public enum AccessScope {
        NONE,
        ACLS,
        USERS
    }

    MirrorAdmin(AdminCalls calls) {
        this.calls = calls;
    }

    /** Creates the mirror and its topics. A repeated call changes nothing. */
    public MirrorPlan create(NewMirror mirror) {
        return create(request(mirror));
    }

    /** Queries the source cluster, and returns what {@link #create} would do. */
    public MirrorPlan plan(NewMirror mirror) {
        return create(request(mirror).setValidateOnly(true));
    }

    /**
     * Creates a mirror with {@link NewMirror.Feature#REVERSE}, after you have deleted topics for it.
     *
     * @param sharedTopics those that had no record beyond {@link MirrorPlan.Topic#keptOffsets}. Any other deleted topic
     *     may have held results, so that the groups that get no offsets from the source start again
     */
    public MirrorPlan createReversed(NewMirror mirror, Set<String> sharedTopics) {
        return create(request(mirror).setReverse(true).addAllSharedTopics(sharedTopics));
    }

    /** Queries the source cluster, and returns what {@link #createReversed} would do. */
    public MirrorPlan planReversed(NewMirror mirror, Set<String> sharedTopics) {
        return create(request(mirror)
                .setReverse(true)
                .addAllSharedTopics(sharedTopics)
                .setValidateOnly(true));
    }

    private static CreateMirrorRequest.Builder request(NewMirror mirror) {
        return CreateMirrorRequest.newBuilder()
                .setName(mirror.name())
                .setOptions(MirrorOptions.newBuilder()
                        .setSource(mirror.source())
                        .setConfigFile(mirror.configFile())
                        .setSchemaRegistryUrl(mirror.schemaRegistry())
                        .addAllTopics(mirror.topics())
                        .addAllExcludedTopics(mirror.excludedTopics())
                        .addAllGroups(mirror.groups())
                        .setThrottleBytesPerSecond(mirror.throttleBytesPerSecond())
                        .setKeep(mirror.features().contains(NewMirror.Feature.KEEP)))
                .setUsers(mirror.features().contains(NewMirror.Feature.USERS))
                .setAcls(mirror.features().contains(NewMirror.Feature.ACLS))
                .setReverse(mirror.features().contains(NewMirror.Feature.REVERSE));
    }

    private MirrorPlan create(CreateMirrorRequest.Builder request) {
        calls.requireSupportedCluster();
        CreateMirrorResponse response =
                calls.callSlow(MirrorServiceGrpc.getCreateMirrorMethod(), request.build(), SOURCE_TIME);
        return new MirrorPlan(
                response.getTopicsList().stream()
                        .map(topic -> new MirrorPlan.Topic(
                                topic.getName(),
                                topic.getPartitionCount(),
                                topic.getAction(),
                                topic.getKeptOffsetsList(),
                                topic.getNote()))
                        .toList(),
                response.getGroupsList(),
                response.getAclCount(),
                response.getNotesList(),
                response.getReplacedOffsetsList().stream()
                        .map(offset -> new MirrorPlan.ReplacedOffset(
                                offset.getGroup(),
                                offset.getQueue(),
                                offset.getTopic(),
                                offset.getPartition(),
                                offset.getOffset(),
                                known(offset.hasRestartOffset() ? offset.getRestartOffset() : -1),
                                offset.getSkippedCount()))
                        .toList(),
                response.getRunningGroupsList());
    }

    /** Returns all mirrors, ordered by name. */
    public List<MirrorDescription> list() {
        return described("");
    }

    /** Describes a mirror. Throws with UNKNOWN_MIRROR if it does not exist. */
    public MirrorDescription describe(String name) {
        checkNamed(name);
        return described(name).getFirst();
    }

    private static void checkNamed(String name) {
        if (name.isEmpty()) {
            throw new LograftException(ErrorCode.UNKNOWN_MIRROR, "no mirror has an empty name");
        }
    }

    private List<MirrorDescription> described(String name) {
        DescribeMirrorsRequest request =
                DescribeMirrorsRequest.newBuilder().setName(name).build();
        return calls.callAndWait(MirrorServiceGrpc.getDescribeMirrorsMethod(), request).getMirrorsList().stream()
                .map(MirrorAdmin::description)
                .toList();
    }

    /** Stops copying. The topics stay read-only. */
    public void pause(String name) {
        alter(change(name, MirrorAction.MIRROR_ACTION_PAUSE));
    }

    /** Continues copying, and checks failed partitions again. */
    public void resume(String name) {
        alter(change(name, MirrorAction.MIRROR_ACTION_RESUME));
    }

    /** Deletes a mirror. Throws with UNSAFE_CHANGE while it has read-only topics. */
    public void delete(String name) {
        calls.remove(
                MirrorServiceGrpc.getAlterMirrorMethod(),
                change(name, MirrorAction.MIRROR_ACTION_DELETE).build(),
                ErrorCode.UNKNOWN_MIRROR);
    }

    /** Limits the rate at which each broker fetches from the source, from the next fetch on. 0 means no limit. */
    public void throttle(String name, long bytesPerSecond) {
        alter(change(name, MirrorAction.MIRROR_ACTION_THROTTLE).setThrottleBytesPerSecond(bytesPerSecond));
    }

    /** Chooses which ACLs and users are copied from now on. Those that were copied stay. */
    public void followAccess(String name, AccessScope scope) {
        alter(change(name, MirrorAction.MIRROR_ACTION_ACCESS)
                .setAccess(MirrorAccess.valueOf("MIRROR_ACCESS_" + scope)));
    }

    /**
     * Adds regular expressions to those of the topics that the mirror copies and leaves out. To include one that is
     * excluded ends that exclusion. Throws with UNSAFE_CHANGE if a mirrored topic would be left out.
     */
    public void selectTopics(String name, Collection<String> included, Collection<String> excluded) {
        alter(change(name, MirrorAction.MIRROR_ACTION_SELECT)
                .addAllIncludedTopics(included)
                .addAllExcludedTopics(excluded));
    }

    /**
     * Compares the source with this cluster, and returns what a promotion now would lose or lock out, with the serious
     * findings first. It watches the source's producers for a few seconds. It also works after a promotion or failover.
     *
     * @param topics names; empty for all
     */
    public List<MirrorFinding> check(String name, Collection<String> topics) {
        return findings(check(CheckMirrorRequest.newBuilder().setName(name).addAllTopics(topics)));
    }

    /**
     * Like {@link #check}, but leaves the producers out, and waits for the source for only a few seconds. Without an answer,
     * it returns the findings of the mirror's last own comparison. Call it before a failover.
     */
    public List<MirrorFinding> checkQuickly(String name, Collection<String> topics) {
        return findings(check(CheckMirrorRequest.newBuilder()
                .setName(name)
                .addAllTopics(topics)
                .setQuick(true)));
    }

    /**
     * Like {@link #check}, and also tells whether {@link #promote} would refuse these topics now.
     *
     * @param accepted the kinds of findings that the promotion would accept
     */
    public PromotionCheck checkPromotion(String name, Collection<String> topics, Collection<String> accepted) {
        CheckMirrorResponse response = check(CheckMirrorRequest.newBuilder()
                .setName(name)
                .addAllTopics(topics)
                .setForPromotion(true)
                .addAllAcceptedFindings(accepted));
        return new PromotionCheck(
                findings(response), Optional.of(response.getPromotionRefusal()).filter(reason -> !reason.isEmpty()));
    }

    private CheckMirrorResponse check(CheckMirrorRequest.Builder request) {
        checkNamed(request.getName());
        return calls.callSlow(MirrorServiceGrpc.getCheckMirrorMethod(), request.build(), SOURCE_TIME);
    }

    private static List<MirrorFinding> findings(CheckMirrorResponse response) {
        return response.getFindingsList().stream()
                .map(found -> new MirrorFinding(
                        found.getKind(),
                        found.getSerious(),
                        List.copyOf(found.getSubjectsList()),
                        found.getProblem(),
                        found.getCure()))
                .toList();
    }

    /** Returns what a promotion or failover that is in progress waits for, as a sentence for people. */
    public Optional<String> changeOverWait(String name) {
        checkNamed(name);
        DescribeMirrorsRequest request =
                DescribeMirrorsRequest.newBuilder().setName(name).build();
        return Optional.of(calls.callAndWait(MirrorServiceGrpc.getDescribeMirrorsMethod(), request)
                        .getMirrors(0)
                        .getUpkeep()
                        .getWaitsFor())
                .filter(reason -> !reason.isEmpty());
    }

    private static AlterMirrorRequest.Builder change(String name, MirrorAction action) {
        return AlterMirrorRequest.newBuilder().setName(name).setAction(action);
    }

    private void alter(AlterMirrorRequest.Builder request) {
        calls.callAndWait(MirrorServiceGrpc.getAlterMirrorMethod(), request.build());
    }

    /**
     * Waits until the source's topics receive no more records and are fully copied, then makes them writable here.
     * Throws with UNSAFE_CHANGE after the timeout, and if a {@link #check} then has a serious finding.
     *
     * @param topics names; empty for all, which ends the mirror
     */
    public Ending promote(String name, Collection<String> topics, Duration timeout) {
        return promote(name, topics, timeout, List.of());
    }

    /**
     * Promotes the topics although a check has serious findings of some kinds.
     *
     * @param accepted kinds such as {@code retention-shorter}
     */
    public Ending promote(String name, Collection<String> topics, Duration timeout, Collection<String> accepted) {
        return end(
                EndMirrorRequest.newBuilder().setName(name).addAllTopics(topics).addAllAcceptedFindings(accepted),
                timeout);
    }

    /**
     * Makes the topics writable like {@link #promote}, but without contacting the source. Records that were not copied
     * yet are missing here.
     */
    public Ending failOver(String name, Collection<String> topics, Duration timeout) {
        return end(
                EndMirrorRequest.newBuilder().setName(name).addAllTopics(topics).setFailover(true), timeout);
    }

    private Ending end(EndMirrorRequest.Builder request, Duration timeout) {
        EndMirrorResponse response = calls.callWithin(
                MirrorServiceGrpc.getEndMirrorMethod(),
                leftMs -> request.setTimeoutMs(leftMs).build(),
                timeout.isPositive() ? timeout : DEFAULT_WAIT,
                SOURCE_TIME);
        return ending(response.getPartitionsList(), response.getNotesList(), response);
    }

    /** Returns the present state, and the groups that {@link #promote} would name for the offsets that are here now. */
    public Ending planPromotion(String name, Collection<String> topics) {
        return plan(EndMirrorRequest.newBuilder().setName(name).addAllTopics(topics));
    }

    /** Returns the present state, and the groups that {@link #failOver} would name now. */
    public Ending planFailover(String name, Collection<String> topics) {
        return plan(
                EndMirrorRequest.newBuilder().setName(name).addAllTopics(topics).setFailover(true));
    }

    private Ending plan(EndMirrorRequest.Builder request) {
        checkNamed(request.getName());
        calls.requireSupportedCluster();
        DescribeMirrorsResponse response = calls.callSlow(
                MirrorServiceGrpc.getDescribeMirrorsMethod(),
                DescribeMirrorsRequest.newBuilder()
                        .setName(request.getName())
                        .setPlannedEnd(request)
                        .build(),
                SOURCE_TIME);
        MirrorStatus status = response.getMirrors(0);
        List<String> notes = new ArrayList<>(status.getUpkeep().getNotesList());
        notes.addAll(response.getPlannedEnd().getNotesList());
        return ending(
                status.getPartitionsList().stream()
                        .filter(copy -> request.getTopicsCount() == 0
                                || request.getTopicsList().contains(copy.getTopic()))
                        .toList(),
                notes,
                response.getPlannedEnd());
    }

    private static Ending ending(List<CopyStatus> copies, List<String> notes, EndMirrorResponse response) {
        return new Ending(
                partitions(copies),
                notes,
                response.getGroupsAtRiskList().stream()
                        .map(group -> new GroupToRewind(group.getGroup(), group.getTopicsList(), group.getCommand()))
                        .toList(),
                response.getSkippedRecordsList().stream()
                        .map(loss -> new SkippedRecords(loss.getGroup(), loss.getRecordCount(), loss.getTopicsList()))
                        .toList());
    }

    /** Compares all records of a partition that both sides have. The partition's leader reads them from the source. */
    public Comparison verify(String name, TopicPartition partition) {
        return verify(name, partition, (offset, endOffset) -> {});
    }

    /** Like {@link #verify(String, TopicPartition)}. Every few seconds, {@code progress} gets the offset reached and the last. */
    public Comparison verify(String name, TopicPartition partition, BiConsumer<Long, Long> progress) {
        VerifyMirrorRequest.Builder request = VerifyMirrorRequest.newBuilder()
                .setName(name)
                .setTopic(partition.topic())
                .setPartition(partition.partition());
        long equal = 0;
        long unmatched = 0;
        VerifyMirrorResponse response;
        do {
            response = calls.callSlow(MirrorServiceGrpc.getVerifyMirrorMethod(), request.build(), SOURCE_TIME);
            progress.accept(response.getNextOffset(), response.getEndOffset());
            equal += response.getEqualRecords();
            unmatched += response.getUnmatchedRecords();
            request.setFromOffset(response.getNextOffset()).setEndOffset(response.getEndOffset());
        } while (response.getDifference().isEmpty() && response.getNextOffset() < response.getEndOffset());
        return new Comparison(
                partition,
                equal,
                unmatched,
                Optional.of(response.getDifference()).filter(text -> !text.isEmpty()));
    }

    private static MirrorDescription description(MirrorStatus status) {
        MirrorOptions options = status.getOptions();
        UpkeepStatus upkeep = status.getUpkeep();
        return new MirrorDescription(
                new NewMirror(
                        status.getName(),
                        options.getSource(),
                        options.getConfigFile(),
                        options.getTopicsList(),
                        options.getExcludedTopicsList(),
                        options.getGroupsList(),
                        options.getThrottleBytesPerSecond(),
                        features(status),
                        options.getSchemaRegistryUrl()),
                status.getState(),
                partitions(status.getPartitionsList()),
                upkeep.getGroupCount(),
                duration(upkeep.hasOffsetsAgeMs() ? upkeep.getOffsetsAgeMs() : -1),
                upkeep.getNotesList());
    }

    private static Set<NewMirror.Feature> features(MirrorStatus status) {
        Set<NewMirror.Feature> features = EnumSet.noneOf(NewMirror.Feature.class);
        if (status.getOptions().getKeep()) {
            features.add(NewMirror.Feature.KEEP);
        }
        if (status.getAccess() == MirrorAccess.MIRROR_ACCESS_ACLS) {
            features.add(NewMirror.Feature.ACLS);
        } else if (status.getAccess() == MirrorAccess.MIRROR_ACCESS_USERS) {
            features.add(NewMirror.Feature.USERS);
        }
        return features;
    }

    private static List<MirrorDescription.Partition> partitions(List<CopyStatus> copies) {
        return copies.stream()
                .map(copy -> new MirrorDescription.Partition(
                        new TopicPartition(copy.getTopic(), copy.getPartition()),
                        copy.getState(),
                        known(copy.getEndOffset()),
                        known(copy.getSourceEndOffset()),
                        duration(copy.getLagMs()),
                        copy.getNote()))
                .toList();
    }

    private static OptionalLong known(long value) {
        return value < 0 ? OptionalLong.empty() : OptionalLong.of(value);
    }

    private static Optional<Duration> duration(long millis) {
        return millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }
}
