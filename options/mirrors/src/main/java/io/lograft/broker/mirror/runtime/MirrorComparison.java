package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.mirror.ChangeOverActions;
import io.lograft.broker.mirror.FindingKind;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorLocalOffsets;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.broker.mirror.check.AccessFindings;
import io.lograft.broker.mirror.check.BrokerSettingFindings;
import io.lograft.broker.mirror.check.CheckedTopics;
import io.lograft.broker.mirror.check.GroupFindings;
import io.lograft.broker.mirror.check.ProducerFindings;
import io.lograft.broker.mirror.check.SchemaFindings;
import io.lograft.broker.mirror.check.SourceAccess;
import io.lograft.broker.mirror.check.TopicFindings;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads a mirror's source for the classes of the package {@code check}, and changes nothing. A part that cannot be read
 * becomes a finding, so it hides no other. For the task of a loop that polls the source.
 */
record MirrorComparison(
        MirrorContext context, CheckedTopics topics, SourceClusterClient source, MirrorTopicSync atSource) {
    static final String GROUPS = "groups";

    private static final String TRY_AGAIN = "fix that, and run the check again";

    /** Long enough to see a producer that writes every second or two. */
    private static final long WATCH_MS = 3_000;

    /** Takes the refusals of {@link MirrorTopicSync#apply}, and asks the source nothing more. */
    List<MirrorFinding> ofTopics(Map<String, String> refusals) {
        return new TopicFindings(topics)
                .ofTopics(view(), atSource.plans(), atSource.uncopied(refusals))
                .toList();
    }

    /** Compares the groups, queues, ACLs, users and the brokers' settings. It takes why some groups are not copied. */
    List<MirrorFinding> ofClients(Map<String, String> refusedGroups) {
        List<String> readers = new ArrayList<>();
        List<MirrorFinding> findings = new ArrayList<>(attempt(GROUPS, () -> {
            GroupFindings groups = new GroupFindings(
                    topics, MirrorOffsetSync.groups(mirror().with(Mirror.Selection.ALL), source, view()));
            readers.addAll(groups.selected());
            MirrorLocalOffsets here =
                    new MirrorLocalOffsetReader(context, topics.links().keySet()).read();
            return Stream.concat(groups.all(here, refusedGroups), groups.ofChangelogs(view()));
        }));
        SourceClusterClient.Settings broker = brokerSettings();
        findings.addAll(
                new BrokerSettingFindings(broker, context.settings().broker().at(topics.image()))
                        .all()
                        .toList());
        List<MirrorFinding> ofAccess = attempt("ACLs", () -> ofAccess(broker, readers));
        // A cluster that is open to all locks nobody out, whatever the source's ACLs are.
        ofAccess.stream()
                .filter(finding ->
                        !finding.isSerious() || context.access().enforced().isPresent())
                .forEach(findings::add);
        return findings;
    }

    private SourceClusterClient.Settings brokerSettings() {
        try {
            return await(source.brokerSettings(view().anyBroker()));
        } catch (RuntimeException failure) {
            return new SourceClusterClient.Settings(
                    Map.of(), Set.of(), MirrorFailures.of(failure).getMessage());
        }
    }

    private Stream<MirrorFinding> ofAccess(SourceClusterClient.Settings broker, List<String> groups) {
        SourceAccess access = readAccess(broker);
        return context.access()
                .enforced()
                .map(here -> new AccessFindings(topics, access, here).all(groups))
                .orElseGet(() -> AccessFindings.ofOpenCluster(access));
    }

    /** It reads passwords only for a mirror that copies them. */
    private SourceAccess readAccess(SourceClusterClient.Settings broker) {
        if (topics.image().mirrors().progress(mirror().name()).access().scope() == FollowedAccess.Scope.USERS) {
            List<AccessEntry> users = MirrorAclSync.read(context, mirror(), source, FollowedAccess.Scope.USERS)
                    .entries();
            return new SourceAccess(users, true, false, true, Optional.empty());
        }
        SourceClusterClient.Acls acls = await(source.acls(view().anyBroker()));
        return new SourceAccess(
                List.copyOf(acls.rules()),
                false,
                !acls.areEnforced() || SourceAccess.isOpenWithoutAcl(broker),
                atSource.isSourceLograft() || SourceAccess.hasOtherLogins(broker),
                source.principal());
    }

    /** A running mirror copies the registry now, as its next round would. Once it has ended, the ids are this cluster's. */
    List<MirrorFinding> ofSchemas() {
        Optional<MirrorSchemaCopier> copier = mirror().state() == Mirror.State.RUNNING
                ? context.sources().schemas(mirror().source())
                : Optional.empty();
        return attempt(
                FindingKind.SCHEMAS,
                () -> ofSchemas(copier.map(schemas -> await(schemas.copyAll())).orElse(List.of())).stream());
    }

    /** Takes the notes of a copy of the source's registry, if the mirror has one. */
    List<MirrorFinding> ofSchemas(List<String> notes) {
        SchemaFindings schemas = new SchemaFindings(topics);
        return (mirror().source().registryUrl().isEmpty() ? schemas.withoutRegistry(view()) : schemas.ofCopy(notes))
                .toList();
    }

    /** Watches the source's ends for a few seconds, if any topic is still mirrored. */
    List<MirrorFinding> ofProducers() {
        return attempt("producers", () -> {
            List<String> names = comparableTopics();
            MirrorSourceTopicAdmin admin = new MirrorSourceTopicAdmin(mirror(), source, names);
            SortedMap<TopicPartition, Long> before = admin.offsets(view(), SourceClusterClient.Edge.HIGH_WATERMARK);
            Task.sleep(names.stream().anyMatch(topics::isMirrored) ? WATCH_MS : 0);
            ChangeOverActions.SourceEnds now = admin.ends();
            ProducerFindings producers = new ProducerFindings(
                    topics,
                    admin.producers(view()),
                    knownRules(),
                    context.clock().wallMs());
            return Stream.concat(producers.ofMirrored(before, now), producers.ofPromoted(now.highWatermarks()));
        });
    }

    /** Looks only for what the source has got since an earlier change-over of some topics, which needs no watching. */
    List<MirrorFinding> ofRecordsLeftBehind() {
        List<String> names = comparableTopics().stream()
                .filter(name -> !topics.isMirrored(name))
                .toList();
        return names.isEmpty()
                ? List.of()
                : attempt("producers", () -> {
                    MirrorSourceTopicAdmin admin = new MirrorSourceTopicAdmin(mirror(), source, names);
                    return new ProducerFindings(
                                    topics,
                                    admin.producers(view()),
                                    knownRules(),
                                    context.clock().wallMs())
                            .ofPromoted(admin.ends().highWatermarks());
                });
    }

    private List<String> comparableTopics() {
        return topics.links().keySet().stream()
                .filter(name -> view().topics().containsKey(name) && !atSource.isCopyAtSource(name))
                .filter(name -> view().replacement(mirror(), topics.links().get(name), name)
                        .isEmpty())
                .toList();
    }

    /** The ACLs only help to name producers, and {@link #ofClients} reports if they cannot be read. */
    private List<AccessRule> knownRules() {
        try {
            return await(source.acls(view().anyBroker())).rules();
        } catch (RequestFailedException unreadable) {
            return List.of();
        }
    }

    private static List<MirrorFinding> attempt(String part, Supplier<Stream<MirrorFinding>> comparison) {
        try {
            return comparison.get().toList();
        } catch (RuntimeException failure) {
            return List.of(
                    FindingKind.notCompared(part, MirrorFailures.of(failure).getMessage(), TRY_AGAIN));
        }
    }

    private Mirror mirror() {
        return topics.mirror();
    }

    private SourceClusterMetadata view() {
        return atSource.view();
    }
}
