package io.lograft.broker.access.login;

import io.lograft.broker.access.Identity;
import io.lograft.broker.access.RefusedException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The server's side of one sign-in by SASL. Steps come one after the other; refusals are {@link RefusedException}s. */
public interface SaslExchange {
    /**
     * The outcome of one message.
     *
     * @param answer empty where the mechanism has none, which differs from an answer without bytes
     * @param identity the client's, after the last message
     */
    record Step(Optional<ByteBuffer> answer, Optional<Identity> identity) {
        static Step ofText(String answer, Optional<Identity> identity) {
            return new Step(Optional.of(ByteBuffer.wrap(answer.getBytes(StandardCharsets.UTF_8))), identity);
        }

        static Step done(Identity identity) {
            return ofText("", Optional.of(identity));
        }
    }

    CompletableFuture<Step> next(byte[] message);

    /** What the audit log says about a completed sign-in beside the user, as names and values in turn. */
    default List<String> details() {
        return List.of();
    }
}
