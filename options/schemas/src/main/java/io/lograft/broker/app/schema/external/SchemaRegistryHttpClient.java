package io.lograft.broker.app.schema.external;

import io.lograft.broker.app.schema.ExternalRegistryAddress;
import io.lograft.broker.app.schema.SchemaRegistryUrl;
import io.lograft.broker.schema.ExternalSchemaRegistry;
import io.lograft.broker.schema.SchemaRecordDecoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;

/**
 * An HTTP client for an external, Confluent-compatible schema registry. It tries the URLs in order. Immutable.
 *
 * <p>It follows no redirect, so credentials and requests go only to the configured hosts.
 *
 * @param securityDirectory the certificates and credentials, as {@link ExternalRegistryCredentials} reads them
 */
public record SchemaRegistryHttpClient(List<SchemaRegistryUrl> addresses, Optional<Path> securityDirectory)
        implements ExternalSchemaRegistry {
    private static final int TIMEOUT_MS = 5000;
    private static final int BODY_BYTES_MAX = 4 << 20;

    public static SchemaRegistryHttpClient of(ExternalRegistryAddress address) {
        return new SchemaRegistryHttpClient(address.urls(), address.securityDirectory());
    }

    /** A decoder with a cache of its own. */
    public SchemaRecordDecoder decoder(int payloadBytesMax) {
        return new SchemaRecordDecoder(this, payloadBytesMax, System::nanoTime);
    }

    @Override
    public String fetch(String path) throws IOException {
        List<String> failures = new ArrayList<>();
        boolean isDenied = false;
        for (SchemaRegistryUrl address : addresses) {
            try {
                return fetch(address, path);
            } catch (IOException | IllegalArgumentException failure) {
                failures.add("the schema registry at " + address + " cannot be used: " + explain(failure));
                isDenied |= failure instanceof Denied;
            }
        }
        String message = String.join("; ", failures);
        throw isDenied ? new Denied(message) : new IOException(message);
    }

    private String fetch(SchemaRegistryUrl address, String path) throws IOException {
        HttpURLConnection request = open(address, path);
        try {
            int status = request.getResponseCode();
            return switch (status) {
                case HttpURLConnection.HTTP_OK -> read(request.getInputStream());
                case HttpURLConnection.HTTP_NOT_FOUND -> {
                    if (!read(request.getErrorStream()).contains("error_code")) {
                        throw new IOException("its status 404 is not a registry's; check the URL's port and path");
                    }
                    yield null;
                }
                case HttpURLConnection.HTTP_UNAUTHORIZED ->
                    throw new IOException("the credentials are missing or wrong (status 401); put the files user and"
                            + " password, or token, into the registry's security directory");
                case HttpURLConnection.HTTP_FORBIDDEN -> {
                    // A user may have the right to a schema, but not to the subject that was guessed from the topic.
                    if (!path.contains("&subject=")) {
                        throw new Denied("this user may not read " + path + " (status 403)");
                    }
                    yield null;
                }
                default ->
                    throw new IOException("it answered with status " + status
                            + (status / 100 == 3 ? ", and redirects are not followed" : ""));
            };
        } finally {
            request.disconnect();
        }
    }

    private HttpURLConnection open(SchemaRegistryUrl address, String path) throws IOException {
        HttpURLConnection request =
                (HttpURLConnection) URI.create(address.base() + path).toURL().openConnection();
        request.setConnectTimeout(TIMEOUT_MS);
        request.setReadTimeout(TIMEOUT_MS);
        request.setInstanceFollowRedirects(false);
        request.setRequestProperty("Accept", "application/vnd.schemaregistry.v1+json, application/json");
        Optional<String> authorization = address.userInfo().map(ExternalRegistryCredentials::basic);
        if (securityDirectory.isPresent()) {
            ExternalRegistryCredentials login = new ExternalRegistryCredentials(securityDirectory.get());
            authorization = authorization.isPresent() ? authorization : login.authorization();
            if (request instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(login.sockets());
            }
        }
        authorization.ifPresent(value -> request.setRequestProperty("Authorization", value));
        return request;
    }

    /** The socket's timeout holds for each read, so a response that trickles needs a deadline too. */
    private static String read(InputStream in) throws IOException {
        if (in == null) {
            return "";
        }
        long startNs = System.nanoTime();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        byte[] chunk = new byte[8192];
        for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
            body.write(chunk, 0, count);
            if (body.size() > BODY_BYTES_MAX) {
                throw new IOException("its response has more than " + BODY_BYTES_MAX + " bytes");
            }
            if (System.nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)) {
                throw new SocketTimeoutException();
            }
        }
        return body.toString(StandardCharsets.UTF_8);
    }

    private static String explain(Exception failure) {
        return switch (failure) {
            case SocketTimeoutException _ -> "it did not answer within " + TIMEOUT_MS / 1000 + " s";
            case UnknownHostException _ -> "its host name is unknown";
            case SSLException _
            when String.valueOf(failure.getMessage()).contains("PKIX path building") ->
                "its certificate is not trusted; put its authority as ca.crt into the registry's security directory";
            case SSLException _ -> "TLS failed: " + failure.getMessage();
            default -> failure.getMessage();
        };
    }
}
