package io.lograft.broker.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.access.TokenGroups;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.UseConsoleSessionRequest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A session that broker 1 has begun, as broker 2 uses it. */
class ConsoleSessionsTest {
    private final TestAccess access = new TestAccess(SecurityMode.REQUIRED);
    private boolean isFirstDown;

    private final PeerCalls toFirst = new PeerCalls() {
        @Override
        public Optional<Channel> channelTo(BrokerId broker) {
            return Optional.empty();
        }

        @Override
        @SuppressWarnings("unchecked") // Sessions have only one method.
        public <Q, R> CompletableFuture<R> call(BrokerId broker, MethodDescriptor<Q, R> method, Q request) {
            return isFirstDown
                    ? CompletableFuture.failedFuture(new IOException("refused"))
                    : CompletableFuture.completedFuture((R) first.serve((UseConsoleSessionRequest) request));
        }
    };

    private final ConsoleSessions first = new ConsoleSessions(new BrokerId(1), access.authorizer, toFirst);
    private final ConsoleSessions second = new ConsoleSessions(new BrokerId(2), access.authorizer, toFirst);

    @BeforeEach
    void start() {
        access.startBroker(new BrokerId(1));
    }

    private static CallerIdentity token(String user, String group) {
        return CallerIdentity.ofToken(user, TokenGroups.of(List.of(group)), "10.0.0.1", CallerIdentity.NEVER - 1);
    }

    @Test
    void itIsFoundRenewedAndEndedThere() {
        String id = first.signIn(Optional.empty(), token("ann", "/a"));
        assertThat(second.find(id)).contains(token("ann", "/a"));

        assertThat(second.signIn(Optional.of(id), token("ann", "/b"))).isEqualTo(id);
        assertThat(first.find(id)).contains(token("ann", "/b"));

        second.end(id);
        assertThat(first.find(id)).isEmpty();
        assertThat(second.signIn(Optional.of(id), token("ann", "/b"))).isNotEqualTo(id);
    }

    @Test
    void theSignInOfAnotherUserEndsIt() {
        String id = first.signIn(Optional.empty(), token("ann", "/a"));
        assertThat(second.signIn(Optional.of(id), token("bob", "/a"))).isNotEqualTo(id);
        assertThat(first.find(id)).isEmpty();
    }

    @Test
    void itEndsWithItsPassword() {
        StoredPassword password = StoredPassword.ofEachMechanism("ann", "old").getFirst();
        access.put(password);
        String id = first.signIn(Optional.empty(), CallerIdentity.of(password, "10.0.0.1"));
        assertThat(second.find(id)).isPresent();

        access.put(StoredPassword.ofEachMechanism("ann", "new").getFirst());
        assertThatThrownBy(() -> second.find(id)).hasMessageContaining("was changed");
    }

    @Test
    void aSilentBrokerHoldsUpItsSessionsButNoSignIn() {
        String id = first.signIn(Optional.empty(), token("ann", "/a"));
        assertThat(List.of("", "1.", "-1." + id, id.replace("1.", "2."), "99999999999" + id))
                .allMatch(other -> second.find(other).isEmpty());

        isFirstDown = true;
        assertThatThrownBy(() -> second.find(id)).hasMessageContaining("broker 1 has your session");
        assertThat(second.signIn(Optional.of(id), token("ann", "/a"))).startsWith("2.");
    }
}
