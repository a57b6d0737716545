package io.lograft.cli.kafka;

import io.lograft.cli.CliFailure;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * Triggers auto-creation of a missing topic before a Kafka-compatible CLI tool uses it, by sending a Metadata request
 * as Kafka's clients do. The broker creates the topic only if {@code auto.create.topics.enable} and the ACLs allow it.
 * Otherwise the tool later reports the topic as missing.
 */
record AutoCreateTrigger(String name) implements TranslatedKafkaCommand.Work {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long RETRY_MS = 100;

    @Override
    public void run(KafkaToolClients clients, CommandOutputStream out) {
        if (!isMissing(clients) || !clients.hasKafkaPort()) {
            return;
        }
        Deadline deadline = new Deadline(TIMEOUT);
        try (KafkaToolConnection port = clients.port()) {
            // The broker responds with this error while the topic is being created.
            boolean isWaiting;
            do {
                isWaiting = port.metadata(List.of(name)).errors().get(name) == Errors.LEADER_NOT_AVAILABLE;
            } while (isWaiting && deadline.sleep(RETRY_MS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliFailure("INTERRUPTED", "topic " + name + " is still being created");
        } catch (IOException e) {
            throw new CliFailure("UNAVAILABLE", "topic " + name + " could not be created: " + e.getMessage());
        }
    }

    private boolean isMissing(KafkaToolClients clients) {
        return clients.lograft().admin().listTopics().stream()
                .noneMatch(topic -> topic.name().equals(name));
    }
}
