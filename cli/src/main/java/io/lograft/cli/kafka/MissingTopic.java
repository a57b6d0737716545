package io.lograft.cli.kafka;

import io.lograft.cli.CliFailure;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Asks for a topic that does not exist as Kafka's clients do, so {@code auto.create.topics.enable} and the ACLs decide
 * whether it is created. If it is not, the command that follows reports the missing topic.
 */
record MissingTopic(String name) implements Translation.Work {
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long RETRY_MS = 100;

    @Override
    public void run(ToolClients clients, PrintStream out) {
        if (!isMissing(clients) || !clients.hasKafkaPort()) {
            return;
        }
        long deadlineNs = System.nanoTime() + PATIENCE_NS;
        try (KafkaPort port = clients.port()) {
            // This is the answer while the topic is being created.
            while (port.metadata(List.of(name)).errors().get(name) == Errors.LEADER_NOT_AVAILABLE
                    && System.nanoTime() < deadlineNs) {
                Utils.sleep(RETRY_MS);
            }
        } catch (IOException e) {
            throw new CliFailure("UNAVAILABLE", "topic " + name + " could not be created: " + e.getMessage());
        }
    }

    private boolean isMissing(ToolClients clients) {
        return clients.lograft().admin().listTopics().stream()
                .noneMatch(topic -> topic.name().equals(name));
    }
}
