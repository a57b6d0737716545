package io.lograft.metadata.ratis;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.codec.MetadataReplyCodec;
import io.lograft.metadata.codec.UnknownMetadataFormatException;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.ClusterImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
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
 * are ignored. Any failure means that the state is corrupt or cannot be stored. A failed entry is never skipped:
 * nothing more is applied, and the fatal handler ends the process.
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

        /** The log takes no more entries. */
        void logFailed(Throwable cause);

        /** The server stopped by itself: it was removed from the group, or the process had stood still for too long. */
        void stopped();
    }

    private final Path storeDir;
    private final MetadataCommitListener listener;
    private final Runnable leadershipChanged;
    private final FailureListener failures;
    private final RaftSnapshotStorage checkpoints = new RaftSnapshotStorage();
    private final Object lock = new Object();
    /** Null while paused or closed. Guarded by {@code lock}. */
    private MetadataStore store;

    private volatile ClusterImage image = ClusterImage.empty();
    private volatile boolean isBroken;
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

    /** Index of the newest checkpoint, -1 for none. */
    long checkpointIndex() {
        TermIndex latest = checkpoints.latestPosition();
        return latest == null ? -1 : latest.getIndex();
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        getLifeCycle().startAndTransition(() -> {
            checkpoints.init(storage);
            open();
        });
    }

    /** Opens the store, replaced by the newest checkpoint where that is ahead, and makes the image from it. */
    private void open() throws IOException {
        TermIndex checkpoint;
        synchronized (lock) {
            store = openStore(checkpoints.latestPosition());
            checkpoint = requireCheckpoint();
            if (checkpoint != null && store.position().index() < checkpoint.getIndex()) {
                store.close();
                store = null;
                checkpoints.restoreLatest(storeDir);
                store = MetadataStore.open(storeDir);
            }
            image = requireKnown(load(store));
        }
        // Ratis replays from the checkpoint on; entries that the store already has are skipped then.
        setLastAppliedTermIndex(checkpoint == null ? TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX) : checkpoint);
        listener.onImage(image);
    }

    /**
     * Opens the store. If a power loss has damaged it, it is recreated from the newest checkpoint, or empty if there is
     * none. The Raft log has all later entries.
     */
    private MetadataStore openStore(TermIndex checkpoint) throws IOException {
        try {
            return MetadataStore.open(storeDir);
        } catch (IOException damaged) {
            if (checkpoint != null) {
                LOG.warn(
                        "{}; it is rebuilt from the checkpoint at index {}",
                        damaged.getMessage(),
                        checkpoint.getIndex());
                checkpoints.restoreLatest(storeDir);
            } else if (checkpoints.firstLogIndex() == 0) {
                LOG.warn("{}; it is rebuilt from the Raft log", damaged.getMessage());
                RaftSnapshotStorage.deleteTree(storeDir);
            } else {
                throw incomplete(damaged.getMessage(), damaged);
            }
            return MetadataStore.open(storeDir);
        }
    }

    /**
     * The newest checkpoint; null where the Raft log has everything. Ratis moves the checkpoints away before it puts
     * one of another voter in their place: where the process ended in between, the store has entries that the log
     * lacks.
     */
    private TermIndex requireCheckpoint() throws IOException {
        long firstLogIndex = checkpoints.firstLogIndex();
        if (checkpoints.latestPosition() == null && firstLogIndex > 0) {
            if (store.position().index() + 1 < firstLogIndex) {
                throw incomplete(
                        storeDir + " ends at index " + store.position().index() + ", and the Raft log begins at "
                                + firstLogIndex,
                        null);
            }
            checkpoints.create(store);
        }
        return checkpoints.latestPosition();
    }

    private IOException incomplete(String what, IOException cause) {
        return new IOException(
                what + ". " + QuorumFormation.restartAdvice(RaftGroupMapper.brokerOf(getId()), storeDir.getParent()),
                cause);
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

    static ClusterImage load(MetadataStore store) throws IOException {
        long index = store.position().imageIndex();
        if (index == 0) {
            return ClusterImage.empty();
        }
        List<MetadataRecord> records = new ArrayList<>();
        for (byte[] value : store.records()) {
            records.add(MetadataRecordCodec.fromBytes(value));
        }
        return ClusterImage.empty().apply(index, records);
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
            stop(broken);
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
            decision = MetadataCommandDispatcher.decide(
                    before, at.getIndex(), MetadataCommandCodec.fromBytes(commandBytes));
            after = decision.records().isEmpty()
                    ? before
                    : requireKnown(before.apply(at.getIndex(), decision.records()));
            store.write(
                    new MetadataStore.Position(at.getTerm(), at.getIndex(), after.index()),
                    changes(decision.records()));
            image = after;
        }
        if (!decision.records().isEmpty()) {
            listener.onCommitted(at.getIndex(), before.index(), decision.records(), after);
        }
        return encode(decision.reply());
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
                    || applied.getIndex() < store.position().index()
                    || applied.getIndex() <= 0) {
                return RaftLog.INVALID_LOG_INDEX;
            }
            // Entries of Ratis' own do not reach applyTransaction; the checkpoint covers them, too.
            if (applied.getIndex() > store.position().index()) {
                long imageIndex = store.position().imageIndex();
                store.write(new MetadataStore.Position(applied.getTerm(), applied.getIndex(), imageIndex), List.of());
            }
            checkpoints.create(store);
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
            checkpoints.forceReceived();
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
                store.close();
                store = null;
            }
        }
    }

    /** From now on a stop of the server is intended. */
    void expectClose() {
        isClosing = true;
    }

    private void stop(Throwable broken) {
        if (!isBroken && !isClosing) {
            isBroken = true;
            failures.broken(broken);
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
