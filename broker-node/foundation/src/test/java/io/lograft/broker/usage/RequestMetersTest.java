package io.lograft.broker.usage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RequestMetersTest {
    @Test
    void bucketsAreCumulativeAndErrorsAreCountedByName() {
        RequestMeters meters = new RequestMeters();
        meters.ofKafka(0, "Produce").took(1_000_000);
        meters.ofKafka(0, "Produce").took(100_000_000_000L);
        meters.ofKafka(0, "Produce").failed("NOT_ENOUGH_REPLICAS");
        meters.ofGrpc("Fetch").arrived();

        String produce = "{protocol=\"kafka\",request=\"Produce\"";
        assertThat(meters.metrics().lines())
                .contains(
                        "# TYPE lograft_request_seconds histogram",
                        "lograft_request_seconds_bucket" + produce + ",le=\"0.0005\"} 0",
                        "lograft_request_seconds_bucket" + produce + ",le=\"0.001\"} 1",
                        "lograft_request_seconds_bucket" + produce + ",le=\"60\"} 1",
                        "lograft_request_seconds_bucket" + produce + ",le=\"+Inf\"} 2",
                        "lograft_request_seconds_sum" + produce + "} 100.001",
                        "lograft_request_seconds_count" + produce + "} 2",
                        "lograft_request_errors_total" + produce + ",error=\"NOT_ENOUGH_REPLICAS\"} 1",
                        "lograft_requests_total{protocol=\"grpc\",request=\"Fetch\"} 1")
                .noneMatch(line -> line.startsWith("lograft_request_seconds") && line.contains("grpc"));
    }
}
