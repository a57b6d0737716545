package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.junit.jupiter.api.Test;

/** What goes wrong with Kerberos in practice. */
abstract class TicketCases {
    private static final String SIGNED_IN = "signed in";

    private final KerberosCluster cluster = SaslSignInTest.cluster();
    private final Kdc kdc = cluster.kdc;

    private TicketHolder holder(String principal) throws Exception {
        return new TicketHolder(kdc.jaasEntry(principal), cluster.insidePort());
    }

    @Test
    void aTicketMakesNeitherASuperUserNorABroker() throws Exception {
        cluster.operator.runs("topic create guarded -r 1");
        Map<String, Object> admin = cluster.overTls(cluster.byTicket("admin/anything"));

        assertThatThrownBy(() -> OneRecordMain.write(admin, "guarded", "x"))
                .hasCauseInstanceOf(TopicAuthorizationException.class);
        cluster.awaitAudit("\"denied\",\"user\":\"admin\",\"proof\":\"ticket\"");
        assertThat(holder("broker-1").signIn("localhost")).contains("the name 'broker-1' is reserved");
    }

    @Test
    void eachHostOfTheKeytabIsAcceptedAndAMissingOneIsNamed() throws Exception {
        kdc.keytab("kafka/missing.test");
        TicketHolder client = holder("hosts");

        assertThat(client.signIn("localhost")).isEqualTo(SIGNED_IN);
        assertThat(client.signIn("balancer.test")).isEqualTo(SIGNED_IN);
        assertThat(client.signIn("missing.test")).contains("which the keytab lacks");

        cluster.awaitWarning("the ticket is for kafka/missing.test@LOGRAFT.TEST, which the keytab lacks");
        cluster.awaitWarning("has no principal for the advertised host 127.0.0.1");
        assertThat(cluster.brokers.said(1)).doesNotContain("advertised host localhost");
        cluster.awaitAudit("\"login\",\"user\":\"hosts\"");
    }

    @Test
    void aReplayEndsTheConnectionWithoutAnErrorSoThatTheClientTriesAgain() throws Exception {
        TicketHolder client = holder("replay");
        try (TicketHolder.Connection first = client.connect("localhost");
                TicketHolder.Connection second = client.connect("localhost")) {
            first.handshake(1);
            assertThat(first.signIn()).isEqualTo(SIGNED_IN);
            second.handshake(1);
            assertThat(second.authenticate(first.ticket)).isEmpty();
        }
        cluster.awaitWarning("looks like a replay");
        assertThat(client.signIn("localhost")).isEqualTo(SIGNED_IN);
    }

    @Test
    void bareTicketsAreTakenAfterTheOldHandshakeAndWithoutAny() throws Exception {
        TicketHolder client = holder("bare");
        try (TicketHolder.Connection old = client.connect("localhost");
                TicketHolder.Connection direct = client.connect("localhost");
                TicketHolder.Connection afterVersions = client.connect("localhost");
                TicketHolder.Connection anonymous = client.connect("localhost")) {
            assertThat(old.handshake(0).error()).isEqualTo(Errors.NONE);
            assertThat(afterVersions.ask(new ApiVersionsRequest.Builder().build()))
                    .isPresent();
            for (TicketHolder.Connection connection : Arrays.asList(old, direct, afterVersions)) {
                connection.signInBare();
                assertThat(connection.isServed()).isTrue();
            }
            assertThat(anonymous.isServed()).isFalse();
        }
    }

