package io.lograft.broker.kafka;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.kafka.connection.KafkaAuthenticator;
import io.lograft.broker.kafka.connection.KafkaChannelInitializer;
import io.lograft.broker.kafka.connection.KafkaQuotaCharger;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.connection.UnreadableRequestException;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaRequestPartitionExtractor;
import io.lograft.broker.kafka.security.AuthorizedOperationsReporter;
import io.lograft.broker.kafka.security.KafkaDenialResponseBuilder;
import io.lograft.broker.kafka.security.KafkaRequestAuthorizer;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.LeaderReadinessGate;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.netty.channel.Channel;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Authorizes each Kafka protocol request and dispatches it to its handler, for all listeners of a broker. The
 * counterpart of Kafka's KafkaApis. Thread-safe.
 */
public final class KafkaRequestDispatcher {
    /**
     * The requests whose change is computed from this broker's metadata, such as the ACLs that match a filter. They
     * wait for a barrier, because a broker that lags would leave something out and still report success.
     */
    private static final Set<ApiKeys> NEED_FRESH_METADATA = Set.of(
            ApiKeys.DELETE_ACLS,
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS);

    private final Map<ApiKeys, KafkaRequestHandler> handlers;
    private final Map<ApiKeys, KafkaRequestAuthorizer.Rule> addedRules;
    private final KafkaMetadataView cluster;
    private final KafkaChannelInitializer connections;
    private final LeaderReadinessGate leaderWaits;
    private final FreshMetadataBarrier barrier;

    public KafkaRequestDispatcher(
            KafkaHandlerTable table,
            KafkaChannelInitializer connections,
            LeaderReadinessGate leaderWaits,
            FreshMetadataBarrier barrier) {
        this.handlers = table.toMap();
        this.addedRules = table.addedRules();
        this.cluster = table.cluster();
        this.connections = connections;
        this.leaderWaits = leaderWaits;
        this.barrier = barrier;
    }

    /** Returns the API keys that have a handler. */
    Set<ApiKeys> served() {
        return EnumSet.copyOf(handlers.keySet());
    }

    /** Starts serving the requests of a new connection. Listeners are numbered from 0. */
    void serve(Channel connection, int listener) {
        connections.serve(connection, listener, new KafkaRequestHandler() {
            // True if the barrier of the call that is handled next has failed. Set before that call may begin.
            private volatile boolean mayBeStale;

            @Override
            public CompletableFuture<Void> prepare(KafkaRequestContext call) {
                boolean needsAuthentication = call.connection().authenticator().needsAuthentication();
                mayBeStale = false;
                if (!needsAuthentication && NEED_FRESH_METADATA.contains(call.api())) {
                    return barrier.pass().exceptionally(failure -> {
                        mayBeStale = true;
                        return null;
                    });
                }
                LeaderReadinessGate waits = needsAuthentication ? LeaderReadinessGate.NONE : leaderWaits;
                return waits.whenReady(() -> KafkaRequestPartitionExtractor.of(call.request(), cluster));
            }

            @Override
            public void handle(KafkaRequestContext call) {
                dispatch(call, mayBeStale);
            }
        });
    }

    private void dispatch(KafkaRequestContext call, boolean mayBeStale) {
        KafkaRequestHandler handler = handlers.get(call.api());
        if (handler == null) {
            throw new UnreadableRequestException("a request " + call.api().name + ", which is not served here");
        }
        KafkaAuthenticator authenticator = call.connection().authenticator();
        if (!authenticator.needsAuthentication() && !authenticator.admit()) {
            return;
        }
        if (KafkaAuthenticator.REQUESTS.contains(call.api())) {
            handler.handle(call);
        } else if (authenticator.checkCredentials()) {
            handleAllowed(call, mayBeStale ? KafkaRequestDispatcher::refuseAsStale : handler);
        }
    }

    private void handleAllowed(KafkaRequestContext call, KafkaRequestHandler handler) {
        Caller caller = call.caller();
        long startNs = System.nanoTime();
        try {
            if (caller.authorizer().mode() != SecurityMode.OPEN) {
                new KafkaRequestAuthorizer(call, addedRules).apply();
            }
            KafkaQuotaCharger.charge(call, cluster);
            AuthorizedOperationsReporter.addIfRequested(call);
            handler.handle(call);
        } catch (RequestFailedException refused) {
            call.respond(KafkaDenialResponseBuilder.of(call, call.request(), refused.refusal()));
        }
        caller.chargeTime(System.nanoTime() - startNs);
    }

    private static void refuseAsStale(KafkaRequestContext call) {
        Failure why = new Failure(
                ErrorCode.CONTROLLER_UNAVAILABLE,
                "nothing was changed, because no controller confirmed that this broker's metadata is current");
        call.respond(KafkaDenialResponseBuilder.of(call, call.request(), why));
    }
}
