package io.lograft.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import io.lograft.broker.http.HttpEndpoints.State;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MicrometerMetrics;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpEndpointsTest {
    private final MicrometerMetrics metrics = new MicrometerMetrics();
    private volatile State readiness = new State(false, "no session with the controller");
    private HttpEndpoints endpoints;

    @BeforeEach
    void start() throws Exception {
        endpoints = new HttpEndpoints(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Runnable::run,
                () -> new State(true, "ok"),
                () -> readiness,
                detail -> metrics.scrape(),
                exchange -> {},
                HttpHandlers.of(404, new Headers(), ""));
    }

    @AfterEach
    void stop() {
        endpoints.close();
        metrics.close();
    }

    @Test
    void saysWhetherTheProcessWorksAndWhetherItServes() throws Exception {
        assertThat(ask("GET", "/healthz").statusCode()).isEqualTo(200);
        HttpResponse<String> notReady = ask("GET", "/readyz");
        assertThat(notReady.statusCode()).isEqualTo(503);
        assertThat(notReady.body()).isEqualTo("no session with the controller\n");
        readiness = new State(true, "ready");
        assertThat(ask("GET", "/readyz").statusCode()).isEqualTo(200);
    }

    @Test
    void tellsTheMetricsWithTheirValues() throws Exception {
        metrics.produced(3, 700);
        metrics.register(Metric.OFFLINE, () -> 2);
        metrics.flushTook(1_500_000);
        String text = ask("GET", "/metrics").body();
        assertThat(text)
                .contains("lograft_produced_records_total 3.0")
                .contains("lograft_produced_bytes_total 700.0")
                .contains("lograft_offline_partitions 2.0")
                .contains("lograft_flush_seconds_count 1")
                .contains("jvm_memory_used_bytes");
    }

    @Test
    void refusesOtherPathsAndMethods() throws Exception {
        assertThat(ask("GET", "/").statusCode()).isEqualTo(404);
        assertThat(ask("GET", "/healthz/x").statusCode()).isEqualTo(404);
        assertThat(ask("POST", "/metrics").statusCode()).isEqualTo(405);
    }

    @Test
    void answersToHeadWithoutABody() throws Exception {
        assertThat(ask("HEAD", "/readyz").statusCode()).isEqualTo(503);
        HttpResponse<String> healthy = ask("HEAD", "/healthz");
        assertThat(healthy.statusCode()).isEqualTo(200);
        assertThat(healthy.body()).isEmpty();
        assertThat(healthy.headers().firstValue("Content-Length"))
                .hasValueSatisfying(length -> assertThat(length).isNotEqualTo("0"));
    }

    private HttpResponse<String> ask(String method, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + endpoints.port() + path);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .timeout(Duration.ofSeconds(20))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }
}
