package io.lograft.cli.probe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.client.ClusterProbe;
import io.lograft.client.LograftException;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.Pem;
import io.lograft.client.tls.SecretFile;
import io.lograft.client.tls.TlsFiles;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Writes and reads the probe's records at a broker's {@code rest://} listener, or asks its {@code registry://} listener. Thread-safe. */
record HttpProbeRoute(String address, String topic, Login login) implements ClusterProbe.Route {
    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final int BODY_BYTES_MAX = 1 << 20;
    private static final int ERROR_BYTES_MAX = 2_000;
    private static final int TOO_MANY_REQUESTS = 429;

    /** The TLS sockets and the Authorization header that a security directory gives, with the SDK's precedence. */
    record Login(Optional<SSLSocketFactory> tls, Optional<String> authorization) {
        static Login of(Optional<Path> security) throws IOException {
            return security.isEmpty()
                    ? new Login(Optional.empty(), Optional.empty())
                    : new Login(Optional.of(sockets(security.get())), authorization(security.get()));
        }

        /** The SDK's trust manager cannot check the host of a socket, so the JDK's does. */
        private static SSLSocketFactory sockets(Path directory) throws IOException {
            TlsFiles files = new TlsFiles(directory, content -> {});
            try {
                KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
                authorities.load(null, null);
                for (X509Certificate authority : Pem.certificates(directory.resolve(TlsFiles.AUTHORITIES))) {
                    authorities.setCertificateEntry("authority-" + authorities.size(), authority);
                }
                TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
                trust.init(authorities);
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(new KeyManager[] {new LiveKeys(files::content)}, trust.getTrustManagers(), null);
                return context.getSocketFactory();
            } catch (GeneralSecurityException unusable) {
                throw new IOException("the certificates in " + directory + " are unusable", unusable);
            }
        }

        private static Optional<String> authorization(Path directory) throws IOException {
            if (Files.exists(directory.resolve(SecretFile.TOKEN))) {
                return Optional.of("Bearer " + SecretFile.read(directory.resolve(SecretFile.TOKEN)));
            }
            if (!Files.exists(directory.resolve(SecretFile.PASSWORD))) {
                return Optional.empty();
            }
            String pair = SecretFile.read(directory.resolve(SecretFile.USER)) + ":"
                    + SecretFile.read(directory.resolve(SecretFile.PASSWORD));
            return Optional.of("Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
        }

        @Override
        public String toString() {
            return tls.isPresent() ? "https" : "http";
        }
    }

    @Override
    public long write(int partition, byte[] value) {
        return request(
                "/topics/" + topic + "/records?partition=" + partition,
                Optional.of(value),
                body -> JsonTrees.longOf(body.requiredAt("/offsets/0/offset")));
    }

    @Override
    public byte[] read(int partition, long offset) {
        return request(
                "/topics/" + topic + "/partitions/" + partition + "/records?max_records=1&offset=" + offset,
                Optional.empty(),
                body -> {
                    ArrayNode records = JsonTrees.array(body);
                    if (records.isEmpty() || JsonTrees.longOf(records.get(0).required("offset")) != offset) {
                        throw ClusterProbe.missingRecord(offset);
                    }
                    return Base64.getDecoder()
                            .decode(JsonTrees.text(records.get(0).required("value")));
                });
    }

    /** Asks the schema registry for the subjects of the probe's topic. It has none, but must be loaded to know that. */
    void listSubjects() {
        request("/subjects?subjectPrefix=" + topic, Optional.empty(), JsonTrees::array);
    }

    private <T> T request(String path, Optional<byte[]> content, Function<JsonNode, T> decode) {
        try {
            HttpURLConnection call = open(path);
            if (content.isPresent()) {
                call.setRequestProperty("Content-Type", "application/octet-stream");
                call.setDoOutput(true);
                try (OutputStream out = call.getOutputStream()) {
                    out.write(content.get());
                }
            }
            return decode.apply(JsonTrees.parse(bodyOf(call)));
        } catch (UnknownHostException unknown) {
            throw new LograftException(ErrorCode.UNAVAILABLE, "the host's name does not resolve", unknown);
        } catch (IOException failed) {
            throw new LograftException(ErrorCode.UNAVAILABLE, String.valueOf(failed.getMessage()), failed);
        } catch (IllegalStateException | IllegalArgumentException other) {
            throw new LograftException(
                    ErrorCode.INVALID_REQUEST, "the answer is not that of a broker's listener of this kind", other);
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        String url = (login.tls().isPresent() ? "https://" : "http://") + address + path;
        HttpURLConnection call = (HttpURLConnection) URI.create(url).toURL().openConnection();
        if (call instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(login.tls().orElseThrow());
        }
        call.setConnectTimeout(CONNECT_TIMEOUT_MS);
        call.setReadTimeout((int) ClusterProbe.TIMEOUT.toMillis());
        call.setInstanceFollowRedirects(false);
        call.setRequestProperty("User-Agent", "lograft-probe");
        call.setRequestProperty(
                "Accept", "application/vnd.kafka.binary.v2+json, application/vnd.schemaregistry.v1+json");
        login.authorization().ifPresent(value -> call.setRequestProperty("Authorization", value));
        return call;
    }

    /** Returns the body of a success, and throws that of a failure, which has the broker's error. */
    private static String bodyOf(HttpURLConnection call) throws IOException {
        int status = call.getResponseCode();
        try (InputStream in = status == HttpURLConnection.HTTP_OK ? call.getInputStream() : call.getErrorStream()) {
            int bytesMax = status == HttpURLConnection.HTTP_OK ? BODY_BYTES_MAX : ERROR_BYTES_MAX;
            String body = in == null ? "" : new String(in.readNBytes(bytesMax), StandardCharsets.UTF_8);
            if (status == HttpURLConnection.HTTP_OK) {
                return body;
            }
            boolean isRetriable = status == HttpURLConnection.HTTP_UNAVAILABLE || status == TOO_MANY_REQUESTS;
            ErrorCode lasting = status == HttpURLConnection.HTTP_ENTITY_TOO_LARGE
                    ? ErrorCode.RECORD_TOO_LARGE
                    : ErrorCode.INVALID_REQUEST;
            throw new LograftException(
                    isRetriable ? ErrorCode.UNAVAILABLE : lasting, "status " + status + " " + body.strip());
        }
    }
}
