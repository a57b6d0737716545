package io.lograft.table.lake;

import io.lograft.broker.remote.cloud.CloudFailureText;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Optional;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.CloseableHttpResponse;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.iceberg.rest.HTTPClient;

/**
 * Makes a redirect fail a request of Iceberg's client for a REST catalog. By itself, that client would repeat a
 * redirected commit as a GET and take the answer for success, and would send the OAuth secret on to another host.
 */
final class RedirectRefusingClient extends CloseableHttpClient {
    private static final RequestConfig NO_REDIRECTS =
            RequestConfig.custom().setRedirectsEnabled(false).build();

    private final CloseableHttpClient sender;

    private RedirectRefusingClient(CloseableHttpClient sender) {
        this.sender = sender;
    }

    /**
     * Puts this class between Iceberg's client and its connections. Iceberg has neither a property nor a method for
     * that, and a client of our own would have to repeat all its properties for proxies, TLS and retries.
     */
    static HTTPClient installIn(HTTPClient iceberg) {
        try {
            Field sender = HTTPClient.class.getDeclaredField("httpClient");
            sender.setAccessible(true);
            sender.set(iceberg, new RedirectRefusingClient((CloseableHttpClient) sender.get(iceberg)));
            return iceberg;
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("this version of Iceberg keeps its HTTP client elsewhere", changed);
        }
    }

    @Override
    protected CloseableHttpResponse doExecute(HttpHost target, ClassicHttpRequest request, HttpContext context)
            throws IOException {
        HttpClientContext call = HttpClientContext.castOrCreate(context);
        call.setRequestConfig(NO_REDIRECTS);
        ClassicHttpResponse response = sender.executeOpen(target, request, call);
        Optional<String> redirect = CloudFailureText.ofRedirect(
                response.getCode(),
                Optional.ofNullable(response.getFirstHeader("Location")).map(Header::getValue));
        if (redirect.isPresent()) {
            response.close();
            throw new IOException(redirect.get() + "; check --catalog and --catalog-config");
        }
        return CloseableHttpResponse.adapt(response);
    }

    @Override
    public void close(CloseMode mode) {
        sender.close(mode);
    }

    @Override
    public void close() throws IOException {
        sender.close();
    }
}
