package io.lograft.broker.mirror.runtime;

import io.lograft.access.AccessRule;
import io.lograft.broker.mirror.CopiedAcls;
import io.lograft.broker.mirror.MirrorException;
import io.lograft.broker.mirror.NameFilter;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.broker.mirror.SourceView;
import io.lograft.broker.mirror.TopicPlan;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.MirrorRules;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.CreateMirrorRequest;
import io.lograft.proto.v1.CreateMirrorResponse;
import io.lograft.proto.v1.MirrorOptions;
import io.lograft.proto.v1.PlannedTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Checks a request for a new mirror against its source, and creates it. For one request, whose thread it blocks. */
final class MirrorCreation {
    private static final Pattern ADDRESS = Pattern.compile("(\\[[0-9a-fA-F:.]+]|[\\w.-]{1,253}):([1-9][0-9]{0,4})");
    private static final int ADDRESSES_MAX = 20;
    private static final int URL_CHARS_MAX = 2_000;
    private static final int PORT_MAX = 65_535;
    private static final int ACLS_PER_COMMAND = 500;

    private final MirrorContext context;
    private final CreateMirrorRequest request;
    private final Function<List<AccessRule>, CommandReply> addAcls;
    private final CreateMirrorResponse.Builder response = CreateMirrorResponse.newBuilder();

    /** {@code addAcls} adds ACLs in the caller's name. */
    MirrorCreation(
            MirrorContext context, CreateMirrorRequest request, Function<List<AccessRule>, CommandReply> addAcls) {
        this.context = context;
        this.request = request;
        this.addAcls = addAcls;
    }

    CreateMirrorResponse run() {
        checkOptions(request.getOptions());
        Mirror unchecked = mirror(context.image()
                .mirrors()
                .named(request.getName())
                .map(known -> known.source().clusterId())
                .orElse(""));
        NameFilter filter = new NameFilter(unchecked.selection());
        check(unchecked);
        context.schemas().apply(unchecked.source()).ifPresent(schemas -> MirrorContext.await(schemas.check()));
        try (SourceCluster source = context.sources().apply(unchecked.source())) {
            SourceView view = source.await(source.view());
            Mirror mirror = mirror(view.clusterId());
            check(mirror);
            TopicSync topics = source.await(TopicSync.read(context, mirror, source, view));
            checkCircle(topics);
            response.addAllNotes(filter.notesOnTopics(view.topics().keySet()));
            listGroups(mirror, source, view, topics.plans().keySet());
            List<AccessRule> acls = request.getAcls() ? copied(source.await(source.acls(view.anyBroker()))) : List.of();
            Map<String, String> refusals = request.getValidateOnly() ? Map.of() : create(mirror, topics, acls);
            topics.plans()
                    .forEach((name, plan) -> response.addTopics(
                            planned(name, plan, refusals.get(name)).setPartitionCount(topics.partitionCount(name))));
            return response.setAclCount(acls.size()).build();
        }
    }

    /** The address is not repeated in the refusal, because a wrong one may hold a password. */
    private static void checkOptions(MirrorOptions options) {
        List<String> addresses = List.of(address(options).split(",", -1));
        boolean areValid = addresses.stream()
                .map(ADDRESS::matcher)
                .allMatch(address -> address.matches() && Integer.parseInt(address.group(2)) <= PORT_MAX);
        if (!areValid || addresses.size() > ADDRESSES_MAX) {
            throw new MirrorException(
                    ErrorCode.INVALID_REQUEST,
                    "the source must be HOST:PORT, or up to " + ADDRESSES_MAX + " of them with commas between");
        }
        if (options.getSchemaRegistryUrl().contains("@")
                || options.getSchemaRegistryUrl().length() > URL_CHARS_MAX) {
            throw new MirrorException(
                    ErrorCode.INVALID_REQUEST,
                    "the schema registry's URL has " + URL_CHARS_MAX
                            + " characters at most, and its login belongs in client.properties");
        }
        if (options.getThrottleBytesPerSecond() < 0) {
            throw new MirrorException(ErrorCode.INVALID_REQUEST, "the throttle must not be negative");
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
                NameFilter.withListsSplit(new Mirror.Selection(
                        options.getTopicsList(), options.getExcludedTopicsList(), options.getGroupsList())),
                options.getThrottleBytesPerSecond(),
                options.getKeep(),
                Mirror.State.RUNNING);
    }

