package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.MirrorAclChangePlanner;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorLocalOffsets.Offset;
import io.lograft.broker.mirror.MirrorNameFilter;
import io.lograft.broker.mirror.MirrorReversalPlan;
import io.lograft.broker.mirror.MirrorTopicPlan;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.MirrorCommandHandler;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.CreateMirrorRequest;
import io.lograft.proto.v1.CreateMirrorResponse;
import io.lograft.proto.v1.MirrorOptions;
import io.lograft.proto.v1.MirroredGroupOffset;
import io.lograft.proto.v1.PlannedTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Handles one request to create a mirror: validates the request against the source cluster, and then creates the
 * mirror. It blocks the request's thread, which serves as the loop of its task.
 */
final class CreateMirrorHandler {
    private static final Pattern ADDRESS = Pattern.compile("(\\[[0-9a-fA-F:.]+]|[\\w.-]{1,253}):([1-9][0-9]{0,4})");
    private static final int ADDRESSES_MAX = 20;
    private static final int URL_CHARS_MAX = 2_000;
    private static final int PORT_MAX = 65_535;

    private final MirrorContext context;
    private final CreateMirrorRequest request;
    private final Function<MetadataCommand.AlterAccess, MetadataCommandReply> alterAccess;
    private final CreateMirrorResponse.Builder response = CreateMirrorResponse.newBuilder();
    private MirrorReversalPlan wayBack = MirrorReversalPlan.NONE;

    /** {@code alterAccess} changes ACLs and users in the caller's name. */
    CreateMirrorHandler(
            MirrorContext context,
            CreateMirrorRequest request,
            Function<MetadataCommand.AlterAccess, MetadataCommandReply> alterAccess) {
        this.context = context;
        this.request = request;
        this.alterAccess = alterAccess;
    }

    CreateMirrorResponse run() {
        checkOptions(request.getOptions());
        Mirror unchecked = mirror(context.image()
                .mirrors()
                .named(request.getName())
                .map(known -> known.source().clusterId())
                .orElse(""));
        MirrorNameFilter filter = new MirrorNameFilter(unchecked.selection());
        check(unchecked);
        context.sources().schemas(unchecked.source()).ifPresent(schemas -> MirrorContext.await(schemas.check()));
        return MirrorTaskLoop.runHere(context, unchecked, loop -> planAndCreate(loop.source(), filter));
    }

    private CreateMirrorResponse planAndCreate(SourceClusterClient source, MirrorNameFilter filter) {
        SourceClusterMetadata view = await(source.view());
        Mirror mirror = mirror(view.clusterId());
        check(mirror);
        MirrorTopicSync topics = MirrorTopicSync.read(context, mirror, source, view);
        checkNoCycle(topics);
        response.addAllNotes(filter.notesOnTopics(view.topics().keySet()));
        listGroups(mirror, source, view, topics.plans().keySet());
        MirrorAclSync access = MirrorAclSync.read(context, mirror, source, scope());
        describe(access);
        if (request.getReverse()) {
            MirrorReversal reversal = new MirrorReversal(context, mirror, topics);
            wayBack = reversal.plan(reversal.readSource(source, view), Set.copyOf(request.getSharedTopicsList()));
            describeWayBack();
        }
        Map<String, String> refusals = request.getValidateOnly() ? Map.of() : create(mirror, topics, access);
        topics.plans()
                .forEach((name, plan) -> response.addTopics(
                        planned(name, plan, refusals.get(name)).setPartitionCount(topics.partitionCount(name))));
        return response.build();
    }

