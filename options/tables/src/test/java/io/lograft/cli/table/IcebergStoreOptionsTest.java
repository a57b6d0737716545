package io.lograft.cli.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class IcebergStoreOptionsTest {
    private static IcebergStoreOptions options(String line) {
        return CommandLine.populateCommand(new IcebergStoreOptions(), line.split(" ", -1));
    }

    private static IcebergTableDestination to(String url) {
        return IcebergTableDestination.of(url, null, "lograft");
    }

    @ParameterizedTest
    @CsvSource({
        "azure://acme/lake, abfss://lake@acme.dfs.core.windows.net",
        "azure://acme/lake//shop/, abfss://lake@acme.dfs.core.windows.net/shop",
        "abfss://lake@acme.dfs.core.chinacloudapi.cn/shop/, abfss://lake@acme.dfs.core.chinacloudapi.cn/shop"
    })
    void aTableInAzureIsSpelledAsItsReadersDo(String typed, String location) {
        assertThat(to(typed).nameOf("orders")).isEqualTo(location + "/orders");
    }

    @ParameterizedTest
    @CsvSource({"azure://acme", "azure://acme/lake?sig=hunter22", "azure://acme/lake/shop?sig=hunter22"})
    void aWrongUrlIsNotRepeated(String typed) {
        assertThatThrownBy(() -> to(typed))
                .hasMessageContaining("azure://ACCOUNT/CONTAINER/PREFIX")
                .hasMessageNotContaining("hunter22");
    }

    @Test
    void theOptionsOfTheOtherCloudAreRefused() {
        assertThatThrownBy(() -> options("--s3-endpoint http://store").requireFitting(to("azure://acme/lake")))
                .hasMessageContaining("use --azure-endpoint");
        assertThatThrownBy(() -> options("--azure-credentials instance").requireFitting(to("s3://lake")))
                .hasMessageContaining("need --to azure://");
    }

    @Test
    void neitherCloudGetsTheOthersAddressOrSource() {
        IcebergStoreOptions options = options("--s3-credentials instance");

        assertThat(options.s3(Map.of("AWS_ENDPOINT_URL", "http://store")))
                .isEqualTo(new IcebergExportParameters.StoreAccess(
                        Optional.of("http://store"), Optional.empty(), "instance"));
        assertThat(options.azure())
                .isEqualTo(new IcebergExportParameters.StoreAccess(Optional.empty(), Optional.empty(), "environment"));
    }
}
