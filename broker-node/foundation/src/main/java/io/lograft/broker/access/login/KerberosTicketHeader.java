package io.lograft.broker.access.login;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The unencrypted part of a Kerberos ticket, which identifies the key that decrypts it. It is not authenticated, so it
 * is used only to choose that key and to diagnose failures. Pure.
 *
 * @param cipher the number of the encryption type
 * @param keyVersion 0 if the ticket names none
 */
record KerberosTicketHeader(KerberosServicePrincipal server, int cipher, int keyVersion) {
    /** The tags of DER, in a client's first message (RFC 4121) and the ticket within it (RFC 4120). */
    private static final int FIRST_MESSAGE = 0x60;

    private static final int TICKET = 0x61;
    private static final int REQUEST = 0x6e;
    private static final int INTEGER = 0x02;
    private static final int MECHANISM = 0x06;
    private static final int TEXT = 0x1b;
    private static final int SEQUENCE = 0x30;
    private static final int FIELD = 0xa0;
    private static final int LONG_LENGTH = 0x80;

    static boolean beginsTicket(ByteBuffer frame) {
        return frame.hasRemaining() && frame.get(frame.position()) == FIRST_MESSAGE;
    }

    /** Parses a client's first GSSAPI message. Returns empty if it has no ticket. */
    static Optional<KerberosTicketHeader> of(byte[] firstMessage) {
        try {
            ByteBuffer message = next(ByteBuffer.wrap(firstMessage), FIRST_MESSAGE);
            next(message, MECHANISM);
            message.getShort(); // The kind of token.
            ByteBuffer request = next(next(message, REQUEST), SEQUENCE);
            ByteBuffer ticket = next(field(request, 3, TICKET), SEQUENCE);
            ByteBuffer name = field(field(ticket, 2, SEQUENCE), 1, SEQUENCE);
            List<String> components = new ArrayList<>();
            while (name.hasRemaining()) {
                components.add(text(next(name, TEXT)));
            }
            ByteBuffer sealed = field(ticket, 3, SEQUENCE);
            return Optional.of(new KerberosTicketHeader(
                    new KerberosServicePrincipal(components, text(field(ticket, 1, TEXT))),
                    number(field(sealed, 0, INTEGER)),
                    optionalField(sealed, 1, INTEGER)
                            .map(KerberosTicketHeader::number)
                            .orElse(0)));
        } catch (IllegalArgumentException | BufferUnderflowException | IndexOutOfBoundsException malformed) {
            return Optional.empty();
        }
    }

    private static ByteBuffer field(ByteBuffer sequence, int number, int tag) {
        return optionalField(sequence, number, tag).orElseThrow(IllegalArgumentException::new);
    }

    private static Optional<ByteBuffer> optionalField(ByteBuffer sequence, int number, int tag) {
        ByteBuffer rest = sequence.duplicate();
        while (rest.hasRemaining()) {
            int found = Byte.toUnsignedInt(rest.get(rest.position()));
            ByteBuffer content = next(rest, found);
            if (found == FIELD + number) {
                return Optional.of(next(content, tag));
            }
        }
        return Optional.empty();
    }

    /** Takes the next value, which must have this tag, and returns its content. */
    private static ByteBuffer next(ByteBuffer rest, int tag) {
        if (Byte.toUnsignedInt(rest.get()) != tag) {
            throw new IllegalArgumentException("another tag than " + tag);
        }
        int length = Byte.toUnsignedInt(rest.get());
        if (length >= LONG_LENGTH) {
            length = number(take(rest, length - LONG_LENGTH));
        }
        return take(rest, length);
    }

    private static ByteBuffer take(ByteBuffer rest, int length) {
        ByteBuffer taken = rest.slice(rest.position(), length);
        rest.position(rest.position() + length);
        return taken;
    }

    private static int number(ByteBuffer bytes) {
        int number = 0;
        while (bytes.hasRemaining()) {
            number = (number << Byte.SIZE) | Byte.toUnsignedInt(bytes.get());
        }
        return number;
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }
}
