package io.lograft.cli.explain;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicListing;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code broker safe-to-stop}: checks whether a broker can stop without affecting clients, for rolling restarts. */
@Command(
        name = "safe-to-stop",
        description = {
            "Exit with status 0 if the broker can stop without affecting clients. Otherwise exit with status 1, and say why.",
            "For scripts that restart one broker after the other."
        },
        footer = {"", "Example:", "  until lograft broker safe-to-stop 2; do sleep 5; done"})
public final class SafeToStopCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "ID", description = "Id of the broker.")
    private int broker;

    @Override
    public Integer call() {
        CliContext context = CliContext.of(spec);
        try (Lograft cluster = context.connect()) {
            Admin admin = cluster.admin();
            List<ClusterDescription.Broker> brokers = admin.describeCluster().brokers();
            if (brokers.stream().noneMatch(known -> known.id() == broker)) {
                throw new LograftException(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + broker);
            }
            List<String> names =
                    admin.listTopics().stream().map(TopicListing::name).toList();
            List<TopicDescription> topics = names.isEmpty() ? List.of() : admin.describeTopics(names);
            if (context.security().isPresent() && isPartial(topics, admin)) {
                throw new LograftException(
                        ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                        "not all topics and their settings were shown; this command needs the role viewer");
            }
            List<String> troubles = BrokerStopSafetyChecker.risks(broker, topics, admin.describeQuorum(), brokers);
            record Safety(int brokerId, boolean safe, List<String> troubles) {}
            context.print(CliCommandResult.of(new Safety(broker, troubles.isEmpty(), troubles), out -> {
                if (troubles.isEmpty()) {
                    out.println("broker " + broker + " can be stopped: clients would notice nothing");
                }
            }));

            if (!troubles.isEmpty()) {
                throw new CliFailure(
                        ErrorCode.UNSAFE_CHANGE.name(),
                        "if broker " + broker + " stopped now, " + String.join("; ", troubles));
            }
            return 0;
        }
    }

    private static boolean isPartial(List<TopicDescription> topics, Admin admin) {
        return topics.size() < admin.describeCluster().topicCount()
                || topics.stream().anyMatch(topic -> topic.configs().isEmpty());
    }
}
