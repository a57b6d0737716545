package io.lograft.broker.access;

import io.lograft.access.AccessEntry;
import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.access.login.CredentialAuthenticator;
import io.lograft.broker.concurrent.Clock;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A gatekeeper whose entries and time a test sets. The user admin is the super user. */
public final class TestAccess implements Clock {
    public final List<String> audited = new ArrayList<>();
    public final BrokerAuthorizer authorizer;

    private ClusterImage image = ClusterImage.empty().apply(1, List.of(Founding.record("cluster")));
    private long passedMs;

    public TestAccess(SecurityMode mode) {
        authorizer = new BrokerAuthorizer(mode, Set.of("admin"), () -> image, audited::add, this);
    }

    /** Over other metadata, without threads. */
    public static CredentialAuthenticator logins(SecurityMode mode, Supplier<ClusterImage> image) {
        return new CredentialAuthenticator(
                new BrokerAuthorizer(mode, Set.of("admin"), image, line -> {}, Clock.SYSTEM),
                Optional.empty(),
                Runnable::run,
                Runnable::run);
    }

    public static CallerIdentity user(String name) {
        return CallerIdentity.withoutExpiry(name, CallerIdentity.Proof.CERTIFICATE, "10.0.0.1");
    }

    public static CallerIdentity withToken(String name, String... groups) {
        return CallerIdentity.ofToken(name, TokenGroups.of(List.of(groups)), "10.0.0.1", CallerIdentity.NEVER);
    }

    public void put(AccessEntry... entries) {
        apply(Stream.of(entries)
                .<MetadataRecord>map(MetadataRecord.AccessRecord::new)
                .toList());
    }

    public TopicId createTopic(String name) {
        TopicId id = new TopicId(1, image.index() + 1);
        apply(List.of(MetadataRecord.TopicRecord.neverRestored(id, name, 1, FlushMode.COMMIT, new TreeMap<>(), false)));
        return id;
    }

    /** Gives the cluster a live broker. */
    public void startBroker(BrokerId id) {
        decide(MetadataCommandFixture.registerBroker(
                id, new UUID(0, id.value()), "", new BrokerAddress("host", 7400, ""), List.of(), true));
        decide(new MetadataCommand.UnfenceBroker(image.brokers().get(id).ref(), List.of()));
    }

    private void decide(MetadataCommand command) {
        apply(MetadataCommandDispatcher.decide(image, image.index() + 1, command)
                .records());
    }

    /** The broker has no metadata from now on, as at its start. */
    public void forgetMetadata() {
        image = ClusterImage.empty();
    }

    private void apply(List<MetadataRecord> records) {
        image = image.apply(image.index() + 1, records);
    }

    public Caller caller(String name, String clientId) {
        return Caller.uncounted(authorizer, user(name), clientId, "Test", false);
    }

    public void pass(long ms) {
        passedMs += ms;
    }

    @Override
    public long nowMs() {
        return passedMs;
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis() + passedMs;
    }
}
