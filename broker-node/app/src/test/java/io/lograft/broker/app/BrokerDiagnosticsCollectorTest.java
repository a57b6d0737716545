package io.lograft.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.monitoring.EventLog;
import io.lograft.model.BrokerId;
import io.lograft.model.SettingValue;
import io.lograft.proto.v1.DiagnoseBrokerResponse;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class BrokerDiagnosticsCollectorTest {
    private static final Map<String, SettingValue> SETTINGS = Map.of(
            "ssl.key.password", new SettingValue("planted one", "--set"),
            "schema.registry.url", new SettingValue("https://bob:planted@registry", "--set"));

    private static DiagnoseBrokerResponse report(Supplier<String> metrics) {
        return new BrokerDiagnosticsCollector(new BrokerId(1), () -> SETTINGS, new EventLog(), metrics, Runnable::run)
                .gather()
                .join();
    }

    @Test
    void noFileHasASecret() {
        Map<String, String> files =
                report(() -> "requests{client_id=\"planted one\"} 1\n").getFilesMap();

        assertThat(files.get("settings.txt")).contains("ssl.key.password=[hidden]", "https://[hidden]@registry");
        assertThat(files.get("threads.txt")).contains("noFileHasASecret");
        assertThat(files.values()).noneMatch(text -> text.contains("planted"));
    }

    @Test
    void aFileThatFailsLeavesTheOthers() {
        DiagnoseBrokerResponse report = report(() -> {
            throw new IllegalStateException("no metrics");
        });

        assertThat(report.getFailuresList()).singleElement().asString().contains("metrics.txt", "no metrics");
        assertThat(report.getFilesMap()).containsKeys("threads.txt", "log.txt").doesNotContainKey("metrics.txt");
    }
}
