package io.lograft.broker.remote.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which URLs and endpoints of Azure are accepted, and where they lead. */
final class CloudStoreSettingsTest {
    private static Optional<String> faultWith(String url, String endpoint, String credentials) {
        return CloudStoreSettings.pathStyle(
                        Optional.ofNullable(endpoint), Optional.empty(), Optional.ofNullable(credentials))
                .faultWith(url);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            azure://acme/history          | ''
            azure://acme/history/         | ''
            azure://acme/history//a//b c/ | a/b c/
            azure://acme/history/v1.2     | v1.2/
            """)
    void aUrlHasAnAccountAContainerAndAPrefix(String url, String prefix) {
        assertThat(faultWith(url, null, "instance")).isEmpty();
        assertThat(AzureLocation.of(url)).isEqualTo(new AzureLocation("acme", "history", prefix));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                                                     | https://acme.blob.core.windows.net
            https://acme.blob.core.chinacloudapi.cn/ | https://acme.blob.core.chinacloudapi.cn
            http://127.0.0.1:10000/acme              | http://127.0.0.1:10000/acme
            http://127.0.0.1:10000                   | http://127.0.0.1:10000/acme
            https://gateway/blobs                    | https://gateway/blobs/acme
            """)
    void theEndpointMayNameTheAccountOrLeaveItOut(String endpoint, String accountUrl) {
        assertThat(faultWith("azure://acme/history", endpoint, "web-identity")).isEmpty();
        assertThat(AzureLocation.of("azure://acme/history").accountUrl(Optional.ofNullable(endpoint)))
                .isEqualTo(accountUrl);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            azure://acme                         |                                     | instance | remote.storage.url must be
            azure://Acme/history                 |                                     | instance | remote.storage.url must be
            azure://acme.example.com/history     |                                     | instance | remote.storage.url must be
            azure://acme:hunter22@acme/history   |                                     | instance | remote.storage.url must be
            azure://acme/history/a?sig=hunter22  |                                     | instance | remote.storage.url must be
            azure://acme/history/a/../b          |                                     | instance | remote.storage.url must be
            azure://acme/history/a./b            |                                     | instance | remote.storage.url must be
            azure://acme/history/a\\b            |                                     | instance | remote.storage.url must be
            azure://acme/history                 |                                     |          | needs remote.storage.credentials
            azure://acme/history                 | https://other.blob.core.windows.net | instance | blobs of the account acme
            azure://acme/history                 | https://acme.dfs.core.windows.net   | instance | blobs of the account acme
            azure://acme/history                 | http://gateway                      | instance | must begin with https://
            azure://acme/history                 | http://127.0.0.1.example.com        | instance | must begin with https://
            """)
    void aMistakeNamesItsSettingAndNoSecret(String url, String endpoint, String credentials, String reason) {
        assertThat(faultWith(url, endpoint, credentials).orElseThrow())
                .contains(reason)
                .doesNotContain("hunter22");
    }
}
