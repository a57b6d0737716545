package io.lograft.broker.fuzz;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.codec.MetadataReplyCodec;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The metadata of a cluster of two brokers without a quorum: commands are carried out at once, by the real rules. */
public final class FuzzedMetadata {
    public static final String CLUSTER = "cluster";
    public static final BrokerId SELF = new BrokerId(1);
    public static final BrokerId OTHER = new BrokerId(2);

    private volatile ClusterImage image = ClusterImage.empty();
    private Listener listener = (before, records, now) -> {};

    /** Hears of every change. */
    public interface Listener {
        void changed(long before, List<MetadataRecord> records, ClusterImage now);
    }

    /** Registers both brokers. */
    public FuzzedMetadata() {
        apply(List.of(Founding.record(CLUSTER)));
        for (BrokerId id : List.of(SELF, OTHER)) {
            submit(MetadataCommandFixture.registerBroker(
                    id, new UUID(0, id.value()), "", new BrokerAddress("host-" + id, 7400, ""), List.of(), true));
            submit(new MetadataCommand.UnfenceBroker(image.brokers().get(id).ref(), List.of()));
        }
    }

    /** Makes it a cluster that was founded at this metadata version. Only for a test of that version, or of an upgrade. */
    public void useVersion(int version) {
        apply(List.of(Founding.record(CLUSTER, version)));
    }

    /** Makes a topic of two replicas. */
    public void topic(TopicId id, String name, int partitionCount) {
        boolean isInternal = name.startsWith("__");
        submit(new MetadataCommand.CreateTopic(
                id,
                name,
                partitionCount,
                2,
                new TreeMap<>(),
                ConfiguredTopicDefaults.STANDARD.resolve(image),
                0,
                isInternal,
                false,
                false));
        FuzzChecks.check(image.topic(id).isPresent(), "topic " + name);
    }

    /** The broker has no metadata from now on, as at its start. */
    public void forget() {
        image = ClusterImage.empty();
    }

    public void tell(Listener newListener) {
        listener = newListener;
    }

    public ClusterImage image() {
        return image;
    }

    /** Fails unless a snapshot of the metadata gives the same metadata, and every topic could have been made by its name. */
    public void check() {
        List<MetadataRecord> stored = image.toRecords().stream()
                .map(record -> MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(record)))
                .toList();
        ClusterImage restored = ClusterImage.empty().apply(image.index(), stored);
        FuzzChecks.check(restored.equals(image), image + " is not what its snapshot has: " + restored);
        for (TopicImage topic : image.topics()) {
            FuzzChecks.check(
                    TopicNameAndConfigValidator.checkName(topic.name()).isEmpty(),
                    "a topic of the name " + topic.name());
            int count = topic.partitions().size();
            FuzzChecks.check(
                    count > 0 && count <= TopicNameAndConfigValidator.PARTITIONS_MAX,
                    topic.name() + " has " + count + " partitions");
        }
    }

    /** Carries out a command, on its way through the log and back as in a cluster. */
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        MetadataCommandResult decision = MetadataCommandDispatcher.decide(
                image, image.index() + 1, MetadataCommandCodec.fromBytes(MetadataCommandCodec.toBytes(command)));
        MetadataCommandReply told = MetadataReplyCodec.fromBytes(MetadataReplyCodec.toBytes(decision.reply()));
        FuzzChecks.check(told.equals(decision.reply()), "told " + told + " instead of " + decision.reply());
        apply(decision.records());
        return CompletableFuture.completedFuture(decision.reply());
    }

    /** Applies records as they are, for a state that no command makes. */
    public void apply(List<MetadataRecord> records) {
        long before = image.index();
        image = image.apply(before + 1, records);
        listener.changed(before, records, image);
    }
}
