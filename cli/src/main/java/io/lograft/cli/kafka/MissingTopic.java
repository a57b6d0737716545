package io.lograft.cli.kafka;

import io.lograft.cli.CliFailure;
import io.lograft.cli.Patience;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * Triggers auto-creation of a missing topic for the Kafka-compatible tools, with a Metadata request as Kafka's clients
 * send it. {@code auto.create.topics.enable} and the ACLs decide. If the topic is not created, the following command
 * reports it as missing.
 */
record MissingTopic(String name) implements Translation.Work {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long RETRY_MS = 100;

    @Override
    public void run(ToolClients clients, PrintStream out) {
        if (!isMissing(clients) || !clients.hasKafkaPort()) {
            return;
        }
        Patience patience = new Patience(PATIENCE);
        try (KafkaPort port = clients.port()) {
            // The broker responds with this error while the topic is being created.
            boolean isWaiting;
            do {
                isWaiting = port.metadata(List.of(name)).errors().get(name) == Errors.LEADER_NOT_AVAILABLE;
            } while (isWaiting && patience.pause(RETRY_MS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliFailure("INTERRUPTED", "topic " + name + " is still being created");
        } catch (IOException e) {
            throw new CliFailure("UNAVAILABLE", "topic " + name + " could not be created: " + e.getMessage());
        }
    }

    private boolean isMissing(ToolClients clients) {
        return clients.lograft().admin().listTopics().stream()
                .noneMatch(topic -> topic.name().equals(name));
    }
}
