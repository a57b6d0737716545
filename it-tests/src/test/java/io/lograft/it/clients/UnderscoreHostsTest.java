package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compose allows host names such as {@code kafka_1}, which URIs and TLS do not. */
@Tag("clients")
@Tag("long")
class UnderscoreHostsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final String SCRIPT = """
        set -e
        trap 'kill $(jobs -p); wait' EXIT
        bin/lograft security init --dir "$DIR/tls" --brokers 1@kafka_1,2@kafka_2.my_net,3@kafka_3
        for id in 1 2 3; do
          port=$((PORT + 10 * id - 10))
          bin/lograft broker start --set broker.id=$id --set security.dir="$DIR/tls" \\
            --set listeners=grpc://127.0.0.1:$port,raft://127.0.0.1:$((port + 1)),http://127.0.0.1:$((port + 2)) \\
            --set metadata.voters=1@kafka_1:$((PORT + 1)),2@kafka_2.my_net:$((PORT + 11)),3@kafka_3:$((PORT + 21)) \\
            --set log.dirs="$DIR/log-$id" --set metadata.dir="$DIR/metadata-$id" >&2 &
        done
        export LOGRAFT_SECURITY=$DIR/tls LOGRAFT_BOOTSTRAP=kafka_1:$PORT
        until bin/lograft topic create orders -r 2 --if-not-exists; do ((SECONDS < 120)); sleep 2; done
        echo first | bin/lograft produce orders
        bin/lograft -b kafka_2.my_net:$((PORT + 10)) consume orders --until-end
        """;

    @Test
    void brokersAndCommandsReachEachOtherByTls(@TempDir Path directory) throws Exception {
        Path hosts =
                Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost kafka_1 kafka_2.my_net kafka_3\n");
        Shell.Result result = Shell.asBuilt()
                .with("LOGRAFT_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts)
                .with("DIR", directory.toString())
                .with("PORT", Integer.toString(FreePorts.forBrokers(3)))
                .run(TIMEOUT, "bash", "-c", SCRIPT);
        assertThat(result.orFail()).endsWith("first\n");
    }
}
