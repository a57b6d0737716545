package io.lograft.metadata.ratis;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.codec.MetadataReplyCodec;
import io.lograft.metadata.codec.UnknownMetadataFormatException;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.ClusterImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;

/**
 * The Raft state machine of the metadata quorum. For each log entry it decodes the command, decides which metadata
 * records it yields, writes them to the on-disk store and the in-memory image, and encodes the reply. All voters reach
 * the same state, because a decision depends only on the command and the image.
 *
 * <p>After a crash, Ratis (the Raft library) replays from the last checkpoint, and entries that the store already has
 * are ignored. A failed entry is never skipped: nothing more is applied. If the store is damaged, it is written again
 * from the image when the voter closes. After any other failure, the fatal handler ends the process.
 *
 * <p>Ratis calls {@code apply…} and {@code takeSnapshot} on its apply thread, but {@code pause} on a network thread, so
 * the store needs a lock.
 */
final class MetadataStateMachine extends BaseStateMachine {

    /**
     * Receives the failures that this voter cannot recover from. Each is called at most once, and not while the server
     * is being closed.
     */
    interface FailureListener {
        /** The state is corrupt or cannot be kept. */
        void broken(Throwable cause);

        /** A file is damaged, which a restart of the voter repairs. */
        void damaged(IOException damage);

        /** The log takes no more entries. */
        void logFailed(Throwable cause);

        /** The server stopped by itself: it was removed from the group, or the process had stood still for too long. */
        void stopped();
    }

    /** The state after an entry at which the voters compare their images. */
    record Mark(long term, long index, ClusterImage image) {}

    private final Path storeDir;
    private final MetadataCommitListener listener;
    private final Runnable leadershipChanged;
    private final FailureListener failures;
    private final RaftSnapshotStorage checkpoints = new RaftSnapshotStorage(this::checkpointDamaged);
    private final Object lock = new Object();
    /** Null while paused or closed. Guarded by {@code lock}. */
    private MetadataStore store;

    private volatile ClusterImage image = ClusterImage.empty();
    private volatile Mark mark;
    /** The last entry with a configuration that Ratis has announced. */
    private volatile LogEntryProto configuration = LogEntryProto.getDefaultInstance();

    private volatile boolean isBroken;
    private volatile boolean isDamaged;
    private volatile boolean isClosing;
    private volatile boolean isStopped;

    MetadataStateMachine(
            Path storeDir, MetadataCommitListener listener, Runnable leadershipChanged, FailureListener failures) {
        this.storeDir = storeDir;
        this.listener = listener;
        this.leadershipChanged = leadershipChanged;
        this.failures = failures;
    }

    /** The newest state. */
    ClusterImage image() {
        return image;
    }

    /** Returns the state after the last no-op or configuration, or else the one that was loaded. */
    Mark mark() {
        return mark;
    }

    /** Index of the newest checkpoint, -1 for none. */
    long checkpointIndex() {
        return checkpoints.latest().map(CheckpointFolder::index).orElse(-1L);
    }

    /** Reads the newest checkpoint, whose table files the store shares, and reports its damage. Any thread. */
    void verifyCheckpoint() throws IOException {
        Optional<CheckpointFolder> latest = checkpoints.latest();
        if (latest.isPresent()) {
            checkpoints.verify(latest.get());
        }
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        getLifeCycle().startAndTransition(() -> {
            checkpoints.init(storage);
            open();
        });
    }

