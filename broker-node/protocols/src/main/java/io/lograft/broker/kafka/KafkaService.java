package io.lograft.broker.kafka;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.ConnectionSetup;
import io.lograft.broker.kafka.connection.RequestCosts;
import io.lograft.broker.kafka.connection.RequestHandler;
import io.lograft.broker.kafka.connection.SignIn;
import io.lograft.broker.kafka.connection.UnreadableRequestException;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.NamedPartitions;
import io.lograft.broker.kafka.security.AuthorizedOperations;
import io.lograft.broker.kafka.security.Denials;
import io.lograft.broker.kafka.security.RequestRules;
import io.lograft.broker.service.LeaderWaits;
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
public final class KafkaService {

    private final Map<ApiKeys, RequestHandler> handlers;
    private final KafkaCluster cluster;
    private final ConnectionSetup connections;
    private final LeaderWaits leaderWaits;

    public KafkaService(KafkaHandlerTable table, ConnectionSetup connections, LeaderWaits leaderWaits) {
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
        connections.serve(connection, listener, new RequestHandler() {
            @Override
            public CompletableFuture<Void> prepare(Call call) {
                LeaderWaits waits = call.connection().signIn().isAwaited() ? LeaderWaits.NONE : leaderWaits;
                return waits.before(() -> NamedPartitions.of(call.request(), cluster));
            }

            @Override
            public void handle(Call call) {
                dispatch(call);
            }
        });
    }

    private void dispatch(Call call) {
        RequestHandler handler = handlers.get(call.api());
        if (handler == null) {
            throw new UnreadableRequestException("a request " + call.api().name + ", which is not served here");
        }
        SignIn signIn = call.connection().signIn();
        if (!signIn.isAwaited() && !signIn.admit()) {
            return;
        }
        if (SignIn.REQUESTS.contains(call.api())) {
            handler.handle(call);
        } else if (signIn.admits()) {
            handleAllowed(call, handler);
        }
    }

    private void handleAllowed(Call call, RequestHandler handler) {
        Caller caller = call.caller();
        long startNs = System.nanoTime();
        try {
            if (caller.gatekeeper().mode() != SecurityMode.OPEN) {
                new RequestRules(call).apply();
            }
            RequestCosts.charge(call, cluster);
            AuthorizedOperations.addIfAsked(call);
            handler.handle(call);
        } catch (RefusedException refused) {
            call.answer(Denials.of(call, call.request(), refused.refusal()));
        }
        caller.chargeTime(System.nanoTime() - startNs);
    }
}
