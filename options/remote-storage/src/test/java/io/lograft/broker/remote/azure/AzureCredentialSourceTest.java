package io.lograft.broker.remote.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.lograft.broker.remote.cloud.StubServer;
import io.lograft.broker.remote.config.CloudStoreSettingNames;
import io.lograft.broker.remote.config.CloudStoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test begins with the variables of all sources, and the addresses in them are those of a stub on loopback. */
final class AzureCredentialSourceTest {
    private static final String KEY = "A".repeat(86) + "==";
    private static final String RESOURCE = "resource=https%3A%2F%2Fstorage.azure.com%2F";

    @RegisterExtension
    final StubServer issuer = new StubServer();

    @RegisterExtension
    final StubServer proxy = new StubServer();

    @TempDir
    Path directory;

    private final Map<String, String> environment = new HashMap<>();
    private final List<AzureCredentialSource> opened = new ArrayList<>();
    private Instant now = Instant.ofEpochSecond(1_000_000);

    @BeforeEach
    void setAllVariables() throws IOException {
        environment.putAll(Map.of(
                "AZURE_STORAGE_KEY",
                KEY,
                "AZURE_AUTHORITY_HOST",
                issuer.address() + "/",
                "AZURE_TENANT_ID",
                "tenant",
                "AZURE_CLIENT_ID",
                "client",
                "AZURE_FEDERATED_TOKEN_FILE",
                Files.writeString(directory.resolve("token"), "hunter22\n").toString(),
                "IDENTITY_ENDPOINT",
                issuer.address() + "/msi/token",
                "IDENTITY_HEADER",
                "hunter22",
                "AZURE_POD_IDENTITY_AUTHORITY_HOST",
                issuer.address()));
    }

    @AfterEach
    void close() {
        opened.forEach(AzureCredentialSource::close);
    }

    private AzureCredentialSource source(String name) {
        return source(name, Optional.empty());
    }

    private AzureCredentialSource source(String name, Optional<String> proxyUrl) {
        opened.add(AzureCredentialSource.of(
                new CloudStoreSettings(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(name),
                        false,
                        proxyUrl,
                        CloudStoreSettingNames.BROKER),
                "acme",
                environment,
                () -> now));
        return opened.getLast();
    }

    private static String lastingAnHour(String token) {
        return "{\"token_type\": \"Bearer\", \"expires_in\": 3600, \"access_token\": \"" + token + "\"}";
    }

    @Test
    void aFileIsReadForEachRequest() throws Exception {
        Path file = directory.resolve("key");
        AzureCredentialSource source = source("file:" + file);
        assertThatThrownBy(source::resolve).hasMessage(file + " does not exist");

        Files.writeString(file, "\uFEFF" + KEY + "\r\n");
        assertThat(source.resolve().secret()).isEqualTo(KEY);

        Files.writeString(file, "sp=r&sig=new");
        assertThat(source.resolve().secret()).isEqualTo("sp=r&sig=new");
    }

    @ParameterizedTest
    @CsvSource({"AZURE_STORAGE_KEY", "azurestorageaccountkey"})
    void aMountedSecretHasAFileForEachValue(String name) throws Exception {
        AzureCredentialSource source = source("file:" + directory);
        assertThatThrownBy(source::resolve).hasMessageContaining("none of the files AZURE_STORAGE_KEY");

        Files.writeString(directory.resolve(name), KEY);

        assertThat(source.resolve().secret()).isEqualTo(KEY);
    }

    @Test
    void theVariablesMustAgree() throws Exception {
        assertThat(source("environment").resolve().secret()).isEqualTo(KEY);

        environment.put("AZURE_STORAGE_SAS_TOKEN", "sp=r&sig=other");

        assertThatThrownBy(source("environment")::resolve).hasMessageContaining("several different");
    }

    @ParameterizedTest
    @CsvSource({
        "environment, AZURE_STORAGE_KEY",
        "web-identity, AZURE_AUTHORITY_HOST",
        "web-identity, AZURE_FEDERATED_TOKEN_FILE",
        "container, IDENTITY_ENDPOINT",
        "container, IDENTITY_HEADER"
    })
    void aSourceThatLacksAVariableTriesNoOther(String name, String variable) {
        issuer.answers(200, lastingAnHour("of-another-source"));
        environment.remove(variable);

        assertThatThrownBy(source(name)::resolve).hasMessageContaining(variable);
        assertThat(issuer.requests).isEmpty();
    }

    @Test
    void aWorkloadIdentityExchangesTheTokenThatTheFileHasNow() throws Exception {
        issuer.answers(200, lastingAnHour("first"));
        issuer.answers(200, lastingAnHour("second"));
        AzureCredentialSource source = source("web-identity");
        assertThat(issuer.requests).isEmpty();

        assertThat(source.resolve()).isEqualTo(new AzureCredential(AzureCredential.Kind.TOKEN, "first"));
        Files.writeString(directory.resolve("token"), "rotated");
        now = now.plusSeconds(3_290);
        assertThat(source.resolve().secret()).isEqualTo("first");
        now = now.plusSeconds(20);
        assertThat(source.resolve().secret()).isEqualTo("second");

        assertThat(issuer.requests.getFirst().line()).isEqualTo("POST /tenant/oauth2/v2.0/token");
        assertThat(issuer.requests.getFirst().body().split("&", -1))
                .containsExactlyInAnyOrder(
                        "grant_type=client_credentials",
                        "client_id=client",
                        "scope=https%3A%2F%2Fstorage.azure.com%2F.default",
                        "client_assertion_type=urn%3Aietf%3Aparams%3Aoauth%3Aclient-assertion-type%3Ajwt-bearer",
                        "client_assertion=hunter22");
        assertThat(issuer.requests.getLast().body()).endsWith("client_assertion=rotated");
    }

