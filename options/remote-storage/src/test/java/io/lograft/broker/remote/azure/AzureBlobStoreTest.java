package io.lograft.broker.remote.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.lograft.broker.remote.cloud.CloudCallLimits;
import io.lograft.broker.remote.cloud.CloudObjectStore.NamePage;
import io.lograft.broker.remote.cloud.StubServer;
import io.lograft.broker.remote.config.CloudStoreSettingNames;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the store sends, and what it makes of answers that Azurite never gives. */
@Tag("slow")
final class AzureBlobStoreTest {
    private static final String KEY = "hunter22".repeat(11);
    private static final String SAS = "sp=r&sig=hunter22%2Bhunter22";
    private static final List<ByteBuffer> HELLO =
            List.of(StandardCharsets.UTF_8.encode("hel"), StandardCharsets.UTF_8.encode("lo"));

    @RegisterExtension
    final StubServer stub = new StubServer();

    @RegisterExtension
    final StubServer other = new StubServer();

    private final Map<String, String> environment = new HashMap<>(Map.of("AZURE_STORAGE_KEY", KEY));
    private final List<ObjectStore> opened = new ArrayList<>();
    private String source = "environment";
    private Optional<String> proxy = Optional.empty();
    private Duration callMax = CloudCallLimits.CALL_MAX;
    private InstantSource clock = InstantSource.system();

    private AzureBlobStore store() {
        return open(AzureBlobStore.Use.LOGS);
    }

    private AzureBlobStore open(AzureBlobStore.Use use) {
        CloudStoreSettings access = new CloudStoreSettings(
                Optional.of(stub.address()),
                Optional.empty(),
                Optional.of(source),
                false,
                proxy,
                CloudStoreSettingNames.BROKER);
        AzureBlobStore store = new AzureBlobStore(
                new AzureContainerCaller(
                        AzureContainerAddress.at("azure://acme/history//logs/", access), environment, callMax, clock),
                use);
        opened.add(store);
        return store;
    }

    @AfterEach
    void close() {
        opened.forEach(ObjectStore::close);
    }

    private void tellsItsNamespace(boolean isHierarchical) {
        stub.answers(200, "", "x-ms-is-hns-enabled", Boolean.toString(isHierarchical));
    }

    private void refuses(int status, String code, String message) {
        stub.refuses(status, code, message, "x-ms-error-code", code, "Content-Type", "application/xml");
    }

    /** A name that ends with an asterisk is a folder. */
    private void lists(String marker, String... names) {
        String blobs = Stream.of(names)
                .map(name -> "<Blob><Name>" + name.replace("*", "") + "</Name>"
                        + "<Properties><Content-Length>1</Content-Length></Properties>"
                        + (name.endsWith("*") ? "<Metadata><hdi_isfolder>true</hdi_isfolder></Metadata>" : "")
                        + "</Blob>")
                .collect(Collectors.joining());
        stub.answers(
                200,
                "<EnumerationResults><Blobs>" + blobs + "</Blobs><NextMarker>" + marker
                        + "</NextMarker></EnumerationResults>",
                "Content-Type",
                "application/xml");
    }

    private static ObjectStoreException assertUnavailable(ThrowingCallable call, String reason) {
        ObjectStoreException failure = catchThrowableOfType(ObjectStoreException.class, call);
        assertThat(failure)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter22")
                .hasMessageNotContaining("\n")
                .hasNoCause();
        assertThat(failure.kind()).isEqualTo(ObjectStoreException.Kind.UNAVAILABLE);
        return failure;
    }

    @Test
    void anUploadIsOneSignedRequestWithAChecksumAndWithoutTelemetry() throws ObjectStoreException {
        tellsItsNamespace(false);
        stub.answers(201, "", "ETag", "\"1\"");
        stub.answers(201, "", "ETag", "\"2\"");
        ObjectStore store = store();

        store.put("t/a", HELLO);
        store.put("t/a", HELLO);

        assertThat(stub.requests).hasSize(3).last().satisfies(put -> {
            assertThat(put.line()).isEqualTo("PUT /acme/history/logs%2Ft%2Fa");
            assertThat(put.body()).isEqualTo("hello");
            assertThat(put.headers().getFirst("Content-Length")).isEqualTo("5");
            assertThat(put.headers().getFirst("Content-MD5")).isEqualTo("XUFAKrxLKna5cZ2REBfFkg==");
            assertThat(put.headers().getFirst("Authorization")).startsWith("SharedKey acme:");
            assertThat(put.headers().getFirst("User-Agent")).isEqualTo("Lograft");
        });
    }