    private void check(Mirror mirror) {
        MirrorRules.check(context.image(), mirror).ifPresent(refusal -> {
            throw MirrorException.of(refusal);
        });
    }

    private static void checkCircle(TopicSync topics) {
        List<String> copies = topics.plans().keySet().stream()
                .filter(name -> topics.plans().get(name) instanceof TopicPlan.Circle)
                .toList();
        if (!copies.isEmpty()) {
            throw new MirrorException(
                    ErrorCode.INVALID_REQUEST,
                    "mirrors must not form a circle, and the source copies these topics from this cluster: "
                            + Amount.some(copies) + ". Promote them there, or leave them out with --exclude");
        }
    }

    private void listGroups(Mirror mirror, SourceCluster source, SourceView view, Set<String> topics) {
        try {
            SortedMap<String, SourceCluster.GroupState> groups = source.await(OffsetSync.groups(mirror, source, view));
            response.addAllNotes(OffsetSync.notesOn(groups));
            response.addAllNotes(new NameFilter(mirror.selection()).notesOnGroups(groups.keySet()));
            groups.forEach((name, group) -> {
                if (group.offsets().keySet().stream().anyMatch(partition -> topics.contains(partition.topic()))) {
                    response.addGroups(name);
                }
            });
        } catch (MirrorException unknown) {
            response.addNotes("the groups cannot be listed now: " + unknown.getMessage());
        }
    }

    private List<AccessRule> copied(SourceCluster.Acls source) {
        CopiedAcls acls = CopiedAcls.of(source, context.image().access().values());
        response.addAllNotes(acls.notes());
        return acls.rules();
    }

    /** The ACLs come first, so that no topic is here without the ACLs that deny reading it. */
    private Map<String, String> create(Mirror mirror, TopicSync topics, List<AccessRule> acls) {
        List<MirrorChange> takeOvers = new ArrayList<>();
        topics.plans().forEach((name, plan) -> {
            if (request.getReverse() && plan instanceof TopicPlan.Reverse reverse) {
                checkReadOnly(name);
                takeOvers.add(
                        new MirrorChange.LinkExisting(TopicLink.of(reverse.topic(), mirror.name(), reverse.origin())));
            }
        });
        for (int from = 0; from < acls.size(); from += ACLS_PER_COMMAND) {
            CommandReply reply = addAcls.apply(acls.subList(from, Math.min(acls.size(), from + ACLS_PER_COMMAND)));
            if (!reply.isOk()) {
                throw MirrorException.of(reply);
            }
        }
        MirrorContext.await(context.change(new MirrorChange.Define(mirror)));
        MirrorContext.await(context.changeAll(takeOvers));
        return MirrorContext.await(topics.apply());
    }

    private void checkReadOnly(String topic) {
        if (!context.image()
                .topic(topic)
                .flatMap(found -> TopicSettingTable.READ_ONLY.ofTopic(found.configs()))
                .orElse(false)) {
            throw new MirrorException(
                    ErrorCode.UNSAFE_CHANGE, "topic " + topic + " needs read.only=true before a mirror takes it over");
        }
    }

    /** {@code refusal} is null if there was none. */
    private PlannedTopic.Builder planned(String name, TopicPlan plan, String refusal) {
        PlannedTopic.Builder topic = PlannedTopic.newBuilder()
                .setName(name)
                .setNote(Objects.requireNonNullElse(refusal, TopicSync.note(plan)));
        return switch (plan) {
            case TopicPlan.Create create when refusal == null -> topic.setAction("create");
            case TopicPlan.Follow follow -> topic.setAction("mirrored");
            case TopicPlan.Reverse reverse
            when request.getReverse() ->
                topic.setAction("reverse")
                        .addAllKeptOffsets(reverse.keptOffsets())
                        .clearNote();
            default -> topic.setAction("skip");
        };
    }
}
