package io.lograft.broker.access.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SaslMechanismsTest {
    private static final SaslMechanisms.Transport TLS = new SaslMechanisms.Transport(0, true);
    private static final SaslMechanisms.Transport STRICT = new SaslMechanisms.Transport(0, false);
    private static final SaslMechanisms.Transport NAMED = new SaslMechanisms.Transport(1, false);

    private final TestAccess access = new TestAccess(SecurityMode.REQUIRED);
    private final Queue<Runnable> work = new ArrayDeque<>();
    private final CredentialAuthenticator credentialAuth =
            new CredentialAuthenticator(access.authorizer, Optional.empty(), work::add, work::add);
    private final KerberosAcceptor kerberos = new KerberosAcceptor(
            new KerberosAcceptor.Settings("kafka", (principal, realm) -> principal, Optional.empty()),
            new Keytab(List.of(KerberosTicketFailureTest.key("kafka/host1", 1, 18))),
            work::add);
    private final PlaintextSaslConfig plaintext = new PlaintextSaslConfig(Set.of(1), Set.of("GSSAPI", "SCRAM-SHA-512"));
    private final SaslMechanisms mechanisms =
            new SaslMechanisms(credentialAuth, Optional.of(kerberos), Set.copyOf(SaslMechanisms.ALL), plaintext);

    @Test
    void withoutTheSettingsThereIsNoKerberosAndNothingWithoutTls() {
        SaslMechanisms usual = new SaslMechanisms(credentialAuth);
        assertThat(usual.offered(TLS)).containsExactly("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512");
        assertThat(usual.offered(STRICT)).isEmpty();
        assertThat(usual.refuse("GSSAPI", TLS, "a").message()).contains("sasl.kerberos.keytab is not set");
    }

    @Test
    void onlyTheNamedListenersAndMechanismsGoWithoutTls() {
        assertThat(mechanisms.offered(NAMED)).containsExactly("GSSAPI", "SCRAM-SHA-512");
        assertThat(mechanisms.offered(STRICT)).isEmpty();
        assertThat(mechanisms.offered(TLS)).contains("GSSAPI", "PLAIN");
        assertThat(mechanisms.refuse("GSSAPI", STRICT, "a").message()).contains("sasl.plaintext.listeners");
        assertThat(mechanisms.refuse("PLAIN", NAMED, "a").message()).contains("sasl.plaintext.mechanisms");
    }

    @Test
    void overTlsAListenerOffersTheNamedMechanismsAndThoseThatNeedNoTls() {
        SaslMechanisms few =
                new SaslMechanisms(credentialAuth, Optional.of(kerberos), Set.of("SCRAM-SHA-256"), plaintext);

        assertThat(few.offered(TLS)).containsExactly("SCRAM-SHA-256");
        assertThat(few.offered(new SaslMechanisms.Transport(1, true)))
                .containsExactly("GSSAPI", "SCRAM-SHA-256", "SCRAM-SHA-512");
        assertThat(few.refuse("PLAIN", TLS, "a").message()).contains("sasl.tls.mechanisms");
    }

    @Test
    void aSuperUserNeedsTlsAndATicketMakesNone() {
        CallerIdentity byPassword = CallerIdentity.withoutExpiry("admin", CallerIdentity.Proof.PASSWORD, "a");
        CallerIdentity byTicket = CallerIdentity.withoutExpiry("admin", CallerIdentity.Proof.TICKET, "a");
        assertThat(mechanisms.refusalOf(byPassword, NAMED)).isPresent();
        assertThat(mechanisms.refusalOf(byPassword, TLS)).isEmpty();
        assertThat(mechanisms.refusalOf(byTicket, NAMED)).isEmpty();
        assertThat(access.authorizer.acls().isSuperUser(byTicket)).isFalse();
        assertThatThrownBy(() -> kerberos.userOf("broker-1")).hasMessageContaining("reserved");
    }

    @Test
    void otherBrokersHearOfATicketAsOfAToken() {
        assertThat(CallerIdentity.withoutExpiry("admin", CallerIdentity.Proof.TICKET, "a")
                        .text())
                .isEqualTo("TOKEN a admin");
    }

    @Test
    void ticketsWaitForTheWorkerAndOneHostCannotFillItsQueue() {
        List<CompletableFuture<SaslExchange.Step>> waiting = IntStream.range(0, CredentialCheckQueue.PER_HOST_MAX)
                .mapToObj(each -> mechanisms.begin("GSSAPI", "a").next(new byte[] {0x60}))
                .toList();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        assertThatThrownBy(() -> mechanisms.begin("GSSAPI", "a").next(new byte[0]))
                .hasMessageContaining("too many");
        assertThat(mechanisms.begin("GSSAPI", "b").next(new byte[0])).isNotDone();

        work.remove().run();
        assertThat(RequestFailedException.in(waiting.getFirst().exceptionNow()).message())
                .contains("not a Kerberos ticket");
    }

    @Test
    void aClientWithoutTlsIsListedUntilAnHourAfterItsLastConnection() {
        PlaintextSaslUserTracker users = mechanisms.plaintextUsers();
        Runnable first = users.enter(TestAccess.user("alice"));
        Runnable second = users.enter(TestAccess.user("alice"));
        first.run();
        access.pass(PlaintextSaslUserTracker.RETENTION_MS);
        assertThat(users.list()).containsExactly(new PlaintextSaslUserTracker.Entry("alice", "10.0.0.1", 1));

        second.run();
        access.pass(PlaintextSaslUserTracker.RETENTION_MS - 1);
        assertThat(users.list()).containsExactly(new PlaintextSaslUserTracker.Entry("alice", "10.0.0.1", 0));
        access.pass(1);
        assertThat(users.list()).isEmpty();
    }
}
