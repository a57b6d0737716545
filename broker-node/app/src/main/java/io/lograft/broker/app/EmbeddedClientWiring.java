package io.lograft.broker.app;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.extension.BrokerHooks;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.budget.SimpleApiLimits;
import io.lograft.broker.cluster.SettingChangeListener;
import io.lograft.broker.console.ConsoleAccessPolicy;
import io.lograft.broker.console.ConsoleHandler;
import io.lograft.broker.gateway.EmbeddedClientFactory;
import io.lograft.broker.gateway.EmbeddedConsumerMemoryBudget;
import io.lograft.broker.gateway.LogServiceApi;
import io.lograft.broker.gateway.read.BatchSource;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.OperationsSettingTable;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Creates the features that work as SDK clients of their own broker: the simple API and the console. */
final class EmbeddedClientWiring {
    private final GrpcServiceFactory.Parts parts;
    private final SecurityWiring security;
    private final BatchSource batches;
    private final EmbeddedClientFactory clients;
    private final EmbeddedConsumerMemoryBudget readBudget;

    /** {@code ownAddress} returns the address of the broker's gRPC listener, once that is open. */
    EmbeddedClientWiring(
            GrpcServiceFactory.Parts parts, SecurityWiring security, BatchSource batches, Supplier<String> ownAddress) {
        this.batches = batches;
        this.parts = parts;
        this.security = security;
        clients = new EmbeddedClientFactory(
                ownAddress, security.credentials(), parts.config().operations().rack());
        readBudget = new EmbeddedConsumerMemoryBudget(
                security.transport().admission().budgets());
    }

    EmbeddedClientFactory clients() {
        return clients;
    }

    EmbeddedConsumerMemoryBudget readBudget() {
        return readBudget;
    }

    void addTo(BrokerLifecycle lifecycle, OptionWiring options, Consumer<Throwable> fatal) {
        addSimpleApi(lifecycle, options.hooks(), fatal);
        addConsole(lifecycle, options);
    }

    private void addSimpleApi(BrokerLifecycle lifecycle, BrokerHooks hooks, Consumer<Throwable> fatal) {
        BrokerSettings settings = parts.settings().atStart();
        LogServiceApi service = new LogServiceApi(
                clients,
                batches,
                hooks.simpleApiQueues(),
                security.renewalTickets().renewerWith(parts.peers()),
                limits(settings),
                security.transport().admission().budgets(),
                readBudget,
                security.authorizer().requests().unserved(),
                fatal);
        parts.session().addListener(new SettingChangeListener<>(settings, this::limits, service::limitTo));
        lifecycle.addService(service);
        lifecycle.onStop(StopStage.SESSIONS, service::close);
    }

    private SimpleApiLimits limits(BrokerSettings settings) {
        return SimpleApiLimits.of(settings, parts.config().heap().plan());
    }

    private void addConsole(BrokerLifecycle lifecycle, OptionWiring options) {
        BrokerConfig config = parts.config();
        ConsoleHandler console = new ConsoleHandler(
                new ConsoleAccessPolicy(
                        config.operations().hasConsole(),
                        config.network().http().host(),
                        config.network().advertised().host(),
                        config.operations().consoleHosts(),
                        config.operations().takesRemoteChanges()),
                config.security().consoleSignOn(),
                parts.settings()
                        .atStart()
                        .find(OperationsSettingTable.CONSOLE_CONTACT)
                        .orElse("an administrator"),
                security.httpAuthenticator(),
                clients,
                readBudget,
                options.hooks()::consoleDecoder,
                options.findingRules());
        lifecycle.addRoutes(router -> console.addTo(router, options.consoleRoutes()));
        lifecycle.onStop(StopStage.FRONTS, console::close);
    }
}
