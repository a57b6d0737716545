package io.lograft.cli.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.lograft.cli.CommandCatalog;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.RootCommand;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.fake.FakeCluster;
import io.lograft.options.schemas.SchemaExtension;
import io.lograft.testing.LoadBalancedServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("slow")
final class ConsumeDecodeTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private FakeCluster fake;
    private LoadBalancedServer registry;
    private String url;

    @BeforeEach
    void start() {
        fake = new FakeCluster(1);
        registry = LoadBalancedServer.start(ConsumeDecodeTest::answer);
        url = registry.url();
        try (Lograft cluster = Lograft.connect(fake.bootstrap());
                Producer producer = cluster.producer()) {
            cluster.admin().createTopic(NewTopic.of("orders").withPartitions(1).withReplication(1));
            for (String value : new String[] {"6869", "0000000001020e00", "000000000241"}) {
                producer.send(ProducerRecord.of(
                                "orders", new byte[] {'k'}, HexFormat.of().parseHex(value)))
                        .join();
            }
        }
    }

    @AfterEach
    void stop() {
        registry.close();
        fake.close();
    }

    @Test
    void printsJsonWhereItCanAndBytesElsewhere() {
        assertThat(consume("--decode", "--schema-registry", url, "--format", "%k %v"))
                .isZero();
        assertThat(text(out)).isEqualTo("k hi\nk [7]\nk \0\0\0\0\2A\n");
        assertThat(text(err)).contains("the value at offset 2", "the registry has no schema 2");
    }

    @Test
    void addsFieldsToJson() {
        assertThat(consume("--decode", "--schema-registry", url, "--output", "json"))
                .isZero();
        assertThat(text(out))
                .contains(
                        "\"valueDecoded\":[7],\"valueSchema\":{\"id\":\"1\",\"format\":\"AVRO\"",
                        "\"valueDecodeError\":\"the registry has no schema 2\"");
    }

    @Test
    void endsAfterWholeLinesIfTheRegistryFails() {
        assertThat(consume("--decode", "--schema-registry", url + "/wrong", "--format", "%k %v"))
                .isEqualTo(1);
        assertThat(text(out)).isEqualTo("k hi\n");
        assertThat(text(err)).contains("offset 1", "check the URL");
    }

    @Test
    void refusesUnusableOptions() {
        assertThat(consume("--schema-registry", url)).isEqualTo(2);
        assertThat(consume("--decode", "--schema-registry", "registry:8081")).isEqualTo(2);
        assertThat(text(err)).contains("only used with --decode", "must be http://HOST");
    }

    private int consume(String... options) {
        return RootCommand.run(
                CommandCatalog.of(List.of(new SchemaExtension())),
                Stream.concat(Stream.of("consume", "orders", "--until-end"), Stream.of(options))
                        .toArray(String[]::new),
                Map.of("LOGRAFT_BOOTSTRAP", fake.bootstrap()),
                CommandOutputStream.to(out),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private static void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        boolean isKnown = path.equals("/schemas/ids/1");
        String body = isKnown
                ? "{\"schema\":\"{\\\"type\\\":\\\"array\\\",\\\"items\\\":\\\"int\\\"}\"}"
                : path.startsWith("/schemas") ? "{\"error_code\":40403}" : "<h1>Not Found</h1>";
        try (exchange) {
            exchange.sendResponseHeaders(isKnown ? 200 : 404, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
