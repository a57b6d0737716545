package io.lograft.broker.access.login;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys in a Kerberos keytab file, in the format 0x502 that MIT, Heimdal and Active Directory's ktpass write. The
 * JDK reads such files too, but does not list their contents, which the broker needs to diagnose failures. Immutable
 * and pure.
 */
public final class Keytab {
    private static final short FORMAT = 0x502;

    /**
     * One key.
     *
     * @param cipher the number of its encryption type
     */
    record Key(KerberosServicePrincipal principal, int version, int cipher, ByteBuffer secret) {
        byte[] secretBytes() {
            byte[] bytes = new byte[secret.remaining()];
            secret.get(secret.position(), bytes);
            return bytes;
        }
    }

    private final List<Key> keys;

    Keytab(List<Key> keys) {
        this.keys = List.copyOf(keys);
    }

    /** Parses a keytab. Throws IllegalArgumentException with a message that is worded to follow the file name. */
    public static Keytab parse(byte[] file) {
        ByteBuffer rest = ByteBuffer.wrap(file);
        if (rest.remaining() < Short.BYTES || rest.getShort() != FORMAT) {
            throw new IllegalArgumentException("is not a keytab");
        }
        List<Key> keys = new ArrayList<>();
        try {
            while (rest.hasRemaining()) {
                int size = rest.getInt();
                if (size == 0) {
                    break;
                }
                // A negative size marks the hole that a removed key has left.
                ByteBuffer entry = rest.slice(rest.position(), Math.abs(size));
                rest.position(rest.position() + entry.remaining());
                if (size > 0) {
                    keys.add(key(entry));
                }
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException cut) {
            throw new IllegalArgumentException("is cut off or damaged after " + keys.size() + " keys", cut);
        }
        return new Keytab(keys);
    }

    private static Key key(ByteBuffer entry) {
        int count = Short.toUnsignedInt(entry.getShort());
        String realm = new String(counted(entry), StandardCharsets.UTF_8);
        List<String> components = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            components.add(new String(counted(entry), StandardCharsets.UTF_8));
        }
        entry.getLong(); // The type of the name, and the time of writing.
        int shortVersion = Byte.toUnsignedInt(entry.get());
        int cipher = entry.getShort();
        byte[] secret = counted(entry);
        int longVersion = entry.remaining() >= Integer.BYTES ? entry.getInt() : 0;
        return new Key(
                new KerberosServicePrincipal(components, realm),
                longVersion == 0 ? shortVersion : longVersion,
                cipher,
                ByteBuffer.wrap(secret));
    }

    private static byte[] counted(ByteBuffer entry) {
        byte[] bytes = new byte[Short.toUnsignedInt(entry.getShort())];
        entry.get(bytes);
        return bytes;
    }

    List<KerberosServicePrincipal> principals() {
        return keys.stream().map(Key::principal).distinct().toList();
    }

    /** Active Directory ignores the case of names, and issues a ticket for the name as the client wrote it. */
    List<Key> keysOf(KerberosServicePrincipal principal) {
        return keys.stream()
                .filter(key -> key.principal().toString().equalsIgnoreCase(principal.toString()))
                .toList();
    }
}
