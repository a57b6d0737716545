package io.lograft.broker.remote.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AzureCredentialsParserTest {
    private static final String KEY = "hunter22/hunter22+hunter22/hunter2==";
    private static final String SAS = "sp=rwdl&se=2030-01-01T00:00:00Z&sig=hunter22%2B%3D&sr=c";

    @ParameterizedTest
    @ValueSource(
            strings = {
                KEY,
                " " + KEY + "\r\n",
                "DefaultEndpointsProtocol=https;AccountName=acme;AccountKey=" + KEY
                        + ";EndpointSuffix=core.windows.net",
            })
    void aKeyIsFoundAsToolsShowIt(String text) throws AzureCredentialException {
        assertThat(AzureCredentialsParser.parse(List.of(text), "acme"))
                .isEqualTo(new AzureCredential(AzureCredential.Kind.ACCOUNT_KEY, KEY))
                .asString()
                .doesNotContain("hunter22");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                SAS,
                "?" + SAS,
                "sp=rwdl&se=2030-01-01T00:00:00Z&sig=hunter22+%3D&sr=c",
                "BlobEndpoint=https://acme.blob.core.windows.net/;SharedAccessSignature=" + SAS
            })
    void aSasIsFoundAsToolsShowIt(String text) throws AzureCredentialException {
        assertThat(AzureCredentialsParser.parse(List.of(text), "acme"))
                .isEqualTo(new AzureCredential(AzureCredential.Kind.SAS, SAS));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''                                    | must have an account key",
                "hunter22                              | must have an account key",
                "id:hunter22                           | must have an account key",
                "sp=r&se=2030-01-01&sig=               | must have an account key",
                "sp=r&sig=hunter22%                    | a character that a URL must not have",
                "AccountName=other;AccountKey=" + KEY + " | another account than acme",
                "\"" + KEY + "\"                         | without quotes",
                KEY + " # new                          | a comment",
                "AZURE_STORAGE_SAS_TOKEN=" + SAS + "   | the name of a variable",
                "https://acme.blob.core.windows.net/history?" + SAS + " | must have an account key",
                "AccountKey=" + KEY + ";SharedAccessSignature=" + SAS + " | several different"
            })
    void anythingElseIsRefusedWithoutAQuote(String text, String reason) {
        assertThatThrownBy(() -> AzureCredentialsParser.parse(List.of(text), "acme"))
                .isInstanceOf(AzureCredentialException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter22");
    }
}
