package io.lograft.broker.service;

import io.lograft.metadata.codec.CommandCodec;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.control.MetadataControl;
import io.lograft.metadata.control.TopicRules;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the metadata commands of one request for many topics, and sends them to the controller together. No reply
 * completes until a method that ends the batch is called. Used by one thread, for one request.
 */
public final class CommandBatch implements CommandSubmitter {
    /** The most partitions that one request may create, as in Kafka. Each costs the brokers files and memory. */
    public static final int NEW_PARTITIONS_MAX = TopicRules.PARTITIONS_MAX;

    /** Brokers send no heartbeat while they apply an entry of the log, so an entry must not keep them for long. */
    static final int CHANGES_MAX = 100;

    /** Half of what an entry of the log may take. */
    private static final int BYTES_MAX = 256 << 10;

    /** The most commands in flight if the metadata version has no batched command. */
    static final int SINGLES_MAX = 64;

    private record Change(MetadataCommand command, CompletableFuture<CommandReply> reply) {}

    private final ClusterImage image;
    private final CommandSubmitter controller;
    private final List<Change> changes = new ArrayList<>();

    /** Creates an empty batch. {@code image} is this broker's metadata when the request arrives. */
    public CommandBatch(ClusterImage image, CommandSubmitter controller) {
        this.image = image;
        this.controller = controller;
    }

    /** Takes a command that {@link MetadataCommand.ChangeTopics} can hold. */
    @Override
    public CompletableFuture<CommandReply> submit(MetadataCommand command) {
        Change change = new Change(command, new CompletableFuture<>());
        changes.add(change);
        return change.reply();
    }

    /** Ends the batch: sends all commands, or refuses all if they create too many partitions. */
    public void send() {
        if (!refuseIfTooLarge()) {
            sendInTurns(changes);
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
                change.reply().complete(CommandReply.refused(ErrorCode.BUSY, "other topics are created first"));
            }
        }
        sendInTurns(sent);
    }

    /** Ends a batch of commands that add partitions: answers as if they were carried out, and changes nothing. */
    public void validateAdditions() {
        if (!refuseIfTooLarge()) {
            changes.forEach(
                    change -> change.reply().complete(MetadataControl.validateAddition(image, change.command())));
        }
    }

    private boolean refuseIfTooLarge() {
        long partitionCount = changes.stream()
                .mapToLong(change -> newPartitions(change.command()))
                .sum();
        if (partitionCount <= NEW_PARTITIONS_MAX) {
            return false;
        }
        CommandReply refusal = CommandReply.refused(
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
        return partitionCount > 0 && partitionCount <= TopicRules.PARTITIONS_MAX;
    }

    /** Sends one chunk at a time, so that a large request does not crowd out other calls to the controller. */
    private void sendInTurns(List<Change> all) {
        boolean areJoined = image.supports(Feature.BATCHED_TOPIC_CHANGES);
        CompletableFuture<Void> before = CompletableFuture.completedFuture(null);
        for (List<Change> turn : turns(all, areJoined ? CHANGES_MAX : SINGLES_MAX)) {
            before = before.thenCompose(done -> areJoined && turn.size() > 1 ? sendJoined(turn) : sendEach(turn));
        }
        before.exceptionally(failure -> {
            all.forEach(change -> change.reply().completeExceptionally(failure));
            return null;
        });
    }

    private static List<List<Change>> turns(List<Change> all, int countMax) {
        List<List<Change>> turns = new ArrayList<>();
        int bytes = 0;
        for (Change change : all) {
            int size = CommandCodec.toBytes(change.command()).length;
            if (turns.isEmpty() || turns.getLast().size() == countMax || bytes + size > BYTES_MAX) {
                turns.add(new ArrayList<>());
                bytes = 0;
            }
            turns.getLast().add(change);
            bytes += size;
        }
        return turns;
    }

    private CompletableFuture<Void> sendJoined(List<Change> turn) {
        return controller
                .submit(new MetadataCommand.ChangeTopics(
                        turn.stream().map(Change::command).toList()))
                .thenAccept(whole -> {
                    for (int i = 0; i < turn.size(); i++) {
                        turn.get(i)
                                .reply()
                                .complete(
                                        whole.result() instanceof CommandReply.Parts parts
                                                ? parts.replies().get(i)
                                                : whole);
                    }
                });
    }

    private CompletableFuture<Void> sendEach(List<Change> turn) {
        return CompletableFuture.allOf(turn.stream()
                .map(change -> controller.submit(change.command()).thenAccept(change.reply()::complete))
                .toArray(CompletableFuture[]::new));
    }
}
