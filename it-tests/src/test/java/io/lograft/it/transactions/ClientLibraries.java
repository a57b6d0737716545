package io.lograft.it.transactions;

import io.lograft.client.Credentials;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.kafka.ExampleClients;
import io.lograft.it.security.SecureUser;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The client libraries of the workload, and how each is started. */
public final class ClientLibraries {
    /** The last with only the classic flow, and the newest, which uses V2. */
    private static final List<String> KAFKA_VERSIONS = List.of("3.9.2", "4.4.0");

    /** A client library, and the command that runs it as a {@link CommandedClient}. */
    public record Client(int index, String name, List<String> command) {}

    private ClientLibraries() {}

    /** Those that this machine can run. It prints which are left out, and why. */
    public static List<Client> available(ClusterProcesses brokers) throws IOException, InterruptedException {
        List<Client> clients = new ArrayList<>();
        String[] sdk = ExampleClients.java(ClusterProcesses.todaysClassPath(), CommandedSdkClient.class.getName());
        add(clients, "sdk", brokers.bootstrap(), sdk);
        if (ExampleClients.isBuilt("java")) {
            for (String version : KAFKA_VERSIONS) {
                String classPath = ExampleClients.clientOf(version)
                        + File.pathSeparator
                        + Shell.ROOT.resolve("it-tests/target/test-classes");
                String[] program = ExampleClients.java(classPath, CommandedKafkaClient.class.getName());
                add(clients, "java-" + version, brokers.kafkaBootstrap(), program);
            }
        }
        if (ExampleClients.isBuilt("python")) {
            String script = Shell.ROOT
                    .resolve("it-tests/src/test/transactions/commanded_client.py")
                    .toString();
            add(clients, "librdkafka", brokers.kafkaBootstrap(), ExampleClients.python(), script);
        }
        return clients;
    }

    /** The SDK and the Java client of Kafka that the tests have, which both sign in as this user. */
    public static List<Client> signedInAs(SecureUser user) {
        List<Client> clients = new ArrayList<>();
        add(clients, "sdk", user.brokers().bootstrap(), signedIn(user, CommandedSdkClient.class));
        add(clients, "java", user.brokers().kafkaBootstrap(), signedIn(user, CommandedKafkaClient.class));
        return clients;
    }

    private static String[] signedIn(SecureUser user, Class<? extends CommandedClient> main) {
        return Stream.concat(
                        Stream.of("env", Credentials.VARIABLE + "=" + user.files()),
                        Stream.of(ExampleClients.java(ClusterProcesses.todaysClassPath(), main.getName())))
                .toArray(String[]::new);
    }

    /** The client's group has the client's name. */
    private static void add(List<Client> clients, String name, String bootstrap, String... program) {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(bootstrap, name));
        clients.add(new Client(clients.size(), name, command));
    }
}
