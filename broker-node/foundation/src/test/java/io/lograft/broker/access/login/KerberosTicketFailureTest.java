package io.lograft.broker.access.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KerberosTicketFailureTest {
    private static final Keytab KEYTAB =
            new Keytab(List.of(key("kafka/host1", 3, 18), key("kafka/host1", 4, 18), key("host/host1", 1, 18)));

    static Keytab.Key key(String name, int version, int cipher) {
        return new Keytab.Key(principal(name), version, cipher, ByteBuffer.allocate(32));
    }

    private static KerberosServicePrincipal principal(String name) {
        return new KerberosServicePrincipal(List.of(name.split("/", -1)), "SHOP");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kafka/HOST1 | 18 | opens
            host/host1  | 18 | but sasl.kerberos.service.name is kafka
            kafka/other | 18 | which the keytab lacks; add that principal, or connect by the host name of kafka/host1@SHOP
            kafka/host1 | 25 | the encryption type 25, which Java does not support
            kafka/host1 | 23 | rc4-hmac, for which the keytab has no key
            """)
    void aTicketNeedsAKeyOfTheService(String server, int cipher, String reason) {
        assertThat(KerberosTicketFailure.precheck(
                                new KerberosTicketHeader(principal(server), cipher, 4), KEYTAB, "kafka")
                        .map(KerberosTicketFailure::reason)
                        .orElse("opens"))
                .contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Request is a replay (34)                           | 4 | true  | looks like a replay
            Ticket not yet valid (33)                          | 4 | true  | not yet valid
            Client not yet valid - try again later (21)        | 4 | true  | not yet valid
            Clock skew too great (37)                          | 4 | false | the clocks of the client and the broker
            Failure unspecified (Mechanism level: No such key) | 4 | false | is not valid: No such key
            Ticket expired (32)                                | 4 | false | has expired
            RC4 encryption type not in permitted_enctypes list | 4 | false | the session key
            Checksum failed                                    | 4 | false | does not open the ticket
            Checksum failed                                    | 5 | false | version 5 of kafka/host1@SHOP, and the keytab has [3, 4]
            """)
    void eachCauseHasItsOwnWords(String said, int version, boolean isTemporary, String reason) {
        KerberosTicketFailure fault = KerberosTicketFailure.of(
                new IOException("GSS initiate failed", new IOException(said)),
                new KerberosTicketHeader(principal("kafka/host1"), 18, version),
                KEYTAB);
        assertThat(fault.reason()).contains(reason);
        assertThat(fault.refusal().code().isRetriable()).isEqualTo(isTemporary);
    }

    @Test
    void aWeakCipherIsNamedWithBothCures() {
        Keytab old = new Keytab(List.of(key("kafka/old", 1, 23), key("kafka/both", 1, 23), key("kafka/both", 1, 18)));
        KerberosTicketFailure fault = KerberosTicketFailure.of(
                new IOException("Encryption type RC4 with HMAC is not supported/enabled"),
                new KerberosTicketHeader(principal("kafka/old"), 23, 1),
                old);
        KerberosAcceptor started = new KerberosAcceptor(
                new KerberosAcceptor.Settings("kafka", null, Optional.empty()), old, Runnable::run);

        assertThat(fault.reason()).contains("rc4-hmac", "AES keys", "allow_weak_crypto");
        assertThat(started.weakPrincipals()).singleElement().asString().contains("kafka/old", "rc4-hmac");
    }
}
