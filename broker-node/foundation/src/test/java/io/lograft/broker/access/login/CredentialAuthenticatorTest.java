package io.lograft.broker.access.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.BlockedUser;
import io.lograft.access.Scram;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialAuthenticatorTest {
    /** The example of RFC 7677. */
    private static final String FIRST = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";

    private static final String NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String LAST =
            "c=biws,r=rOprNGfwEbeRWgbNEkqO" + NONCE + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
    private static final StoredPassword PENCIL = stored("pencil");

    private final TestAccess access = new TestAccess(SecurityMode.REQUIRED);
    private final Queue<Runnable> work = new ArrayDeque<>();
    private final CredentialAuthenticator credentialAuth =
            new CredentialAuthenticator(access.authorizer, Optional.empty(), work::add, work::add);

    @Test
    void aWrongPasswordIsRefusedOnlyAfterTheDelay() {
        access.put(new BlockedUser("somebody"));
        Queue<Runnable> delayed = new ArrayDeque<>();
        CredentialAuthenticator slow = new CredentialAuthenticator(
                access.authorizer, Optional.empty(), Runnable::run, Runnable::run, delayed::add);

        CompletableFuture<CallerIdentity> refused = slow.byHeader("Basic YTpi", true, "10.0.0.1");

        assertThat(refused).isNotDone();
        delayed.remove().run();
        assertThat(RequestFailedException.in(refused.exceptionNow()).message())
                .contains(CredentialAuthenticator.INVALID_CREDENTIALS);
        assertThat(slow.delayFailure(CompletableFuture.completedFuture("right")))
                .isCompletedWithValue("right");
        assertThat(delayed).isEmpty();
    }

    @Test
    void scramProvesBothSides() {
        assertThat(exchange(NONCE, FIRST, LAST))
                .isEqualTo(SaslExchange.Step.ofText(
                        "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=",
                        Optional.of(CallerIdentity.of(PENCIL, "host"))));
    }

    @Test
    void aRecordedExchangeIsOfNoUse() {
        assertThatThrownBy(() -> exchange("another", FIRST, LAST)).hasMessageContaining("another exchange");
    }

    @Test
    void everyDamagedExchangeIsRefused() {
        Random random = new Random(15);
        for (int round = 0; round < 3_000; round++) {
            StringBuilder[] messages = {new StringBuilder(FIRST), new StringBuilder(LAST)};
            StringBuilder damaged = messages[random.nextInt(2)];
            // The end of Base64 has bits without meaning.
            int at = random.nextInt(damaged.length() - 2);
            damaged.replace(
                    at,
                    at + random.nextInt(3),
                    List.of(",,,", "=2C", "\0", "\n", "ü", ",a=x,").get(random.nextInt(6)));
            assertThatThrownBy(() -> exchange(NONCE, messages[0].toString(), messages[1].toString()))
                    .isInstanceOf(RequestFailedException.class);
        }
    }

    @Test
    void anUnknownUserHasASaltOfTheirOwn() {
        access.put(PENCIL);
        assertThat(credentialAuth.passwordOrDecoy("ghost", Scram.SHA_256).salt())
                .isEqualTo(
                        credentialAuth.passwordOrDecoy("ghost", Scram.SHA_256).salt())
                .isNotEqualTo(
                        credentialAuth.passwordOrDecoy("other", Scram.SHA_256).salt());
    }

    @Test
    void aPasswordIsCheckedOnceUntilItChanges() {
        access.put(PENCIL);
        List<CompletableFuture<CallerIdentity>> burst = Stream.generate(
                        () -> credentialAuth.byPassword("user", "pencil", "a"))
                .limit(1_000)
                .toList();
        work.remove().run();
        assertThat(burst).allSatisfy(each -> assertThat(each).isCompleted());
        assertThat(credentialAuth.byPassword("user", "pencil", "b"))
                .isCompletedWithValue(CallerIdentity.of(PENCIL, "b"));

        access.put(stored("pen"));
        CompletableFuture<CallerIdentity> stale = credentialAuth.byPassword("user", "pencil", "a");
        work.remove().run();
        assertThat(stale).isCompletedExceptionally();
    }

    @Test
    void oneHostCannotKeepOthersFromSigningIn() {
        IntStream.range(0, CredentialCheckQueue.PER_HOST_MAX)
                .forEach(guess -> credentialAuth.byPassword("user", "guess" + guess, "a"));
        assertThatThrownBy(() -> credentialAuth.byPassword("user", "one more", "a"))
                .hasMessageContaining("too many");
        assertThat(credentialAuth.byPassword("user", "pencil", "b")).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Basic", "Basic !!", "Basic dXNlcg==", "Digest x", "Bearer x"})
    void aHeaderWithoutValidCredentialsIsRefused(String header) {
        assertThatThrownBy(() -> credentialAuth.byHeader(header, true, "host"))
                .isInstanceOf(RequestFailedException.class);
    }

    private static SaslExchange.Step exchange(String nonce, String first, String last) {
        ScramExchange exchange = new ScramExchange(user -> PENCIL, nonce, "host");
        assertThat(exchange.next(first.getBytes(StandardCharsets.UTF_8)).join().identity())
                .isEmpty();
        return exchange.next(last.getBytes(StandardCharsets.UTF_8)).join();
    }

    private static StoredPassword stored(String password) {
        byte[] salt = CredentialAuthenticator.base64("W22ZaJ0SNY7soEsUEjb6gQ==");
        return StoredPassword.of("user", Scram.SHA_256, 4_096, salt, Scram.SHA_256.salted(password, salt, 4_096));
    }
}
