package io.lograft.broker.app;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.extension.BrokerCore;
import io.lograft.broker.app.extension.BrokerExtension;
import io.lograft.broker.app.extension.BrokerHooks;
import io.lograft.broker.console.ConsoleApiRoutes;
import io.lograft.broker.report.FindingRules;
import java.io.IOException;
import java.util.List;

/** Adds the options to a broker, and holds what they give to its core. */
record OptionWiring(List<? extends BrokerExtension> extensions, BrokerHooks hooks, ConsoleApiRoutes consoleRoutes) {
    OptionWiring(List<? extends BrokerExtension> extensions) {
        this(extensions, new BrokerHooks(), new ConsoleApiRoutes());
    }

    void addTo(BrokerCore core) {
        for (BrokerExtension extension : extensions) {
            extension.addTo(core);
            extension.addConsoleRoutes(consoleRoutes);
        }
    }

    List<FindingRules> findingRules() {
        return BrokerExtension.findingRulesOf(extensions);
    }

    /** Without an option for it, a configured store would get neither uploads nor backups. */
    void refuseUnusableStore(BrokerConfig config) throws IOException {
        if (config.remote().url().isPresent() && !hooks.hasTier()) {
            throw new IOException("remote.storage.url is set, but this broker has no option for remote storage");
        }
    }
}
