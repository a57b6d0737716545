package io.lograft.broker.service;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the metadata commands of one request for many topics, and sends them to the controller together. The
 * commands' futures complete only after a method such as {@link #send} ends the batch. Each instance serves one
 * request, on one thread.
 */
public final class TopicCommandBatch implements MetadataCommandSubmitter {
    /** The most partitions that one request may create, as in Kafka. Each costs the brokers files and memory. */
    public static final int NEW_PARTITIONS_MAX = TopicNameAndConfigValidator.PARTITIONS_MAX;

    /** Brokers send no heartbeat while they apply an entry of the log, so an entry must not keep them for long. */
    static final int CHANGES_MAX = 100;

    /** Half of what an entry of the log may take. */
    private static final int BYTES_MAX = 256 << 10;

    private record Change(MetadataCommand command, CompletableFuture<MetadataCommandReply> reply) {}

    private final ClusterImage image;
    private final MetadataCommandSubmitter controller;
    private final List<Change> changes = new ArrayList<>();

    /** Creates an empty batch. {@code image} is this broker's metadata when the request arrives. */
    public TopicCommandBatch(ClusterImage image, MetadataCommandSubmitter controller) {
        this.image = image;
        this.controller = controller;
    }

    /** Takes a command that {@link MetadataCommand.ChangeTopics} can hold. */
    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        Change change = new Change(command, new CompletableFuture<>());
        changes.add(change);
        return change.reply();
    }

    /** Ends the batch: sends all commands, or refuses all if they create too many partitions. */
    public void send() {
        if (!refuseIfTooLarge()) {
            sendInChunks(changes);
        }
    }

    /** Ends the batch: sends the commands up to the limit of new partitions, and refuses the others as BUSY. */
    public void sendUpToTheLimit() {
        List<Change> sent = new ArrayList<>();
        long partitionCount = 0;
        for (Change change : changes) {
            partitionCount += newPartitions(change.command());
            if (partitionCount <= NEW_PARTITIONS_MAX) {
                sent.add(change);
            } else {
                change.reply().complete(MetadataCommandReply.refused(ErrorCode.BUSY, "other topics are created first"));
            }
        }
        sendInChunks(sent);
    }

    /** Ends a batch of commands that add partitions: answers as if they were carried out, and changes nothing. */
    public void validateAdditions() {
        if (!refuseIfTooLarge()) {
            changes.forEach(
                    change -> change.reply().complete(MetadataCommandDispatcher.validate(image, change.command())));
        }
    }

    private boolean refuseIfTooLarge() {
        long partitionCount = changes.stream()
                .mapToLong(change -> newPartitions(change.command()))
                .sum();
        if (partitionCount <= NEW_PARTITIONS_MAX) {
            return false;
        }
        MetadataCommandReply refusal = MetadataCommandReply.refused(
                ErrorCode.POLICY_VIOLATION,
                "the request asks for " + partitionCount + " new partitions, and one request may create at most "
                        + NEW_PARTITIONS_MAX + "; split it into several requests");
        changes.forEach(change -> change.reply().complete(refusal));
        return true;
    }

    /**
     * Returns how many partitions a command creates. That is 0 if its count or name is invalid, so that it gets its
     * specific error.
     */
    private int newPartitions(MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.CreateTopic create ->
                toCreate(
                        create.name(),
                        create.partitionCount() == 0 ? create.defaults().partitionCount() : create.partitionCount());
            case MetadataCommand.PlaceTopic place ->
                toCreate(place.topic().name(), place.replicas().size());
            case MetadataCommand.AddPartitions add ->
                image.topic(add.name())
                        .filter(topic -> isPossible(add.partitionCount()))
                        .map(topic -> Math.max(
                                0, add.partitionCount() - topic.partitions().size()))
                        .orElse(0);
            case MetadataCommand.PlacePartitions place -> newPartitions(place.partitions());
            default -> 0;
        };
    }

    private int toCreate(String name, int partitionCount) {
        return isPossible(partitionCount) && image.topic(name).isEmpty() ? partitionCount : 0;
    }

    private static boolean isPossible(int partitionCount) {
        return partitionCount > 0 && partitionCount <= TopicNameAndConfigValidator.PARTITIONS_MAX;
    }

    /** Sends one chunk at a time, so that a large request does not crowd out other calls to the controller. */
    private void sendInChunks(List<Change> all) {
        CompletableFuture<Void> before = CompletableFuture.completedFuture(null);
        for (List<Change> chunk : chunks(all)) {
            before = before.thenCompose(done -> chunk.size() > 1 ? sendJoined(chunk) : sendAlone(chunk.getFirst()));
        }
        before.exceptionally(failure -> {
            all.forEach(change -> change.reply().completeExceptionally(failure));
            return null;
        });
    }

    private static List<List<Change>> chunks(List<Change> all) {
        List<List<Change>> chunks = new ArrayList<>();
        int bytes = 0;
        for (Change change : all) {
            int size = MetadataCommandCodec.toBytes(change.command()).length;
            if (chunks.isEmpty() || chunks.getLast().size() == CHANGES_MAX || bytes + size > BYTES_MAX) {
                chunks.add(new ArrayList<>());
                bytes = 0;
            }
            chunks.getLast().add(change);
            bytes += size;
        }
        return chunks;
    }

    private CompletableFuture<Void> sendJoined(List<Change> chunk) {
        return controller
                .submit(new MetadataCommand.ChangeTopics(
                        chunk.stream().map(Change::command).toList()))
                .thenAccept(whole -> {
                    for (int i = 0; i < chunk.size(); i++) {
                        chunk.get(i)
                                .reply()
                                .complete(
                                        whole.result() instanceof MetadataCommandReply.Parts parts
                                                ? parts.replies().get(i)
                                                : whole);
                    }
                });
    }

    private CompletableFuture<Void> sendAlone(Change change) {
        return controller.submit(change.command()).thenAccept(change.reply()::complete);
    }
}
