package io.lograft.table.lake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.lograft.broker.remote.config.CloudStoreSettingNames;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.cli.table.IcebergTableKind;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CloudTableFileStoreTest {
    private long nowMs;

    @Test
    void aRequestOutlastsAStoreThatIsBusyForASecond() throws IOException {
        assertThat(CloudTableFileStore.withRetries(() -> answerFrom(1_000), ms -> nowMs += ms))
                .isEqualTo("stored");
    }

    @Test
    void aStoreThatStaysBusyFailsTheRequestWithItsMessage() {
        assertThatIOException()
                .isThrownBy(() -> CloudTableFileStore.withRetries(() -> answerFrom(60_000), ms -> nowMs += ms))
                .withMessage("503 SlowDown");
        assertThat(nowMs).isEqualTo(1_500);
    }

    /** Only the settings are checked, so nothing is sent. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            abfss://lake@acme.dfs.core.windows.net/shop |                        |
            wasbs://lake@acme.blob.core.windows.net     |                        |
            abfss://lake@acme.dfs.example.invalid/shop  | http://127.0.0.1:10000 |
            abfss://lake@acme.dfs.example.invalid/shop  |                        | needs --azure-endpoint
            abfss://Lake@acme.dfs.core.windows.net/shop |                        | --to must be
            abfss://lake@acme.dfs.core.windows.net/../a |                        | --to must be
            """)
    void aPathInAzureDoesNotChooseTheHost(String url, String endpoint, String fault) {
        CloudStoreSettings azure = CloudStoreSettings.pathStyle(
                        Optional.ofNullable(endpoint), Optional.empty(), Optional.of("environment"))
                .withNames(new CloudStoreSettingNames("--to", "--azure-"));
        try (CloudTableFileStore store = new CloudTableFileStore(CloudStoreSettings.NONE, azure)) {
            if (fault == null) {
                assertThat(store.faultWith(url)).isEmpty();
            } else {
                assertThat(store.faultWith(url).orElseThrow()).contains(fault);
            }
        }
    }

    @Test
    void aTableInAzureIsAtItsLocationInEverySpelling() throws IOException {
        TestLake lake = new TestLake();
        new PathIcebergCatalog(lake, "wasbs://lake@acme.blob.core.windows.net/orders", IcebergTableKind.APPEND)
                .load(TestLake.ORIGIN);
        String same = "abfss://lake@acme.dfs.core.windows.net/orders";
        String other = "abfss://lake@other.dfs.core.windows.net/orders";
        Map.copyOf(lake.files)
                .forEach((url, bytes) -> Stream.of(same, other)
                        .forEach(location -> lake.files.put(url.replaceFirst(".*/orders", location), bytes)));

        assertThat(new PathIcebergCatalog(lake, same, IcebergTableKind.APPEND)
                        .load(TestLake.ORIGIN)
                        .iceberg()
                        .location())
                .startsWith("wasbs://");
        assertThatIOException()
                .isThrownBy(() -> new PathIcebergCatalog(lake, other, IcebergTableKind.APPEND).load(TestLake.ORIGIN))
                .withMessageContaining("cannot be moved");
    }

    private String answerFrom(long busyUntilMs) throws ObjectStoreException {
        if (nowMs < busyUntilMs) {
            throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "503 SlowDown");
        }
        return "stored";
    }
}