    /** The address is not repeated in the refusal, because a wrong one may hold a password. */
    private static void checkOptions(MirrorOptions options) {
        List<String> addresses = List.of(address(options).split(",", -1));
        boolean areValid = addresses.stream()
                .map(ADDRESS::matcher)
                .allMatch(address -> address.matches() && Integer.parseInt(address.group(2)) <= PORT_MAX);
        if (!areValid || addresses.size() > ADDRESSES_MAX) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_REQUEST,
                    "the source must be HOST:PORT, or up to " + ADDRESSES_MAX + " of them with commas between");
        }
        if (options.getSchemaRegistryUrl().contains("@")
                || options.getSchemaRegistryUrl().length() > URL_CHARS_MAX) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_REQUEST,
                    "the schema registry's URL has " + URL_CHARS_MAX
                            + " characters at most, and its login belongs in client.properties");
        }
        if (options.getThrottleBytesPerSecond() < 0) {
            throw new RequestFailedException(ErrorCode.INVALID_REQUEST, "the throttle must not be negative");
        }
    }

    /** Kafka's clients ignore spaces, and a listener's name before an address, as in {@code PLAINTEXT://HOST:PORT}. */
    static String address(MirrorOptions options) {
        return options.getSource().replace(" ", "").replaceAll("(^|,)[\\w-]+://", "$1");
    }

    private Mirror mirror(String clusterId) {
        MirrorOptions options = request.getOptions();
        return new Mirror(
                request.getName(),
                new Mirror.Source(address(options), options.getConfigFile(), clusterId, options.getSchemaRegistryUrl()),
                MirrorNameFilter.withListsSplit(new Mirror.Selection(
                        options.getTopicsList(), options.getExcludedTopicsList(), options.getGroupsList())),
                options.getThrottleBytesPerSecond(),
                options.getKeep(),
                Mirror.State.RUNNING);
    }

    private void check(Mirror mirror) {
        MirrorCommandHandler.check(context.image(), mirror).ifPresent(refusal -> {
            throw MirrorFailures.of(refusal);
        });
    }

    private static void checkNoCycle(MirrorTopicSync topics) {
        List<String> copies = topics.plans().keySet().stream()
                .filter(name -> topics.plans().get(name) instanceof MirrorTopicPlan.Cycle)
                .toList();
        if (!copies.isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_REQUEST,
                    "mirrors must not form a circle, and the source copies these topics from this cluster: "
                            + Amount.some(copies) + ". Promote them there, or leave them out with --exclude");
        }
    }

    private void listGroups(Mirror mirror, SourceClusterClient source, SourceClusterMetadata view, Set<String> topics) {
        try {
            SortedMap<String, SourceClusterClient.GroupState> groups = MirrorOffsetSync.groups(mirror, source, view);
            response.addAllNotes(MirrorOffsetSync.notesOn(groups));
            response.addAllNotes(new MirrorNameFilter(mirror.selection()).notesOnGroups(groups.keySet()));
            groups.forEach((name, group) -> {
                if (group.offsets().keySet().stream().anyMatch(partition -> topics.contains(partition.topic()))) {
                    response.addGroups(name);
                }
            });
        } catch (RuntimeException unknown) {
            response.addNotes("the groups cannot be listed now: "
                    + MirrorFailures.of(unknown).getMessage());
        }
    }

    private FollowedAccess.Scope scope() {
        if (!request.getUsers()) {
            return request.getAcls() ? FollowedAccess.Scope.ACLS : FollowedAccess.Scope.NONE;
        }
        return FollowedAccess.Scope.USERS;
    }

    private void describe(MirrorAclSync access) {
        response.addAllNotes(access.notes()).setUsers(request.getUsers()).setAclCount((int)
                access.entries().stream().filter(AccessRule.class::isInstance).count());
        List<AccessEntry> own = MirrorAclChangePlanner.onlyHere(
                access.entries(), context.image().access().values());
        if (access.scope() != FollowedAccess.Scope.NONE && request.getReverse() && !own.isEmpty()) {
            response.addNotes(
                    "these entries do not come from the source, and stay. Remove those that were revoked there: "
                            + Amount.some(own));
        }
    }

    private void describeWayBack() {
        response.addAllNotes(wayBack.notes()).addAllRunningGroups(wayBack.runningGroups());
        for (Offset replaced : wayBack.replaced()) {
            MirroredGroupOffset.Builder offset = response.addReplacedOffsetsBuilder()
                    .setGroup(replaced.group().name())
                    .setQueue(replaced.group().isQueue())
                    .setTopic(replaced.partition().topic())
                    .setPartition(replaced.partition().partition())
                    .setOffset(replaced.offset())
                    .setSkippedCount(wayBack.skippedCounts().getOrDefault(replaced, 0L));
            Optional.ofNullable(wayBack.restarts().get(replaced)).ifPresent(offset::setRestartOffset);
        }
    }

    /** Returns why a topic must be deleted here even if it has no records of its own, or an empty string. */
    private String whyRecopied(String name, MirrorTopicPlan.Reverse reverse) {
        String consequence = ", so it must be deleted here and copied again";
        if (reverse.mayMissTombstones()) {
            return "it may have missed tombstones" + consequence;
        }
        return wayBack.purgedTopics().contains(name)
                ? "it has deleted records that groups still need" + consequence
                : "";
    }

    /** The ACLs come first, so that no topic is here without the ACLs that deny reading it. */
    private Map<String, String> create(Mirror mirror, MirrorTopicSync topics, MirrorAclSync access) {
        List<MirrorChange> takeOvers = new ArrayList<>();
        topics.plans().forEach((name, plan) -> {
            if (request.getReverse()
                    && plan instanceof MirrorTopicPlan.Reverse reverse
                    && whyRecopied(name, reverse).isEmpty()) {
                checkReadOnly(name);
                TopicLink link = TopicLink.of(reverse.topic(), mirror.name(), reverse.origin());
                takeOvers.add(
                        new MirrorChange.LinkExisting(link.with(link.findings().caughtUp(reverse.caughtUpAtMs()))));
            }
        });
        // Once the mirror exists, it recreates the deleted topics, and a repeated request would see nothing to give up.
        new MirrorReversal(context, mirror, topics).moveOffsets(wayBack);
        List<MirrorChange.CopyAccess> copies = access.changes();
        copies.forEach(copy -> MirrorFailures.check(alterAccess.apply(copy.change())));
        await(context.metadata().change(new MirrorChange.Define(mirror)));
        await(context.metadata().changeAll(takeOvers));
        if (access.scope() != FollowedAccess.Scope.NONE) {
            await(context.metadata().change(new MirrorChange.FollowAccess(mirror, access.scope())));
            // The entries are here already, and this stores their fingerprints.
            await(context.metadata()
                    .changeAll(copies.stream()
                            .map(CreateMirrorHandler::withoutEntries)
                            .toList()));
        }
        return topics.apply();
    }

    private static MirrorChange withoutEntries(MirrorChange.CopyAccess copy) {
        return new MirrorChange.CopyAccess(
                copy.mirror(),
                copy.scope(),
                new MetadataCommand.AlterAccess(List.of(), List.of()),
                copy.seen(),
                copy.gone(),
                0,
                0);
    }

    private void checkReadOnly(String topic) {
        if (!context.image()
                .topic(topic)
                .flatMap(found -> TopicSettingTable.READ_ONLY.ofTopic(found.configs()))
                .orElse(false)) {
            throw new RequestFailedException(
                    ErrorCode.UNSAFE_CHANGE, "topic " + topic + " needs read.only=true before a mirror takes it over");
        }
    }

    /** {@code refusal} is null if there was none. */
    private PlannedTopic.Builder planned(String name, MirrorTopicPlan plan, String refusal) {
        PlannedTopic.Builder topic = PlannedTopic.newBuilder()
                .setName(name)
                .setNote(Objects.requireNonNullElse(refusal, MirrorTopicSync.note(plan)));
        return switch (plan) {
            case MirrorTopicPlan.Create create when refusal == null -> topic.setAction("create");
            case MirrorTopicPlan.Follow follow -> topic.setAction("mirrored");
            case MirrorTopicPlan.Reverse reverse
            when request.getReverse() ->
                topic.setAction(whyRecopied(name, reverse).isEmpty() ? "reverse" : "recopy")
                        .addAllKeptOffsets(reverse.keptOffsets())
                        .setNote(whyRecopied(name, reverse));
            default -> topic.setAction("skip");
        };
    }
}
