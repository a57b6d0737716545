package io.lograft.broker.access.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.access.Identity;
import io.lograft.broker.access.RefusedException;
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

class MechanismsTest {
    private static final Mechanisms.Way TLS = new Mechanisms.Way(0, true);
    private static final Mechanisms.Way STRICT = new Mechanisms.Way(0, false);
    private static final Mechanisms.Way NAMED = new Mechanisms.Way(1, false);

    private final TestAccess access = new TestAccess(SecurityMode.REQUIRED);
    private final Queue<Runnable> work = new ArrayDeque<>();
    private final Logins logins = new Logins(access.gatekeeper, Optional.empty(), work::add, work::add);
    private final Kerberos kerberos = new Kerberos(
            new Kerberos.Settings("kafka", (principal, realm) -> principal, Optional.empty()),
            new Keytab(List.of(TicketFaultTest.key("kafka/host1", 1, 18))),
            work::add);
    private final PlaintextSasl plaintext = new PlaintextSasl(Set.of(1), Set.of("GSSAPI", "SCRAM-SHA-512"));
    private final Mechanisms mechanisms =
            new Mechanisms(logins, Optional.of(kerberos), Set.copyOf(Mechanisms.ALL), plaintext);

    @Test
    void withoutTheSettingsThereIsNoKerberosAndNothingWithoutTls() {
        Mechanisms usual = new Mechanisms(logins);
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
        Mechanisms few = new Mechanisms(logins, Optional.of(kerberos), Set.of("SCRAM-SHA-256"), plaintext);

        assertThat(few.offered(TLS)).containsExactly("SCRAM-SHA-256");
        assertThat(few.offered(new Mechanisms.Way(1, true)))
                .containsExactly("GSSAPI", "SCRAM-SHA-256", "SCRAM-SHA-512");
        assertThat(few.refuse("PLAIN", TLS, "a").message()).contains("sasl.tls.mechanisms");
    }

    @Test
    void aSuperUserNeedsTlsAndATicketMakesNone() {
        Identity byPassword = new Identity("admin", Identity.Proof.PASSWORD, "a");
        Identity byTicket = new Identity("admin", Identity.Proof.TICKET, "a");
        assertThat(mechanisms.refusalOf(byPassword, NAMED)).isPresent();
        assertThat(mechanisms.refusalOf(byPassword, TLS)).isEmpty();
        assertThat(mechanisms.refusalOf(byTicket, NAMED)).isEmpty();
        assertThat(access.gatekeeper.rights().isSuperUser(byTicket)).isFalse();
        assertThatThrownBy(() -> kerberos.userOf("broker-1")).hasMessageContaining("reserved");
    }

    @Test
    void otherBrokersHearOfATicketAsOfAToken() {
        assertThat(new Identity("admin", Identity.Proof.TICKET, "a").text()).isEqualTo("TOKEN a admin");
    }

    @Test
    void ticketsWaitForTheWorkerAndOneHostCannotFillItsQueue() {
        List<CompletableFuture<SaslExchange.Step>> waiting = IntStream.range(0, LoginQueue.OF_HOST_MAX)
                .mapToObj(each -> mechanisms.begin("GSSAPI", "a").next(new byte[] {0x60}))
                .toList();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        assertThatThrownBy(() -> mechanisms.begin("GSSAPI", "a").next(new byte[0]))
                .hasMessageContaining("too many");
        assertThat(mechanisms.begin("GSSAPI", "b").next(new byte[0])).isNotDone();

        work.remove().run();
        assertThat(RefusedException.in(waiting.getFirst().exceptionNow()).message())
                .contains("not a Kerberos ticket");
    }

    @Test
    void aClientWithoutTlsIsListedUntilAnHourAfterItsLastConnection() {
        PlaintextUsers users = mechanisms.plaintextUsers();
        Runnable first = users.enter(TestAccess.user("alice"));
        Runnable second = users.enter(TestAccess.user("alice"));
        first.run();
        access.pass(PlaintextUsers.REMEMBERED_MS);
        assertThat(users.list()).containsExactly(new PlaintextUsers.Entry("alice", "10.0.0.1", 1));

        second.run();
        access.pass(PlaintextUsers.REMEMBERED_MS - 1);
        assertThat(users.list()).containsExactly(new PlaintextUsers.Entry("alice", "10.0.0.1", 0));
        access.pass(1);
        assertThat(users.list()).isEmpty();
    }
}
