package io.lograft.broker.access.login;

import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The server side of one SASL authentication. Its steps run one at a time. Failures are
 * {@link RequestFailedException}s.
 */
public interface SaslExchange {
    /**
     * The result of processing one client message.
     *
     * @param response empty if the mechanism sends no response, which differs from a response of zero bytes
     * @param identity the client's identity, after the last message
     */
    record Step(Optional<ByteBuffer> response, Optional<CallerIdentity> identity) {
        static Step ofText(String response, Optional<CallerIdentity> identity) {
            return new Step(Optional.of(ByteBuffer.wrap(response.getBytes(StandardCharsets.UTF_8))), identity);
        }

        static Step done(CallerIdentity identity) {
            return ofText("", Optional.of(identity));
        }
    }

    CompletableFuture<Step> next(byte[] message);

    /** Returns extra audit log fields for a completed authentication, as alternating names and values. */
    default List<String> details() {
        return List.of();
    }
}