    @Test
    void aTokenIsSentAsABearerAndThroughTheProxy() throws ObjectStoreException {
        source = "container";
        environment.putAll(Map.of("IDENTITY_ENDPOINT", stub.address() + "/token", "IDENTITY_HEADER", "secret"));
        proxy = Optional.of(other.address());
        stub.answers(200, "{\"access_token\": \"hunter22\", \"expires_in\": 3600}");
        other.answers(200, "hello", "x-ms-blob-type", "BlockBlob");

        assertThat(store().get("a")).asString().isEqualTo("hello");

        assertThat(other.requests.getFirst().line()).isEqualTo("GET " + stub.address() + "/acme/history/logs%2Fa");
        assertThat(other.requests.getFirst().headers().getFirst("Authorization"))
                .isEqualTo("Bearer hunter22");
    }

    @Test
    void otherBytesThanThoseAskedForAreNotReturned() throws ObjectStoreException {
        stub.answers(200, "0123456", "x-ms-blob-type", "BlockBlob");
        stub.answers(200, "0123456", "x-ms-blob-type", "BlockBlob");
        stub.answers(200, "x".repeat(1 << 17), "x-ms-blob-type", "BlockBlob");
        stub.reacts(exchange -> {
            exchange.sendResponseHeaders(200, 7);
            exchange.getResponseBody().write(new byte[3]);
            exchange.getResponseBody().flush();
            throw new IOException("the connection breaks");
        });

        assertThat(store().get("a", 0, 3)).asString().isEqualTo("012");
        assertUnavailable(() -> store().get("a", 2, 3), "ignored the range");
        assertUnavailable(() -> store().get("a", 0, 3), "the answer has more than");
        assertUnavailable(() -> store().get("a"), "cannot read a in azure://acme/history/logs/ at http://");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            404 | ContainerNotFound                  | false | the container history does not exist; create it, or fix remote.storage.url
            404 | ResourceNotFound                   | false | HTTP status 404, ResourceNotFound: not [hidden]
            403 | AuthenticationFailed               | true  | the account key from remote.storage.credentials=environment is wrong
            403 | AuthorizationFailure               | true  | the account's firewall
            403 | KeyBasedAuthenticationNotPermitted | true  | the account forbids access with its keys
            403 | AuthorizationPermissionMismatch    | false | needs the role Storage Blob Data Contributor
            409 | BlobArchived                       | false | BlobArchived
            503 | ServerBusy                         | false | HTTP status 503, ServerBusy
            """)
    void aRefusalNamesItsCauseAndIsNeitherALossNorRetried(int status, String code, boolean isWrongKey, String reason) {
        ObjectStore store = store();
        tellsItsNamespace(false);
        List<ThrowingCallable> calls = List.of(
                () -> store.list("t/", ""),
                () -> store.put("a", HELLO),
                () -> store.get("a"),
                () -> store.get("a", 1, 1),
                () -> store.delete(List.of("a")));

        for (ThrowingCallable call : calls) {
            refuses(status, code, "not " + KEY + "\nRequestId:1");
            assertThat(assertUnavailable(call, reason).hasWrongCredentials()).isEqualTo(isWrongKey);
        }
        assertThat(stub.requests).hasSize(1 + calls.size());
    }

    @Test
    void aSasIsSentInTheQueryAndHiddenInMessages() {
        environment.put("AZURE_STORAGE_KEY", SAS);
        refuses(400, "InvalidUri", "sig=hunter22%2Bhunter22, which is hunter22+hunter22");
        refuses(403, "AuthorizationPermissionMismatch", "no");

        assertUnavailable(() -> store().get("a"), "sig=[hidden], which is [hidden]");
        assertUnavailable(() -> store().delete(List.of("a")), "needs the permission d");

        assertThat(stub.requests.getFirst().line()).endsWith("/logs%2Fa?" + SAS);
    }

    @Test
    void aWrongClockIsNotBlamedOnTheKey() {
        clock = InstantSource.fixed(Instant.EPOCH);
        refuses(403, "AuthenticationFailed", "no");

        assertUnavailable(() -> store().get("a"), "the clocks of this broker and of the store differ");
    }

    @ParameterizedTest
    @CsvSource({
        "200, <html>welcome</html>",
        "200, ''",
        "200, {}",
        "201, ''",
        "404, <html>not found</html>",
        "404, ''",
        "401, ''",
        "416, ''"
    })
    void anotherKindOfServerHasStoredNothingAndLostNothing(int status, String body) {
        AzureBlobStore store = open(AzureBlobStore.Use.TABLES);

        for (ThrowingCallable call : callsOf(store)) {
            stub.answers(status, body);
            assertUnavailable(call, "is not one of Azure Blob Storage; check remote.storage.endpoint");
        }
    }

    private static List<ThrowingCallable> callsOf(AzureBlobStore store) {
        return List.of(
                () -> store.listNames("t/", "", Optional.empty()),
                () -> store.put("a", HELLO),
                () -> store.get("a"),
                () -> store.get("a", 0, 1),
                () -> store.delete(List.of("a")));
    }

    @ParameterizedTest
    @ValueSource(ints = {301, 302, 307})
    void aRedirectIsNamedWithoutItsQueryAndNotFollowed(int status) {
        environment.remove("AZURE_STORAGE_KEY");
        environment.put("AZURE_STORAGE_SAS_TOKEN", SAS);
        stub.balancer.redirect(".*", status, other.address());
        other.answers(200, "");

        for (ThrowingCallable call : callsOf(open(AzureBlobStore.Use.TABLES))) {
            assertUnavailable(call, "redirects to " + other.address() + " (status " + status + ")");
        }
        assertThat(other.requests).isEmpty();
    }

    @Test
    void aClosedConnectionIsNamedAndFailsOneCall() {
        AzureBlobStore store = store();
        refuses(404, "BlobNotFound", "gone");
        stub.balancer.dropNext(".*");

        assertUnavailable(() -> store.get("a"), "closed the connection without an answer");
        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("is missing");
    }

    @Test
    void aStoreThatIsDownIsNamed() {
        stub.stop();

        assertUnavailable(() -> store().get("a"), "cannot connect; start the store, or check remote.storage.endpoint");
    }

    @Test
    void aDownloadThatNeverEndsIsGivenUp() {
        callMax = Duration.ofMillis(200);
        stub.reacts(exchange -> {
            exchange.sendResponseHeaders(206, 2);
            exchange.getResponseBody().write(1);
            exchange.getResponseBody().flush();
        });

        assertUnavailable(() -> store().get("a", 0, 2), "the call took too long");
    }

    @Test
    void aKeyThatWouldNameAnotherBlobIsNotSent() {
        assertThatThrownBy(() -> store().get("a/../../b")).hasMessageContaining("its key leads out of");
        for (String key : List.of("", "a\\..\\b", "a./b")) {
            assertUnavailable(() -> store().delete(List.of("fine", key)), "a name in Azure must not");
        }
        assertThat(stub.requests).isEmpty();
    }

    @Test
    void aListingLeavesOutItsFirstKeyAndPassesShortAndEmptyPages() throws ObjectStoreException {
        tellsItsNamespace(false);
        lists("one", "logs/t/b");
        lists("two");
        lists("three", "logs/t/c");
        lists("", "logs/t/d*", "logs/t/d/", "logs/t/e");

        assertThat(store().list("t/", "t/b")).map(ObjectStore.Listed::key).containsExactly("t/c", "t/e");

        assertThat(stub.requests.get(1).line()).contains("prefix=logs/t/", "startFrom=logs/t/b");
        assertThat(stub.requests.getLast().line()).contains("marker=three");
    }

    @Test
    void aServerThatIgnoresWhereToStartStillGivesAFullPage() throws ObjectStoreException {
        tellsItsNamespace(false);
        lists("one", numbered(0, 1_001));
        lists("two", numbered(1_001, 2_002));

        List<ObjectStore.Listed> page = store().list("", "0499");

        assertThat(page).hasSize(ObjectStore.KEYS_MAX);
        assertThat(page.getFirst().key()).isEqualTo("0500");
        assertThat(page.getLast().key()).isEqualTo("1499");
    }

    private static String[] numbered(int from, int end) {
        return IntStream.range(from, end).mapToObj("logs/%04d"::formatted).toArray(String[]::new);
    }

    @Test
    void aListingThatCannotBeTrustedFails() {
        ObjectStore store = store();
        tellsItsNamespace(false);

        lists("", "logs/t/a", "logs/u/a");
        assertUnavailable(() -> store.list("t/", ""), "is not one of Azure");

        lists("", "logs/t/a/b", "logs/t/a-b");
        assertUnavailable(() -> store.list("t/", ""), "in the order of their names");

        lists("same");
        lists("same");
        assertUnavailable(() -> store.list("t/", ""), "does not say where the listing continues");

        for (String body : List.of("<EnumerationResults><Blobs>", "<ListBucketResult></ListBucketResult>", "")) {
            stub.answers(200, body, "Content-Type", "application/xml");
            assertUnavailable(() -> store.list("t/", ""), "is not one of Azure");
        }
    }

    @Test
    void aHierarchicalNamespaceGetsNoRecordsButServesThoseThatItHas() throws ObjectStoreException {
        ObjectStore store = store();
        refuses(403, "AuthenticationFailed", "no");
        refuses(403, "AuthenticationFailed", "no");
        tellsItsNamespace(true);
        stub.answers(200, "hello", "x-ms-blob-type", "BlockBlob");

        assertUnavailable(() -> store.put("a", HELLO), "is wrong");
        assertUnavailable(() -> store.put("a", HELLO), "hierarchical namespace");
        assertUnavailable(() -> store.list("", ""), "hierarchical namespace");
        assertThat(store.get("a")).asString().isEqualTo("hello");
    }

    @Test
    void anAccountThatMayNotBeAskedIsKnownByItsFolders() throws ObjectStoreException {
        ObjectStore store = store();
        refuses(403, "AuthorizationPermissionMismatch", "no");
        lists("", "logs/t/a");
        lists("", "logs/t*", "logs/t/a");

        assertThat(store.list("t/", "")).hasSize(1);
        assertUnavailable(() -> store.list("", ""), "hierarchical namespace");
        assertUnavailable(() -> store.put("a", HELLO), "hierarchical namespace");
    }

    @Test
    void tablesNeedNoOrderAndSoWorkInEveryNamespace() throws ObjectStoreException {
        AzureBlobStore store = open(AzureBlobStore.Use.TABLES);
        refuses(409, "BlobAlreadyExists", "no");
        lists("next", "logs/t/v*", "logs/t/v/2", "logs/t/v-1");

        assertThat(store.putIfAbsent("t/v-1", HELLO)).isFalse();
        assertThat(store.listNames("t/", "v", Optional.of("from")))
                .isEqualTo(new NamePage(List.of("v/2", "v-1"), Optional.of("next")));

        assertThat(stub.requests.getFirst().headers().getFirst("If-None-Match")).isEqualTo("*");
        assertThat(stub.requests.getLast().line())
                .contains("prefix=logs/t/v", "marker=from")
                .doesNotContain("startFrom");
    }

    @Test
    void aDeletionEndsAtItsFirstFailure() {
        List<String> keys = IntStream.range(0, 100).mapToObj(Integer::toString).toList();
        keys.forEach(key -> refuses(503, "ServerBusy", "no"));

        assertUnavailable(() -> store().delete(keys), "cannot delete 0 in");

        assertThat(stub.requests).hasSizeLessThan(keys.size() / 2);
    }
}
