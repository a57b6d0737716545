package io.lograft.bench.wide;

import io.lograft.bench.cluster.BenchEnvironment;
import java.io.IOException;

/** A program that some rows need, and that the build does not bring. */
enum OutsideProgram {
    KCAT("kcat", "apt-get install kcat", "command -v kcat"),
    CC("a C compiler", "apt-get install gcc", "command -v cc"),
    CONFLUENT_KAFKA(
            "confluent-kafka", "apt-get install python3-confluent-kafka", "examples/python-with confluent_kafka"),
    PYTHON_GRPC(
            "gRPC for Python",
            "apt-get install python3-grpcio python3-protobuf",
            "examples/python-with grpc google.protobuf"),
    KAFKAJS(
            "KafkaJS",
            "examples/kafka/build node",
            "command -v node && test -d examples/kafka/node/node_modules/kafkajs"),
    CHROMIUM(
            "Chromium with Playwright",
            "apt-get install chromium && npm --prefix it-tests/src/test/console ci",
            "command -v chromium && command -v node && test -d it-tests/src/test/console/node_modules/playwright-core");

    final String title;
    final String installation;
    private final String probe;

    OutsideProgram(String title, String installation, String probe) {
        this.title = title;
        this.installation = installation;
        this.probe = probe;
    }

    boolean isInstalled(BenchEnvironment workbench) throws IOException, InterruptedException {
        return workbench.run("sh", "-c", probe + " || echo missing").lines().noneMatch("missing"::equals);
    }
}
