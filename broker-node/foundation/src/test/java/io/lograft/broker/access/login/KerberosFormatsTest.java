package io.lograft.broker.access.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The two binary formats that the broker reads itself. */
class KerberosFormatsTest {
    private static final KerberosServicePrincipal KAFKA = new KerberosServicePrincipal(List.of("kafka", "h"), "R");

    /** A hole of two bytes, and a key of kafka/h@R whose version 300 does not fit the short field. */
    private static final byte[] KEYTAB = hex("0502 fffffffe 0000 00000022 0002 000152 00056b61666b61 000168 00000001"
            + " 00000000 2c 0012 0002abcd 0000012c");

    /** A first message with only the fields that lead to the label. */
    private static final byte[] TICKET = hex("60813a 06012a 0100 6e33 3031 a32f 612d 302b a1031b0152"
            + " a210 300e a10c 300a 1b056b61666b61 1b0168 a312 3010 a003020112 a1040202012c a2030401ff");

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }

    @Test
    void aKeytabIsReadPastItsHoles() {
        assertThat(Keytab.parse(KEYTAB).keysOf(KAFKA))
                .containsExactly(new Keytab.Key(KAFKA, 300, 18, ByteBuffer.wrap(hex("abcd"))));
    }

    @Test
    void aKeytabThatIsBeingWrittenIsRefused() {
        for (int length = 9; length < KEYTAB.length; length++) {
            byte[] cut = Arrays.copyOf(KEYTAB, length);
            assertThatThrownBy(() -> Keytab.parse(cut)).hasMessageContaining("is cut off");
        }
        assertThatThrownBy(() -> Keytab.parse(new byte[0])).hasMessage("is not a keytab");
    }

    @Test
    void aTicketNamesItsKey() {
        assertThat(KerberosTicketHeader.of(TICKET)).contains(new KerberosTicketHeader(KAFKA, 18, 300));
    }

    @Test
    void aDamagedTicketThrowsNothing() {
        for (int length = 0; length < TICKET.length; length++) {
            assertThat(KerberosTicketHeader.of(Arrays.copyOf(TICKET, length))).isEmpty();
        }
        Random random = new Random(61);
        int readable = 0;
        for (int round = 0; round < 5_000; round++) {
            byte[] damaged = TICKET.clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            readable += KerberosTicketHeader.of(damaged).isPresent() ? 1 : 0;
        }
        assertThat(readable).isBetween(1, 4_000);
    }
}
