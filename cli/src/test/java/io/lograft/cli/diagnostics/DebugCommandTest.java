package io.lograft.cli.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.lograft.cli.Main;
import io.lograft.client.fake.FakeCluster;
import io.lograft.proto.v1.DiagnoseBrokerRequest;
import io.lograft.proto.v1.DiagnoseBrokerResponse;
import io.lograft.proto.v1.DiagnosticsServiceGrpc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class DebugCommandTest {
    private static final class Reports extends DiagnosticsServiceGrpc.DiagnosticsServiceImplBase {
        @Override
        public void diagnoseBroker(DiagnoseBrokerRequest request, StreamObserver<DiagnoseBrokerResponse> client) {
            client.onNext(DiagnoseBrokerResponse.newBuilder()
                    .setBrokerId(1)
                    .putFiles("log.txt", "started")
                    .build());
            client.onCompleted();
        }
    }

    @Test
    void aBrokerWithoutBalancerAndRegistryCostsOnlyThoseParts(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("bundle.zip");
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(printed, true, UTF_8);
        try (FakeCluster cluster = new FakeCluster(1, broker -> List.of(new Reports()))) {
            String[] words = {"-b", cluster.bootstrap(), "debug", "bundle", file.toString()};

            assertThat(Main.run(words, Map.of(), stream, stream))
                    .as(() -> printed.toString(UTF_8))
                    .isZero();
        }

        assertThat(printed.toString(UTF_8)).contains("missing: cluster balance status: ", "missing: schema list: ");
        try (ZipFile zip = new ZipFile(file.toFile())) {
            assertThat(zip.stream().map(ZipEntry::getName).map(name -> name.substring(name.indexOf('/') + 1)))
                    .contains("broker-1/log.txt", "cluster-balance-status.txt", "schema-list.txt");
        }
    }
}
