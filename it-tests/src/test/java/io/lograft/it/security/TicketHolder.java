package io.lograft.it.security;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.utils.Utils;

/**
 * A Kerberos client that does what Kafka's client does not let a test choose: the host name in its ticket, and how it
 * frames its messages. It keeps each ticket that it has got, as real clients do.
 */
final class TicketHolder {
    private final Subject subject;
    private final int port;

    TicketHolder(String jaasEntry, int port) throws LoginException {
        JaasContext jaas = JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(jaasEntry)));
        LoginContext login = new LoginContext(jaas.name(), null, null, jaas.configuration());
        login.login();
        this.subject = login.getSubject();
        this.port = port;
    }

    /** Signs in as today's clients do, and returns "signed in", "closed", or the broker's reason. */
    String signIn(String host) throws IOException {
        try (Connection connection = connect(host)) {
            connection.handshake(1);
            return connection.signIn();
        }
    }

    /** A connection to loopback with a ticket for this host. */
    Connection connect(String host) throws IOException {
        return new Connection(host);
    }

    /** One connection without TLS. */
    final class Connection implements AutoCloseable {
        private final SaslClient client;
        private final Socket socket;

        /** The client's first message. */
        final byte[] ticket;

        private Connection(String host) throws IOException {
            // It asks to act as the super user, which the broker has to ignore.
            client = Sasl.createSaslClient(
                    new String[] {"GSSAPI"}, "admin", "kafka", host, Map.of(Sasl.SERVER_AUTH, "true"), null);
            ticket = next(new byte[0]);
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(60_000);
        }

        private byte[] next(byte[] answer) {
            return Subject.callAs(subject, () -> client.evaluateChallenge(answer));
        }

        SaslHandshakeResponse handshake(int version) throws IOException {
            return (SaslHandshakeResponse) ask(new SaslHandshakeRequest(
                            new SaslHandshakeRequestData().setMechanism("GSSAPI"), (short) version))
                    .orElseThrow();
        }

        String signIn() throws IOException {
            byte[] message = ticket;
            while (true) {
                Optional<SaslAuthenticateResponse> answer = authenticate(message);
                if (answer.isEmpty() || answer.get().error() != Errors.NONE) {
                    return answer.map(SaslAuthenticateResponse::errorMessage).orElse("closed");
                }
                if (client.isComplete()) {
                    return "signed in";
                }
                message = next(answer.get().saslAuthBytes());
            }
        }

        /** Empty if the broker closes the connection. */
        Optional<SaslAuthenticateResponse> authenticate(byte[] message) throws IOException {
            return ask(new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(message), (short) 1))
                    .map(SaslAuthenticateResponse.class::cast);
        }

        /** Sends frames without a header. The last one gets no answer. */
        void signInBare() throws IOException {
            send(ticket);
            while (!client.isComplete()) {
                send(next(receive()));
            }
        }

        /** True if the broker answers a request that needs a user. */
        boolean isServed() throws IOException {
            return ask(MetadataRequest.Builder.allTopics().build()).isPresent();
        }

        Optional<AbstractResponse> ask(AbstractRequest request) throws IOException {
            RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "holder", 7);
            try {
                send(Utils.toArray(request.serializeWithHeader(header)));
                return Optional.of(AbstractResponse.parseResponse(ByteBuffer.wrap(receive()), header));
            } catch (EOFException | SocketException closed) {
                return Optional.empty();
            }
        }

        private void send(byte[] frame) throws IOException {
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                            .putInt(frame.length)
                            .put(frame)
                            .array());
        }

        private byte[] receive() throws IOException {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return in.readNBytes(in.readInt());
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
