package io.lograft.cli.kafka;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosClientCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosLogin;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.utils.Utils;

/**
 * Opens SASL-authenticated sockets to Kafka listeners, because Kafka's client does not expose its sockets. Kafka's
 * classes are still used to read the SASL settings and to renew Kerberos tickets. Thread-safe.
 */
final class SaslDialer implements AutoCloseable {
    private static final int TIMEOUT_MS = 15_000;
    private static final short VERSION = 1;

    private final AdminClientConfig config;
    private final String mechanism;
    private final boolean isEncrypted;
    private final LoginManager login;
    private final AuthenticateCallbackHandler secrets;

    /** With Kerberos, this gets a ticket from the KDC. Throws KafkaException if it cannot. */
    SaslDialer(AdminClientConfig config, JaasContext jaas) {
        this.config = config;
        mechanism = config.getString(SaslConfigs.SASL_MECHANISM);
        isEncrypted =
                config.getString(AdminClientConfig.SECURITY_PROTOCOL_CONFIG).equalsIgnoreCase("SASL_SSL");
        boolean isKerberos = mechanism.equals(SaslConfigs.GSSAPI_MECHANISM);
        secrets = isKerberos ? new KerberosClientCallbackHandler() : new SaslClientCallbackHandler();
        secrets.configure(config.values(), mechanism, jaas.configurationEntries());
        try {
            login = LoginManager.acquireLoginManager(
                    jaas, mechanism, isKerberos ? KerberosLogin.class : DefaultLogin.class, config.values());
        } catch (LoginException failed) {
            throw new KafkaException(failed);
        }
    }

    /** Connects to {@code HOST:PORT} and authenticates. The caller closes the socket. */
    Socket open(String address) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(Utils.getHost(address), Utils.getPort(address)), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            Socket ready = isEncrypted ? encrypted(socket, Utils.getHost(address)) : socket;
            Subject.callAs(login.subject(), () -> authenticate(ready));
            ready.setSoTimeout(0);
            return ready;
        } catch (IOException | CompletionException failed) {
            socket.close();
            throw new IOException("signing in at " + address + " failed: " + failed.getMessage(), failed);
        }
    }

    private Socket encrypted(Socket socket, String host) throws IOException {
        try (DefaultSslEngineFactory stores = new DefaultSslEngineFactory()) {
            stores.configure(config.values());
            SSLSocket tls = (SSLSocket)
                    stores.sslContext().getSocketFactory().createSocket(socket, host, socket.getPort(), true);
            SSLParameters parameters = tls.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(
                    config.getString(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG));
            tls.setSSLParameters(parameters);
            return tls;
        }
    }

    private Socket authenticate(Socket socket) throws IOException {
        SaslHandshakeResponse offer = (SaslHandshakeResponse)
                send(socket, new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism(mechanism), VERSION));
        if (offer.error() != Errors.NONE) {
            throw new IOException(mechanism + " is not enabled");
        }
        Map<String, ?> values = config.values();
        SaslClient client = Sasl.createSaslClient(
                new String[] {mechanism},
                null,
                login.serviceName(),
                socket.getInetAddress().getHostName(),
                values,
                secrets);
        byte[] message = client.evaluateChallenge(new byte[0]);
        while (message != null) {
            SaslAuthenticateResponse response = (SaslAuthenticateResponse) send(
                    socket,
                    new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(message), VERSION));
            if (response.error() != Errors.NONE) {
                throw new IOException(response.errorMessage());
            }
            message = client.isComplete() ? null : client.evaluateChallenge(response.saslAuthBytes());
        }
        return socket;
    }

    private static AbstractResponse send(Socket socket, AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "", 0);
        ByteBuffer body = request.serializeWithHeader(header);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + body.remaining())
                        .putInt(body.remaining())
                        .put(body)
                        .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }

    @Override
    public void close() {
        login.release();
    }
}
