package io.lograft.broker.queue.service;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.service.SettingChange;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Authorizes the choice of a queue's dead-letter topic, and prepares that topic. Every change of a group's settings
 * passes through this class, over gRPC and Kafka's protocol.
 *
 * <p>The broker copies the queue's records into the dead-letter topic, so the user who chooses that topic needs
 * permission to write to it, and to read the queue's topics. The user is stored with the choice, and must also be
 * allowed to read topics that the queue gains later. {@link AclEvaluator#mayKeepCopying} says what holds for the groups
 * of a token. Thread-safe.
 */
public record DeadLetterTopicAuthorizer(DeadLetterTopicProvisioner topics, QueueOperations queues) {
    private static final String TOPIC_KEY = QueueSettingTable.SHARE_DEAD_LETTER_TOPIC.key();
    private static final String COPY_KEY = QueueSettingTable.SHARE_DEAD_LETTER_COPY.key();
    private static final String CHOOSER_KEY = QueueSettingTable.SHARE_DEAD_LETTER_CHOOSER.key();

    /**
     * A change of a group's settings.
     *
     * @param newTopics those that a new queue will read
     */
    public record Change(
            String queue,
            Map<String, String> set,
            Collection<String> removed,
            List<String> newTopics,
            boolean isValidateOnly) {}

    /** Takes the change to the controller. */
    public interface Submission {
        CompletableFuture<MetadataCommandReply> submit(
                Map<String, String> set, Collection<String> removed, boolean isValidateOnly);
    }

    /**
     * Checks the change, prepares the dead-letter topic, and submits the change. Without a caller no ACLs are checked.
     */
    public CompletableFuture<MetadataCommandReply> change(
            Optional<Caller> caller, Change change, Submission submission) {
        SettingsOwner owner = SettingsOwner.group(change.queue());
        Map<String, String> before = topics.image().get().settings(owner);
        SettingChange plain = SettingChange.of(owner, change.set(), change.removed());
        Optional<Caller> user = caller.filter(one -> !one.identity().isBroker());
        if (user.isPresent()) {
            plain.set().remove(CHOOSER_KEY);
            plain.removed().remove(CHOOSER_KEY);
        }
        Map<String, String> after = new HashMap<>(before);
        after.keySet().removeAll(plain.removed());
        after.putAll(plain.set());
        String name = after.getOrDefault(TOPIC_KEY, "");
        boolean startsCopying =
                !QueueSettingTable.SHARE_DEAD_LETTER_COPY.ofGroup(before).orElse(true)
                        && !before.get(COPY_KEY).equals(after.get(COPY_KEY));
        if (name.isEmpty()) {
            plain.removed().add(CHOOSER_KEY);
        }
        if (name.isEmpty() || !(startsCopying || plain.set().containsKey(TOPIC_KEY))) {
            return submission.submit(plain.set(), plain.removed(), change.isValidateOnly());
        }
        // Tools send all settings again when they change one.
        boolean isChoice = startsCopying
                || !name.equals(before.get(TOPIC_KEY))
                || !change.newTopics().isEmpty();
        return then(
                submission.submit(plain.set(), plain.removed(), true),
                () -> withSources(
                        change,
                        sources -> then(prepare(caller, change, name, sources, isChoice), () -> {
                            user.filter(one -> one.may(Operation.WRITE, Resource.topic(name))
                                            && (isChoice || (!sources.isEmpty() && mayKeepCopying(one, sources, name))))
                                    .ifPresent(chooser -> recordChooser(plain, chooser));
                            return submission.submit(plain.set(), plain.removed(), change.isValidateOnly());
                        })));
    }

    private static boolean mayKeepCopying(Caller user, Collection<String> sources, String name) {
        CallerIdentity stored = user.storedIdentity();
        return sources.stream().allMatch(topic -> user.authorizer().mayKeepCopying(stored, topic, name));
    }

    /** Returns true if the user who chose a queue's dead-letter topic may no longer copy from one of these topics. */
    public static boolean isChooserDenied(BrokerAuthorizer authorizer, String queue, Collection<String> sources) {
        Map<String, String> settings = authorizer.image().settings(SettingsOwner.group(queue));
        String chooser = settings.getOrDefault(CHOOSER_KEY, "");
        String name = settings.getOrDefault(TOPIC_KEY, "");
        return !chooser.isEmpty()
                && !name.isEmpty()
                && !sources.stream()
                        .allMatch(topic -> authorizer.mayKeepCopying(CallerIdentity.parse(chooser), topic, name));
    }

    /** Stores who chose the dead-letter topic, unless the choice needed no permission. */
    private void recordChooser(SettingChange change, Caller chooser) {
        if (chooser.authorizer().isEnforcing()) {
            change.set().put(CHOOSER_KEY, chooser.storedIdentity().text());
        } else {
            change.removed().add(CHOOSER_KEY);
        }
    }

    private static CompletableFuture<MetadataCommandReply> then(
            CompletableFuture<MetadataCommandReply> first, Supplier<CompletableFuture<MetadataCommandReply>> next) {
        return first.thenCompose(reply -> reply.isOk() ? next.get() : first);
    }

    private CompletableFuture<MetadataCommandReply> withSources(
            Change change, Function<SortedSet<String>, CompletableFuture<MetadataCommandReply>> next) {
        return queues.topics(change.queue()).thenCompose(known -> {
            if (known.error() != ErrorCode.NONE) {
                return CompletableFuture.completedFuture(MetadataCommandReply.refused(known.error(), known.message()));
            }
            SortedSet<String> sources = new TreeSet<>(known.topics());
            sources.addAll(change.newTopics());
            return next.apply(sources);
        });
    }

    private CompletableFuture<MetadataCommandReply> prepare(
            Optional<Caller> caller, Change change, String name, SortedSet<String> sources, boolean isChoice) {
        boolean isMissing = topics.image().get().topic(name).isEmpty();
        return caller.filter(any -> isChoice || isMissing)
                .flatMap(user -> refusal(user, change.queue(), sources, name)
                        .or(() ->
                                isMissing ? user.authorize(Operation.CREATE, Resource.topic(name)) : Optional.empty()))
                .map(why -> CompletableFuture.completedFuture(MetadataCommandReply.refused(why.code(), why.message())))
                .orElseGet(() -> topics.prepare(change.queue(), name, sources, change.isValidateOnly()));
    }

    /** The topics of a queue that has none yet are not known, so only a user who may be its worker chooses for it. */
    private static Optional<Failure> refusal(Caller caller, String queue, Collection<String> sources, String name) {
        return caller.authorize(Operation.WRITE, Resource.topic(name))
                .or(() -> sources.isEmpty()
                        ? caller.authorize(Operation.READ, Resource.group(queue))
                        : refusalToRead(caller, queue, sources))
                .or(() -> mayKeepCopying(caller, sources, name)
                        ? Optional.empty()
                        : Optional.of(new Failure(
                                ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                                "dead letters outlast a token, so either "
                                        + caller.identity().principal()
                                        + " or one of their groups must have both rights: read on the topics of queue '"
                                        + queue + "', and write on topic:" + name)));
    }

    /** Returns an error unless the caller may read all these topics. It names no topic that the caller may not see. */
    public static Optional<Failure> refusalToRead(Caller caller, String queue, Collection<String> topics) {
        for (String topic : topics) {
            Optional<Failure> refusal = caller.authorize(Operation.READ, Resource.topic(topic));
            if (refusal.isPresent()) {
                return caller.maySee(topic) || !refusal.get().code().isDenial()
                        ? refusal
                        : Optional.of(new Failure(
                                refusal.get().code(),
                                caller.identity().principal() + " may not read all topics of queue '" + queue + "'"));
            }
        }
        return Optional.empty();
    }
}
