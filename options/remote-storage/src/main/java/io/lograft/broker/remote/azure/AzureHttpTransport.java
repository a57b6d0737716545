package io.lograft.broker.remote.azure;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeader;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.util.BinaryData;
import io.lograft.broker.remote.cloud.CloudCallLimits;
import io.lograft.broker.remote.cloud.CloudFailureText;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.routing.DefaultProxyRoutePlanner;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.io.entity.InputStreamEntity;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import reactor.core.publisher.Mono;

/**
 * Sends the requests of Microsoft's library with Apache's HTTP client, which the broker has for S3. The library's own
 * client needs another version of Netty.
 *
 * <p>A request runs on the caller's thread, and is sent once. Redirects are not followed, so credentials reach only
 * the address that the settings name.
 */
final class AzureHttpTransport implements AutoCloseable {
    /** Servers close an idle connection after five seconds or more. A call on a closed one would fail. */
    private static final TimeValue IDLE_MAX = TimeValue.ofSeconds(4);

    /** A larger upload waits for the server's consent. Otherwise a refusal could arrive as a broken connection. */
    private static final int UNANNOUNCED_BYTES_MAX = 1 << 20;

    private final CloseableHttpClient http;

    /** @param proxy empty to connect directly, whatever the variables and Java's properties say */
    AzureHttpTransport(Optional<String> proxy) {
        http = HttpClients.custom()
                .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                        .setMaxConnTotal(CloudCallLimits.CONNECTIONS_MAX)
                        .setMaxConnPerRoute(CloudCallLimits.CONNECTIONS_MAX)
                        .setDefaultConnectionConfig(ConnectionConfig.custom()
                                .setConnectTimeout(Timeout.of(CloudCallLimits.CONNECT_MAX))
                                .setSocketTimeout(Timeout.of(CloudCallLimits.CALL_MAX))
                                .build())
                        .build())
                .setRoutePlanner(
                        proxy.isPresent()
                                ? new DefaultProxyRoutePlanner(HttpHost.create(URI.create(proxy.get())))
                                : new DefaultRoutePlanner(null))
                .setDefaultRequestConfig(RequestConfig.custom()
                        .setAuthenticationEnabled(false)
                        .setProtocolUpgradeEnabled(false)
                        .build())
                .setKeepAliveStrategy((response, context) -> IDLE_MAX)
                .setUserAgent("Lograft")
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .disableContentCompression()
                .disableCookieManagement()
                .build();
    }

    /** Returns a client for the library whose requests have these limits. */
    HttpClient limitedTo(Duration timeout, int answerBytesMax) {
        return request -> Mono.fromCallable(() -> send(request, timeout, answerBytesMax));
    }

    /** Returns once the whole answer has arrived. No message of a failure has the request's query or headers. */
    HttpResponse send(HttpRequest request, Duration timeout, int answerBytesMax) throws IOException {
        HttpUriRequestBase outgoing = translate(request);
        CompletableFuture<Void> deadline =
                new CompletableFuture<Void>().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        deadline.exceptionally(timedOut -> {
            outgoing.cancel();
            return null;
        });
        try {
            return http.execute(outgoing, answer -> receive(request, outgoing, answer, answerBytesMax));
        } catch (IOException | IllegalStateException failed) {
            // The client reports a cancelled request in several ways, depending on how far it had come.
            if (deadline.isCompletedExceptionally()) {
                throw new AzureTransferException(CloudFailureText.TOO_LONG);
            }
            throw new AzureTransferException(failed);
        } finally {
            deadline.complete(null);
        }
    }

    private static HttpUriRequestBase translate(HttpRequest request) throws IOException {
        URI target;
        try {
            target = URI.create(request.getUrl().toString());
        } catch (IllegalArgumentException quotesTheQuery) {
            throw new AzureTransferException("the address has a character that a URL must not have");
        }
        HttpUriRequestBase outgoing =
                new HttpUriRequestBase(request.getHttpMethod().name(), target);
        for (HttpHeader header : request.getHeaders()) {
            if (!header.getName().equalsIgnoreCase("Content-Length")) {
                outgoing.addHeader(header.getName(), header.getValue());
            }
        }
        BinaryData body = request.getBodyAsBinaryData();
        if (body != null) {
            outgoing.setEntity(new InputStreamEntity(body.toStream(), body.getLength(), null));
            if (body.getLength() > UNANNOUNCED_BYTES_MAX) {
                outgoing.addHeader("Expect", "100-continue");
            }
        }
        return outgoing;
    }

    private static HttpResponse receive(
            HttpRequest request, HttpUriRequestBase outgoing, ClassicHttpResponse answer, int bytesMax)
            throws IOException {
        HttpHeaders headers = new HttpHeaders();
        for (Header header : answer.getHeaders()) {
            headers.add(HttpHeaderName.fromString(header.getName()), header.getValue());
        }
        Optional<byte[]> body =
                answer.getEntity() == null ? Optional.of(new byte[0]) : read(answer.getEntity(), bytesMax);
        if (body.isEmpty()) {
            // Otherwise the client would read the rest, to use the connection again.
            outgoing.cancel();
            throw new IOException("the answer has more than the " + bytesMax + " bytes that were expected at most");
        }
        return new AzureHttpResponse(request, answer.getCode(), headers, body.get());
    }

    /** Returns empty if the body is too large. */
    private static Optional<byte[]> read(HttpEntity entity, int bytesMax) throws IOException {
        if (entity.getContentLength() > bytesMax) {
            return Optional.empty();
        }
        InputStream content = entity.getContent();
        if (entity.getContentLength() < 0) {
            byte[] bytes = content.readNBytes(bytesMax);
            return content.read() < 0 ? Optional.of(bytes) : Optional.empty();
        }
        byte[] bytes = new byte[(int) entity.getContentLength()];
        if (content.readNBytes(bytes, 0, bytes.length) < bytes.length) {
            throw new IOException("the answer ended early");
        }
        return Optional.of(bytes);
    }

    @Override
    public void close() {
        http.close(CloseMode.IMMEDIATE);
    }
}
