package io.lograft.broker.kafka.share;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.service.QueueOperations;
import io.lograft.broker.queue.service.WorkerSession;
import io.lograft.metadata.setting.QueueSettingTable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * The share sessions of this broker, one for each group and member. A session ends when its member closes it, opens
 * another over a new connection, or loses the connection. The records that the session had acquired are then released.
 * Thread-safe.
 */
final class ShareSessionCache {
    static final int OPENING = 0;
    static final int CLOSING = -1;

    /** A client has one member for each connection. The limit keeps one connection from taking all sessions. */
    static final int PER_CONNECTION_MAX = 100;

    private final QueueOperations queues;
    private final Map<Key, ShareSession> sessions = new HashMap<>();

    /** The sessions by connection number. An entry stays until its connection ends, even if it is empty. */
    private final Map<Long, Set<Key>> keysByConnection = new HashMap<>();

    record Key(String group, String member) {}

    /** The result of looking up a request's session and checking its epoch. */
    sealed interface Entry {}

    record Admitted(ShareSession session) implements Entry {}

    record Rejected(Errors error, String message) implements Entry {}

    ShareSessionCache(QueueOperations queues) {
        this.queues = queues;
    }

    /** Finds or opens the session of a request, and advances its epoch. */
    synchronized Entry enter(KafkaRequestContext call, Key key, int epoch) {
        ShareSession session = sessions.get(key);
        // The last requests of a connection that has ended must not touch the session that the member has opened since.
        boolean isOutdated =
                !call.connection().isOpen() && (epoch == OPENING || session == null || !session.belongsTo(call));
        if (isOutdated || (session == null && epoch != OPENING)) {
            return new Rejected(Errors.SHARE_SESSION_NOT_FOUND, "the member has no share session with this broker");
        }
        if (epoch == OPENING) {
            return open(call, key);
        }
        return epoch == CLOSING || session.advance(epoch)
                ? new Admitted(session)
                : new Rejected(
                        Errors.INVALID_SHARE_SESSION_EPOCH, epoch + " is not the next epoch of the share session");
    }

    private Entry open(KafkaRequestContext call, Key key) {
        ShareSession former = sessions.get(key);
        if (former != null && former.belongsTo(call)) {
            former.restart();
            return new Admitted(former);
        }
        if (former != null) {
            // The answers on the old connection may be lost, and their records with them.
            var _ = close(key, former);
        }

        long connection = call.connection().number();
        int sessionsMax = queues.setting(key.group(), QueueSettingTable.SHARE_SESSIONS_MAX);
        if (sessions.size() >= sessionsMax) {
            return new Rejected(
                    Errors.SHARE_SESSION_LIMIT_REACHED,
                    "the broker has all its share sessions in use: group.share.max.share.sessions is " + sessionsMax);
        }
        if (!keysByConnection.containsKey(connection)) {
            keysByConnection.put(connection, new HashSet<>());
            var _ = call.connection().ended().thenRun(() -> connectionEnded(connection));
        }
        if (keysByConnection.get(connection).size() >= PER_CONNECTION_MAX) {
            return new Rejected(
                    Errors.SHARE_SESSION_LIMIT_REACHED,
                    "a connection has at most " + PER_CONNECTION_MAX + " share sessions");
        }
        ShareSession session = new ShareSession(
                queues.open(key.group(), key.member(), QueueWorkerKind.KAFKA, WorkerSession.Listener.NONE), connection);
        sessions.put(key, session);
        keysByConnection.get(connection).add(key);
        return new Admitted(session);
    }

    /** Completes once the session's records are released. A newer session of the member stays. */
    synchronized CompletableFuture<Void> close(Key key, ShareSession session) {
        if (!sessions.remove(key, session)) {
            return CompletableFuture.completedFuture(null);
        }
        keysByConnection.get(session.connection()).remove(key);
        return session.worker().close();
    }

    /**
     * Closes the session of a denied caller, but only if its connection opened it. So another user cannot close a
     * session this way.
     */
    synchronized void closeOwn(KafkaRequestContext call, Key key) {
        ShareSession session = sessions.get(key);
        if (session != null && session.belongsTo(call)) {
            var _ = close(key, session);
        }
    }

    private synchronized void connectionEnded(long connection) {
        for (Key key : keysByConnection.remove(connection)) {
            var _ = sessions.remove(key).worker().close();
        }
    }
}
