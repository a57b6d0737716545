package io.lograft.it.transactions;

import io.lograft.it.ClusterProcesses;
import io.lograft.it.Shell;
import io.lograft.it.kafka.ExampleClients;
import io.lograft.it.transactions.TransactionWorker.Client;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The client libraries of the workload, and how each is started. */
final class ClientLibraries {
    /** The last with only the classic flow, and the newest, which uses V2. */
    private static final List<String> KAFKA_VERSIONS = List.of("3.9.2", "4.4.0");

    private ClientLibraries() {}

    /** Those that this machine can run. It prints which are left out, and why. */
    static List<Client> available(ClusterProcesses brokers) throws IOException, InterruptedException {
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

    /** The client's group has the client's name. */
    private static void add(List<Client> clients, String name, String bootstrap, String... program) {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(bootstrap, name));
        clients.add(new Client(clients.size(), name, command));
    }
}
