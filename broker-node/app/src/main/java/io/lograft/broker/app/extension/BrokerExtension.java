package io.lograft.broker.app.extension;

import io.lograft.broker.console.ConsoleApiRoutes;
import io.lograft.broker.metrics.MetricDefinition;
import io.lograft.broker.report.FindingRules;
import java.util.List;

/** Connects one option, such as schemas, to a broker. An instance serves one broker. */
public interface BrokerExtension {
    /**
     * Creates the option's runtime, adds its services with their access rules, its start and its stop, and fills its hooks.
     * The broker calls this once before it starts, in the order of the list of options.
     */
    void addTo(BrokerCore core);

    /** Adds the option's routes and pages to the web console. It needs no broker, so that the pages' types can be generated. */
    void addConsoleRoutes(ConsoleApiRoutes routes);

    /** Returns the definitions of the option's metrics, from which the reference is generated. */
    List<MetricDefinition> metrics();

    /** Returns the rules of the option's findings. They need no broker, because the commands apply them too. */
    default List<FindingRules> findingRules() {
        return List.of();
    }

    /** Returns the rules of all these options, in their order. */
    static List<FindingRules> findingRulesOf(List<? extends BrokerExtension> extensions) {
        return extensions.stream()
                .flatMap(extension -> extension.findingRules().stream())
                .toList();
    }
}