    /** The client has its ticket before its clock goes wrong, or the KDC would refuse it first. */
    @Test
    void aWrongClockIsNamed() throws Exception {
        Shell shell = kdc.shell();
        shell.run(Operator.WAIT, "kinit", "-kt", kdc.keytab("late").toString(), "late")
                .orFail();
        TicketHolder carrier = holder("carrier");
        byte[] onTime = firstMessage(shell);
        byte[] late = firstMessage(
                shell.with("LD_PRELOAD", "/usr/$LIB/faketime/libfaketime.so.1").with("FAKETIME", "+10m"));

        try (TicketHolder.Connection first = carrier.connect("localhost");
                TicketHolder.Connection second = carrier.connect("localhost")) {
            first.handshake(1);
            assertThat(first.authenticate(onTime).orElseThrow().error()).isEqualTo(Errors.NONE);
            second.handshake(1);
            assertThat(second.authenticate(late).orElseThrow().error()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
        }
        cluster.awaitWarning("the clocks of the client and the broker differ");
    }

    /** By MIT's library, in a process whose clock the shell may change. */
    private static byte[] firstMessage(Shell shell) throws Exception {
        String python = Shell.inRoot()
                .run(Operator.WAIT, "examples/python-with", "gssapi")
                .orFail();
        String program = "import gssapi; name = gssapi.Name('kafka@localhost', gssapi.NameType.hostbased_service);"
                + " print(gssapi.SecurityContext(name=name).step().hex())";
        return HexFormat.of()
                .parseHex(shell.run(Operator.WAIT, python.strip(), "-c", program)
                        .orFail()
                        .strip());
    }

    @Test
    void anUnsupportedCipherIsNamed() throws Exception {
        kdc.admin("add_principal", "-randkey", "kafka/camellia.test");
        kdc.admin("ktadd", "-k", cluster.keytab.toString(), "-e", "camellia256-cts-cmac", "kafka/camellia.test");
        TicketHolder client = holder("cipher");

        awaitOutcome(client, "camellia.test", "the encryption type 26, which Java does not support");
        cluster.awaitWarning("the encryption type 26");
    }

    @Test
    void aRenewedKeytabServesOldAndNewTicketsWithoutARestart() throws Exception {
        String server = "kafka/renewed.test";
        kdc.admin("add_principal", "-randkey", server);
        kdc.admin("ktadd", "-k", cluster.keytab.toString(), server);
        TicketHolder early = holder("early");
        awaitOutcome(early, "renewed.test", SIGNED_IN);

        Path renewed = Files.copy(cluster.keytab, cluster.root.resolve("renewed.keytab"));
        kdc.admin("ktadd", "-k", renewed.toString(), server);
        TicketHolder later = holder("later");
        assertThat(later.signIn("renewed.test")).contains("needs key version 3");
        cluster.awaitWarning("needs key version 3 of kafka/renewed.test@LOGRAFT.TEST, and the keytab has [2]");

        Files.writeString(cluster.keytab, "half a copy");
        cluster.operator.sees("security status", "is not a keytab, so the broker keeps its former keys");
        assertThat(early.signIn("renewed.test")).isEqualTo(SIGNED_IN);

        Files.move(renewed, cluster.keytab, StandardCopyOption.ATOMIC_MOVE);
        awaitOutcome(later, "renewed.test", SIGNED_IN);
        assertThat(early.signIn("renewed.test")).isEqualTo(SIGNED_IN);

        kdc.admin("ktremove", "-k", cluster.keytab.toString(), server, "old");
        awaitOutcome(early, "renewed.test", "needs key version 2");
    }

    private static void awaitOutcome(TicketHolder client, String host, String outcome) {
        Eventually.holds(
                Operator.WAIT,
                "a sign-in ends with: " + outcome,
                () -> client.signIn(host).contains(outcome));
    }

    @Test
    void aConnectionOutlivesItsTicketButNotABlock() throws Exception {
        int lifeSeconds = 3;
        kdc.admin("add_principal", "-randkey", "-maxlife", lifeSeconds + " seconds", "kafka/brief.test");
        kdc.admin("ktadd", "-k", cluster.keytab.toString(), "kafka/brief.test");
        TicketHolder client = holder("brief");
        awaitOutcome(client, "brief.test", SIGNED_IN);
        try (TicketHolder.Connection connection = client.connect("brief.test")) {
            long expiredMs = System.currentTimeMillis() + (lifeSeconds + 1) * 1_000L;
            connection.handshake(1);
            assertThat(connection.signIn()).isEqualTo(SIGNED_IN);
            Eventually.holds(Operator.WAIT, "the ticket has expired", () -> System.currentTimeMillis() > expiredMs);
            assertThat(connection.isServed()).isTrue();

            cluster.operator.runs("security block brief");
            Eventually.holds(Operator.WAIT, "the connection has ended", () -> !connection.isServed());
        }
        assertThat(client.signIn("localhost")).contains("User:brief is blocked");
    }

    @Test
    void aTicketOf40KilobytesSignsIn() throws Exception {
        TicketHolder client = new TicketHolder(kdc.withLargeTickets("large"), cluster.insidePort());
        try (TicketHolder.Connection usual = client.connect("localhost");
                TicketHolder.Connection bare = client.connect("localhost")) {
            assertThat(usual.ticket.length).isGreaterThan(40_000);
            usual.handshake(1);
            assertThat(usual.signIn()).isEqualTo(SIGNED_IN);
            bare.signInBare();
            assertThat(bare.isServed()).isTrue();
        }
    }

    @Test
    void randomBytesAndHalfASignInAreRefusedLikeAWrongPassword() throws Exception {
        TicketHolder client = holder("half");
        byte[] noise = new byte[40_000];
        new Random(61).nextBytes(noise);
        try (TicketHolder.Connection random = client.connect("localhost");
                TicketHolder.Connection half = client.connect("localhost")) {
            random.handshake(1);
            assertThat(random.authenticate(noise).orElseThrow().error()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
            assertThat(random.isServed()).isFalse();

            half.handshake(1);
            assertThat(half.authenticate(half.ticket).orElseThrow().error()).isEqualTo(Errors.NONE);
            assertThat(client.signIn("localhost")).isEqualTo(SIGNED_IN);
            assertThat(half.isServed()).isFalse();
        }
        cluster.awaitAudit("\"login_failed\".*not a Kerberos ticket");
    }
}
