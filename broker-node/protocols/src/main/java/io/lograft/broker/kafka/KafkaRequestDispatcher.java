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
import io.lograft.broker.service.LeaderReadinessGate;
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

    private final Map<ApiKeys, KafkaRequestHandler> handlers;
    private final KafkaMetadataView cluster;
    private final KafkaChannelInitializer connections;
    private final LeaderReadinessGate leaderWaits;

    public KafkaRequestDispatcher(
            KafkaHandlerTable table, KafkaChannelInitializer connections, LeaderReadinessGate leaderWaits) {
        this.handlers = table.toMap();
        this.cluster = table.cluster();
        this.connections = connections;
        this.leaderWaits = leaderWaits;
    }

    /** Returns the API keys that have a handler. */
    Set<ApiKeys> served() {
        return EnumSet.copyOf(handlers.keySet());
    }

    /** Starts serving the requests of a new connection. Listeners are numbered from 0. */
    void serve(Channel connection, int listener) {
        connections.serve(connection, listener, new KafkaRequestHandler() {
            @Override
            public CompletableFuture<Void> prepare(KafkaRequestContext call) {
                LeaderReadinessGate waits = call.connection().authenticator().needsAuthentication()
                        ? LeaderReadinessGate.NONE
                        : leaderWaits;
                return waits.whenReady(() -> KafkaRequestPartitionExtractor.of(call.request(), cluster));
            }

            @Override
            public void handle(KafkaRequestContext call) {
                dispatch(call);
            }
        });
    }

    private void dispatch(KafkaRequestContext call) {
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
            handleAllowed(call, handler);
        }
    }

    private void handleAllowed(KafkaRequestContext call, KafkaRequestHandler handler) {
        Caller caller = call.caller();
        long startNs = System.nanoTime();
        try {
            if (caller.authorizer().mode() != SecurityMode.OPEN) {
                new KafkaRequestAuthorizer(call).apply();
            }
            KafkaQuotaCharger.charge(call, cluster);
            AuthorizedOperationsReporter.addIfRequested(call);
            handler.handle(call);
        } catch (RequestFailedException refused) {
            call.respond(KafkaDenialResponseBuilder.of(call, call.request(), refused.refusal()));
        }
        caller.chargeTime(System.nanoTime() - startNs);
    }
}