    /** The request is only built, so nothing could reach that host. */
    @Test
    void aWorkloadIdentityIsNotSentUnencrypted() {
        environment.put("AZURE_AUTHORITY_HOST", "http://login.invalid");

        assertThatThrownBy(() -> AzureTokenIssuer.WEB_IDENTITY.request(environment))
                .hasMessageContaining("must begin with https://");
    }

    @Test
    void onlyEntraIdIsAskedThroughTheProxy() throws Exception {
        proxy.answers(200, lastingAnHour("by-proxy"));
        issuer.answers(200, lastingAnHour("direct"));
        issuer.answers(200, lastingAnHour("direct"));
        Optional<String> proxyUrl = Optional.of(proxy.address());

        assertThat(source("instance", proxyUrl).resolve().secret()).isEqualTo("direct");
        assertThat(source("container", proxyUrl).resolve().secret()).isEqualTo("direct");
        assertThat(source("web-identity", proxyUrl).resolve().secret()).isEqualTo("by-proxy");
    }

    @ParameterizedTest
    @CsvSource({
        "instance, /metadata/identity/oauth2/token?api-version=2018-02-01, Metadata, true",
        "container, /msi/token?api-version=2019-08-01, X-IDENTITY-HEADER, hunter22"
    })
    void aManagedIdentityAsksItsService(String name, String target, String header, String value) throws Exception {
        issuer.answers(200, "{\"access_token\": \"old\", \"expires_in\": \"86400\", \"expires_on\": \"1000600\"}");
        issuer.answers(200, lastingAnHour("new"));
        AzureCredentialSource source = source(name);

        assertThat(source.resolve().secret()).isEqualTo("old");
        environment.remove("AZURE_CLIENT_ID");
        now = now.plusSeconds(600);
        assertThat(source.resolve().secret()).isEqualTo("new");

        assertThat(issuer.requests)
                .map(StubServer.Seen::line)
                .containsExactly(
                        "GET " + target + "&" + RESOURCE + "&client_id=client", "GET " + target + "&" + RESOURCE);
        assertThat(issuer.requests.getFirst().headers().getFirst(header)).isEqualTo(value);
    }

    @Test
    void theOldTokenServesWhileTheIssuerFails() throws Exception {
        issuer.answers(200, lastingAnHour("first"));
        issuer.answers(503, "<html>busy</html>");
        issuer.answers(400, "{\"error\": \"invalid_client\", \"error_description\": \"AADSTS70021:\\nnot hunter22\"}");
        issuer.answers(200, lastingAnHour("second"));
        AzureCredentialSource source = source("web-identity");
        source.resolve();

        now = now.plusSeconds(3_500);
        assertThat(source.resolve().secret()).isEqualTo("first");
        assertThat(source.resolve().secret()).isEqualTo("first");
        assertThat(issuer.requests).hasSize(2);

        now = now.plusSeconds(100);
        for (int call = 0; call < 2; call++) {
            assertThatThrownBy(source::resolve).hasMessageEndingWith("HTTP status 400: AADSTS70021: not [hidden]");
        }
        now = now.plusSeconds(2);
        assertThat(source.resolve().secret()).isEqualTo("second");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | {"access_token": "hunter22"}                       | lacks a token or its expiry
            200 | {"access_token": "hunter22                         | lacks a token or its expiry
            200 | {"access_token": "hunter22", "expires_on": "1000"} | check the clock
            307 | ''                                                 | HTTP status 307
            """)
    void anAnswerWithoutAValidTokenIsNotQuotedOrFollowed(int status, String body, String reason) {
        issuer.answers(status, body, "Location", proxy.address());
        proxy.answers(200, lastingAnHour("elsewhere"));

        assertThatThrownBy(source("container")::resolve)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter22");
        assertThat(proxy.requests).isEmpty();
    }

    @Test
    void aValidTokenServesOthersWhileTheIssuerHangs() throws Exception {
        AzureCredentialSource source = source("container");
        issuer.answers(200, lastingAnHour("old"));
        AzureCredential old = source.resolve();
        now = now.plusSeconds(3_500);
        CompletableFuture<HttpExchange> asked = new CompletableFuture<>();
        issuer.reacts(asked::complete);

        try (ExecutorService other = Executors.newSingleThreadExecutor()) {
            Future<AzureCredential> renewing = other.submit(source::resolve);
            HttpExchange unanswered = asked.get(1, TimeUnit.MINUTES);

            assertThat(source.resolve()).isSameAs(old);
            assertThat(renewing).isNotDone();
            unanswered.sendResponseHeaders(503, -1);
            unanswered.close();
        }
    }

    @Test
    void aTokenThatTheAccountRefusesIsReplacedAfterAPause() throws Exception {
        AzureCredentialSource source = source("container");
        issuer.answers(200, lastingAnHour("revoked"));
        issuer.answers(200, lastingAnHour("new"));

        source.refused(source.resolve());

        assertThat(source.resolve().secret()).isEqualTo("revoked");
        now = now.plusSeconds(30);
        assertThat(source.resolve().secret()).isEqualTo("new");
    }
}