    /** Opens the store, which {@link VoterRecovery} has made no older than the newest checkpoint, and loads the image. */
    private void open() throws IOException {
        synchronized (lock) {
            store = MetadataStore.open(storeDir);
            image = requireKnown(imageOf(store.position(), store.records()));
            mark = new Mark(store.position().term(), store.position().index(), image);
        }
        // Ratis replays from the checkpoint on; entries that the store already has are skipped then.
        setLastAppliedTermIndex(checkpoints
                .latest()
                .map(checkpoint -> TermIndex.valueOf(checkpoint.term(), checkpoint.index()))
                .orElse(TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX)));
        listener.onImage(image);
    }

    /** A voter of an earlier build must not decide commands of a later version. */
    static ClusterImage requireKnown(ClusterImage image) {
        if (image.metadataVersion() > MetadataVersion.LATEST) {
            throw new UnknownMetadataFormatException("the cluster has metadata version " + image.metadataVersion()
                    + ", but this build of Lograft supports only versions up to " + MetadataVersion.LATEST
                    + ": start the build that the broker ran with before, or a later one");
        }
        return image;
    }

    static ClusterImage imageOf(MetadataStore.Position position, List<byte[]> values) {
        return position.imageIndex() == 0
                ? ClusterImage.empty()
                : ClusterImage.empty()
                        .apply(
                                position.imageIndex(),
                                values.stream()
                                        .map(MetadataRecordCodec::fromBytes)
                                        .toList());
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        if (isBroken) {
            return CompletableFuture.failedFuture(new IllegalStateException("the metadata state is broken"));
        }
        try {
            Message reply = apply(TermIndex.valueOf(entry), commandBytes(entry));
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(reply);
        } catch (IOException | RuntimeException e) {
            IllegalStateException broken = new IllegalStateException(
                    "cannot apply metadata entry " + entry.getIndex() + " of term " + entry.getTerm(), e);
            stop(e instanceof DamagedStoreException ? e : broken);
            return CompletableFuture.failedFuture(broken);
        }
    }

    static byte[] commandBytes(LogEntryProto entry) {
        return entry.getStateMachineLogEntry().getLogData().toByteArray();
    }

    private Message apply(TermIndex at, byte[] commandBytes) throws IOException {
        ClusterImage before = image;
        MetadataCommandResult decision;
        ClusterImage after;
        synchronized (lock) {
            // Paused: a checkpoint that covers this entry is about to replace the state. Or applied before a crash.
            if (store == null || at.getIndex() <= store.position().index()) {
                return Message.EMPTY;
            }
            MetadataCommand command = MetadataCommandCodec.fromBytes(commandBytes);
            decision = LogEntryDecider.decide(before, at.getIndex(), command);
            after = decision.records().isEmpty()
                    ? before
                    : requireKnown(before.apply(at.getIndex(), decision.records()));
            store.write(
                    new MetadataStore.Position(at.getTerm(), at.getIndex(), after.index()),
                    changes(decision.records()));
            image = after;
            if (command instanceof MetadataCommand.NoOp) {
                mark = new Mark(at.getTerm(), at.getIndex(), after);
            }
        }
        if (!decision.records().isEmpty()) {
            listener.onCommitted(at.getIndex(), before.index(), decision.records(), after);
        }
        return encode(decision.reply());
    }

    /** Applies an entry that is internal to Ratis. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        LogEntryProto announced = configuration;
        synchronized (lock) {
            try {
                if (!isBroken && store != null && index > store.position().index()) {
                    store.write(
                            new MetadataStore.Position(term, index, image.index()),
                            List.of(),
                            announced.getIndex() == index && announced.hasConfigurationEntry()
                                    ? announced.toByteString()
                                    : store.header().configuration());
                    mark = new Mark(term, index, image);
                }
            } catch (IOException failed) {
                stop(failed);
            }
        }
        super.notifyTermIndexUpdated(term, index);
    }

    static List<MetadataStore.Change> changes(List<MetadataRecord> records) {
        List<MetadataStore.Change> changes = new ArrayList<>(records.size());
        for (MetadataRecord record : records) {
            if (record instanceof MetadataRecord.Removal removal) {
                removal.removedKeys().forEach(key -> changes.add(MetadataStore.Change.remove(key)));
            } else {
                changes.add(MetadataStore.Change.put(record.key(), MetadataRecordCodec.toBytes(record)));
            }
        }
        return changes;
    }

    private static Message encode(MetadataCommandReply reply) {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(MetadataReplyCodec.toBytes(reply));
        return Message.valueOf(bytes);
    }

    /** The barrier: called once everything up to the confirmed index is applied. Answers the image's index. */
    @Override
    public CompletableFuture<Message> query(Message request) {
        ByteBuffer index = ByteBuffer.allocate(Long.BYTES).putLong(0, image.index());
        return CompletableFuture.completedFuture(Message.valueOf(ByteString.copyFrom(index)));
    }

    @Override
    public long takeSnapshot() throws IOException {
        TermIndex applied = getLastAppliedTermIndex();
        synchronized (lock) {
            // While old entries are replayed the store is ahead of the index that Ratis counts as applied.
            if (isBroken
                    || store == null
                    || applied.getIndex() != store.position().index()
                    || applied.getIndex() <= 0) {
                return RaftLog.INVALID_LOG_INDEX;
            }
            try {
                checkpoints.create(store);
            } catch (DamagedStoreException damaged) {
                stop(damaged);
                throw damaged;
            }
        }
        return applied.getIndex();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return checkpoints;
    }

    /** Ratis puts a checkpoint that it got in place right after this, and then deletes the log that it replaces. */
    @Override
    public void pause() {
        try {
            checkpoints.acceptReceived();
        } catch (DamagedStoreException damaged) {
            LOG.warn("the controller has sent a damaged checkpoint, which is ignored: {}", damaged.getMessage());
            throw new UncheckedIOException(damaged);
        } catch (IOException notDurable) {
            stop(notDurable);
            throw new UncheckedIOException("a checkpoint of another voter cannot be kept", notDurable);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        closeStore();
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        checkpoints.refresh();
        checkpoints.latest().orElseThrow().restoreTo(storeDir);
        open();
        getLifeCycle().startAndTransition(() -> LOG.info("{}: continues from {}", getId(), image));
    }

    @Override
    public void close() {
        isClosing = true;
        closeStore();
    }

    private void closeStore() {
        synchronized (lock) {
            if (store != null) {
                MetadataStore.Header header = store.header();
                store.close();
                store = null;
                if (isDamaged && header.position().index() >= 0) {
                    rewriteStore(header);
                }
            }
        }
    }

    /** The image in memory is intact, and may be the only copy of the newest entries that is within reach. */
    private void rewriteStore(MetadataStore.Header header) {
        Path temporary = storeDir.resolveSibling("restoring-" + storeDir.getFileName());
        try {
            VoterFiles.deleteTree(temporary);
            try (MetadataStore fresh = MetadataStore.open(temporary)) {
                fresh.write(header.position(), changes(image.toRecords()), header.configuration());
            }
            VoterFiles.replaceFolder(storeDir, temporary);
        } catch (IOException failed) {
            LOG.warn("cannot write the metadata store again, so the other voters must refill it", failed);
        }
    }

    /** From now on a stop of the server is intended. */
    void expectClose() {
        isClosing = true;
    }

    /** While the store is closed, a checkpoint of another voter is replacing this voter's. */
    private void checkpointDamaged(DamagedStoreException damage) {
        synchronized (lock) {
            if (store != null) {
                stop(damage);
            }
        }
    }

    private void stop(Throwable failure) {
        if (isBroken || isClosing) {
            return;
        }
        isBroken = true;
        if (failure instanceof DamagedStoreException damage) {
            isDamaged = true;
            failures.damaged(damage);
        } else {
            failures.broken(failure);
        }
    }

    @Override
    public void notifyLeaderReady() {
        leadershipChanged.run();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        leadershipChanged.run();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        leadershipChanged.run();
    }

    @Override
    public void notifyConfigurationChanged(long at, long index, RaftConfigurationProto members) {
        configuration = LogEntryProto.newBuilder()
                .setTerm(at)
                .setIndex(index)
                .setConfigurationEntry(members)
                .build();
        leadershipChanged.run();
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
        if (!isBroken && !isClosing) {
            isBroken = true;
            failures.logFailed(new IOException("the Raft log of the metadata quorum cannot be written", cause));
        }
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        if (!isBroken && !isClosing && !isStopped) {
            isStopped = true;
            failures.stopped();
        }
    }
}
