package io.lograft.it.applications;

import io.lograft.client.Lograft;
import io.lograft.testing.TestSize;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.function.Executable;

/**
 * Runs one story side by side for each client and role. {@code -Dapplications.only=python-group,node-queue} chooses them.
 */
final class StoryRunner {
    interface Story {
        void tell(Application application) throws Exception;
    }

    private final String storyName;
    private final Programs programs;
    private final Path root;

    StoryRunner(String storyName, Programs programs, Path root) {
        this.storyName = storyName;
        this.programs = programs;
        this.root = root;
    }

    int applicationCount(List<Role> roles) {
        return roles.stream().mapToInt(role -> clientsOf(role).size()).sum();
    }

    /** Tells the story with each client in each of these roles, and reports all that fail. */
    void run(Lograft cluster, String address, List<Role> roles, Story story) {
        List<Executable> outcomes = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Role role : roles) {
                for (Client client : clientsOf(role)) {
                    String name = nameOf(client, role);
                    Future<?> outcome = threads.submit(() -> {
                        try (Application application = new Application(client, role, name, cluster, programs, root)) {
                            application.connectTo(address);
                            story.tell(application);
                        }
                        return name;
                    });
                    outcomes.add(() -> rethrow(name, outcome));
                }
            }
        }
        Assertions.assertAll(outcomes);
    }

    /** In the gate, the clients take turns: a story has one of them for each role. */
    private List<Client> clientsOf(Role role) {
        List<Client> all = new ArrayList<>(
                Stream.of(Client.values()).filter(client -> client.has(role)).toList());
        String only = System.getProperty("applications.only");
        if (only != null) {
            return all.stream()
                    .filter(client -> List.of(only.split(",")).contains(nameOf(client, role)))
                    .toList();
        }
        Collections.rotate(all, (storyName + role).hashCode());
        return TestSize.of(all.subList(0, 1), all);
    }

    private static String nameOf(Client client, Role role) {
        return (client + "-" + role).toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static void rethrow(String name, Future<?> outcome) throws InterruptedException {
        try {
            outcome.get();
        } catch (ExecutionException failed) {
            throw new AssertionError(name + ": " + failed.getCause().getMessage(), failed.getCause());
        }
    }
}
