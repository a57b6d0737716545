package io.lograft.broker.remote.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.lograft.broker.remote.cloud.CloudCallLimits;
import io.lograft.broker.remote.cloud.StubServer;
import io.lograft.broker.remote.config.CloudStoreSettingNames;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/** What the store sends, and what it makes of answers that the real servers of the tests never give. */
final class S3StoreTest {
    private static final Map<String, String> KEYS =
            Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "hunter22", "AWS_SESSION_TOKEN", "hunter23");
    private static final List<ByteBuffer> HELLO =
            List.of(StandardCharsets.UTF_8.encode("hel"), StandardCharsets.UTF_8.encode("lo"));

    @RegisterExtension
    final StubServer stub = new StubServer();

    @RegisterExtension
    final StubServer proxy = new StubServer();

    @RegisterExtension
    final ChangedProperties properties = new ChangedProperties();

    private final List<ObjectStore> opened = new ArrayList<>();

    private ObjectStore store() {
        return open(Optional.of(stub.address()), AwsClients.http(Optional.empty()), CloudCallLimits.CALL_MAX);
    }

    private ObjectStore open(Optional<String> endpoint, SdkHttpClient http, Duration callMax) {
        CloudStoreSettings access =
                CloudStoreSettings.pathStyle(endpoint, Optional.of("eu-west-1"), Optional.of("environment"));
        opened.add(new S3Store(BucketAddress.at("s3://history//logs/", access), KEYS, http, callMax));
        return opened.getLast();
    }

    @AfterEach
    void close() {
        opened.forEach(ObjectStore::close);
    }

    @Test
    void anUploadIsOnePlainRequestWithTheChecksumThatAllStoresKnow() throws ObjectStoreException {
        stub.answers(200, "", "ETag", "\"5d41402abc4b2a76b9719d911017c592\"");

        store().put("t/a", HELLO);

        assertThat(stub.requests).singleElement().satisfies(put -> {
            assertThat(put.line()).isEqualTo("PUT /history/logs/t/a");
            assertThat(put.body()).isEqualTo("hello");
            assertThat(put.headers().getFirst("Content-Length")).isEqualTo("5");
            assertThat(put.headers().getFirst("Content-MD5")).isEqualTo("XUFAKrxLKna5cZ2REBfFkg==");
            assertThat(put.headers().getFirst("x-amz-content-sha256")).doesNotStartWith("STREAMING");
            assertThat(put.headers().getFirst("Authorization")).contains("/eu-west-1/s3/");
            assertThat(headerNames(put)).doesNotContain("checksum", "trailer", "content-encoding", "transfer-encoding");
        });
    }

    private static String headerNames(StubServer.Seen request) {
        return request.headers().keySet().toString().toLowerCase(Locale.ROOT);
    }

    @Test
    void aDownloadAsksForItsRangeAndForNoChecksum() throws ObjectStoreException {
        stub.answers(206, "234", "Content-Range", "bytes 2-4/7");

        assertThat(store().get("t/a", 2, 3)).asString().isEqualTo("234");

        assertThat(stub.requests.getFirst().headers().getFirst("Range")).isEqualTo("bytes=2-4");
        assertThat(headerNames(stub.requests.getFirst())).doesNotContain("checksum");
    }

    @Test
    void otherBytesThanThoseAskedForAreNotReturned() {
        stub.answers(200, "0123456");
        stub.reacts(exchange -> {
            exchange.sendResponseHeaders(200, 7);
            exchange.getResponseBody().write(new byte[3]);
            exchange.getResponseBody().flush();
            throw new IOException("the connection breaks");
        });

        assertThatThrownBy(() -> store().get("t/a", 2, 3)).hasMessageContaining("ignored the range");
        assertThatThrownBy(() -> store().get("t/a")).isInstanceOf(ObjectStoreException.class);
    }

    @Test
    void aListingContinuesBeyondShortAndEmptyPages() throws ObjectStoreException {
        stub.answers(200, page(true, "<NextContinuationToken>one</NextContinuationToken>"));
        stub.answers(
                200,
                page(
                        true,
                        "<NextContinuationToken>two</NextContinuationToken>" + entry("logs/t/b")
                                + entry("logs/t/folder/")));
        stub.answers(200, page(false, entry("logs/t/z")));

        assertThat(store().list("t/", "t/a"))
                .containsExactly(new ObjectStore.Listed("t/b", 3), new ObjectStore.Listed("t/z", 3));

        assertThat(stub.requests.get(0).line()).contains("prefix=logs%2Ft%2F", "start-after=logs%2Ft%2Fa");
        assertThat(stub.requests.get(2).line()).contains("continuation-token=two");
    }

    @Test
    void aListingWithOtherKeysThanThoseAskedForFails() {
        ObjectStore store = store();
        for (String wrong : List.of(
                entry("logs/other/a"),
                entry("elsewhere/t/a"),
                "<Contents><Key>logs/t/b</Key></Contents>",
                "<Contents><Size>3</Size></Contents>")) {
            stub.answers(200, page(false, entry("logs/t/a") + wrong));

            assertThatThrownBy(() -> store.list("t/", ""))
                    .as(wrong)
                    .isInstanceOf(ObjectStoreException.class)
                    .hasMessageContaining("check remote.storage.endpoint");
        }
    }

    private static String page(boolean isTruncated, String content) {
        return "<ListBucketResult><IsTruncated>" + isTruncated + "</IsTruncated>" + content + "</ListBucketResult>";
    }

    private static String entry(String key) {
        return "<Contents><Key>" + key + "</Key><Size>3</Size></Contents>";
    }

    @Test
    void aDeletionFailsIfOneObjectIsLeft() {
        stub.answers(200, """
                <DeleteResult>
                  <Error><Key>logs/a</Key><Code>NoSuchKey</Code></Error>
                  <Error><Key>logs/b</Key><Code>AccessDenied</Code><Message>locked</Message></Error>
                </DeleteResult>""");

        assertThatThrownBy(() -> store().delete(List.of("a", "b", "c")))
                .hasMessageContaining("s3:DeleteObject")
                .hasMessageContaining("logs/b is left: locked");

        assertThat(stub.requests.getFirst().headers().getFirst("Content-MD5")).isNotEmpty();
        // For this request the SDK always adds a CRC as well, but as a plain header.
        assertThat(headerNames(stub.requests.getFirst())).doesNotContain("trailer");
    }

    @Test
    void objectsAreDeletedOneByOneIfTheStoreHasNoBatches() throws ObjectStoreException {
        stub.refuses(400, "NotImplemented", "no batches");
        stub.refuses(404, "NoSuchKey", "gone");
        stub.answers(204, "");

        store().delete(List.of("a", "b"));

        assertThat(stub.requests)
                .map(StubServer.Seen::line)
                .endsWith("DELETE /history/logs/a", "DELETE /history/logs/b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            404 | NoSuchKey                    | MISSING     | the object t/a is missing
            404 | NoSuchBucket                 | UNAVAILABLE | the bucket history does not exist
            403 | InvalidAccessKeyId           | UNAVAILABLE | does not know the access key from remote.storage.credentials
            403 | SignatureDoesNotMatch        | UNAVAILABLE | the secret key from remote.storage.credentials
            400 | ExpiredToken                 | UNAVAILABLE | has expired
            403 | AccessDenied                 | UNAVAILABLE | needs the permission s3:GetObject
            400 | AuthorizationHeaderMalformed | UNAVAILABLE | check remote.storage.region, which is eu-west-1
            503 | SlowDown                     | UNAVAILABLE | HTTP status 503, SlowDown
            """)
    void aRefusalIsOneLineWithoutSecretsAndIsNotRetried(
            int status, String code, ObjectStoreException.Kind kind, String reason) {
        stub.refuses(status, code, "you sent\nhunter22 and hunter23");

        ObjectStoreException failure = catchThrowableOfType(ObjectStoreException.class, () -> store().get("t/a"));

        assertThat(failure.kind()).isEqualTo(kind);
        assertThat(failure).hasNoCause().message().contains(reason).doesNotContain("\n", "hunter2");
        assertThat(stub.requests).hasSize(1);
    }

    @Test
    void theErrorForAWrongRegionNamesTheRightOne() {
        stub.refuses(301, "PermanentRedirect", "elsewhere", "x-amz-bucket-region", "us-west-2");

        assertThatThrownBy(() -> store().list("", ""))
                .hasMessageEndingWith("the bucket is in us-west-2, but remote.storage.region is eu-west-1");
    }

    @ParameterizedTest
    @CsvSource({"200, <html>Welcome</html>", "200, Welcome", "200, ''", "401, ''", "404, <html>Not found</html>"})
    void anotherWebServerIsNeitherAnEmptyBucketNorAStore(int status, String page) {
        ObjectStore store = store();
        stub.answers(status, page);
        stub.answers(status, page);

        assertThatThrownBy(() -> store.put("a", HELLO)).hasMessageEndingWith("check remote.storage.endpoint");
        assertThatThrownBy(() -> store.list("", "")).hasMessageEndingWith("check remote.storage.endpoint");
    }

    @Test
    void aCookieOfALoadBalancerIsSentBack() throws ObjectStoreException {
        ObjectStore store = store();
        stub.answers(200, "x");
        stub.answers(200, "x");

        store.get("a");
        store.get("a");

        assertThat(stub.requests.getLast().headers().getFirst("Cookie")).isEqualTo("route=1");
    }

    @ParameterizedTest
    @ValueSource(ints = {301, 302, 307})
    void aRedirectIsNamedAndNotFollowed(int status) {
        ObjectStore store = store();
        stub.balancer.redirect(".*", status, proxy.address());
        proxy.answers(200, "");

        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> store.put("a", HELLO),
                () -> store.get("a"),
                () -> store.get("a", 0, 1),
                () -> store.list("", ""),
                () -> store.delete(List.of("a")))) {
            assertThatThrownBy(call)
                    .hasMessageContaining("redirects to " + proxy.address() + " (status " + status + ")")
                    .hasMessageEndingWith("check remote.storage.endpoint");
        }
        assertThat(proxy.requests).isEmpty();
    }

    @Test
    void aClosedConnectionIsNamedAndFailsOneCall() throws ObjectStoreException {
        ObjectStore store = store();
        stub.answers(200, "x");
        stub.answers(200, "y");
        store.get("a");
        stub.balancer.dropNext(".*");

        assertThatThrownBy(() -> store.get("a")).hasMessageEndingWith("closed the connection without an answer");
        assertThat(store.get("a")).asString().isEqualTo("y");
    }

    @Test
    void anEndpointWithoutAServerIsNamed() {
        stub.stop();

        assertThatThrownBy(() -> store().get("a"))
                .hasMessage("cannot read a in s3://history/logs/ at " + stub.address()
                        + ": cannot connect; start the store, or check remote.storage.endpoint");
    }

    @Test
    void aCallEndsIfTheStoreStalls() {
        ObjectStore store =
                open(Optional.of(stub.address()), AwsClients.http(Optional.empty()), Duration.ofMillis(500));
        stub.reacts(exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write(0);
            exchange.getResponseBody().flush();
        });
        stub.reacts(unread -> {});

        assertThatThrownBy(() -> store.get("a", 0, 100)).hasMessageEndingWith("took too long, and was given up");
        assertThatThrownBy(() -> store.put("a", HELLO)).hasMessageEndingWith("took too long, and was given up");
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void aKeyCannotLeadOutOfThePrefix() {
        assertThatThrownBy(() -> store().delete(List.of("t/../../other"))).hasMessageContaining("leads out of");
    }

    @Test
    void neitherAProxyNorAProfileOfTheMachineIsUsed(@TempDir Path directory) throws Exception {
        Path profiles = Files.writeString(directory.resolve("config"), "[a file that the SDK cannot parse");
        properties.set("aws.configFile", profiles);
        properties.set("aws.sharedCredentialsFile", profiles);
        properties.set(SdkSystemSetting.AWS_EC2_METADATA_SERVICE_ENDPOINT.property(), stub.address());
        properties.set(SdkSystemSetting.AWS_DEFAULTS_MODE.property(), "auto");
        properties.set("http.proxyHost", "localhost");
        properties.set("http.proxyPort", URI.create(stub.address()).getPort());
        properties.set("http.nonProxyHosts", "");
        stub.answers(200, "x");

        store().get("a");

        // A request to a proxy would name the host too.
        assertThat(stub.requests).map(StubServer.Seen::line).containsExactly("GET /history/logs/a");
    }

    @Test
    void withoutAnEndpointTheRegionAloneSaysWhereTheBucketIs() {
        properties.set("aws.endpointUrl", stub.address());
        Unconnected http = new Unconnected();

        assertThatThrownBy(() ->
                        open(Optional.empty(), http, CloudCallLimits.CALL_MAX).get("a"))
                .hasMessageEndingWith("in eu-west-1: the host is unknown; check remote.storage.region");

        assertThat(http.asked)
                .hasHost("history.s3.eu-west-1.amazonaws.com")
                .hasScheme("https")
                .hasPath("/logs/a");
    }

    @ParameterizedTest
    @CsvSource({"false, https://store.test/history/a", "true, https://history.store.test/a"})
    void theBucketIsInThePathOrInTheHostName(boolean isVirtualHosted, String expected) {
        Unconnected http = new Unconnected();
        CloudStoreSettings access = new CloudStoreSettings(
                Optional.of("https://store.test"),
                Optional.empty(),
                Optional.of("environment"),
                isVirtualHosted,
                Optional.empty(),
                CloudStoreSettingNames.BROKER);
        opened.add(new S3Store(BucketAddress.at("s3://history", access), KEYS, http, CloudCallLimits.CALL_MAX));

        assertThatThrownBy(() -> opened.getLast().get("a")).hasMessageContaining("the host is unknown");

        assertThat(http.asked).hasToString(expected);
    }

    /** Notes where a request would go, and opens no socket. */
    private static final class Unconnected implements SdkHttpClient, ExecutableHttpRequest {
        URI asked;

        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            asked = request.httpRequest().getUri();
            return this;
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            throw new UnknownHostException();
        }

        @Override
        public void abort() {}

        @Override
        public void close() {}
    }

    @Test
    void requestsGoThroughTheConfiguredProxy() throws ObjectStoreException {
        proxy.answers(200, "", "ETag", "\"5d41402abc4b2a76b9719d911017c592\"");

        open(Optional.of(stub.address()), AwsClients.http(Optional.of(proxy.address())), CloudCallLimits.CALL_MAX)
                .put("a", HELLO);

        assertThat(proxy.requests)
                .extracting(StubServer.Seen::line)
                .containsExactly("PUT " + stub.address() + "/history/logs/a");
    }
}
