package io.lograft.metadata.access;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of IPv4 or IPv6 addresses, or a single one. All spellings of the same range are equal. An IPv4 address in
 * IPv6's form, such as {@code ::ffff:10.0.0.1}, counts as IPv4.
 *
 * @param addressBits 32 or 128
 * @param prefix the first {@code prefixBits} of each address in the range
 */
public record Subnet(int addressBits, int prefixBits, BigInteger prefix) {
    private static final int IPV4_BITS = 32;
    private static final int IPV6_BITS = 128;

    /** Java would read the short form 192.168.1 as 192.168.0.1, so IPv4 needs all four numbers. */
    private static final Pattern FORM =
            Pattern.compile("(?<address>(\\d+\\.){3}\\d+|[^/:]*:[^/]*)(/(?<bits>\\d{1,3}))?");

    /** A zone, as in fe80::1%eth0, names an interface of one machine, and means nothing to the other brokers. */
    private static final Pattern ZONE = Pattern.compile("%[\\w.-]+");

    /** Reads an address or a subnet such as {@code 10.0.0.0/8}, and is empty for anything else. It looks up no name. */
    public static Optional<Subnet> parse(String text) {
        Matcher cidr = FORM.matcher(text);
        if (!cidr.matches()) {
            return Optional.empty();
        }
        if (cidr.group("bits") == null) {
            return ofAddress(text);
        }
        String address = cidr.group("address");
        int hostBits = (address.contains(":") ? IPV6_BITS : IPV4_BITS) - Integer.parseInt(cidr.group("bits"));
        return ofAddress(address)
                .filter(single -> hostBits >= 0 && hostBits <= single.addressBits)
                .map(single -> single.widenedBy(hostBits));
    }

    /** Reads a single address, and is empty for anything else. */
    public static Optional<Subnet> ofAddress(String text) {
        try {
            byte[] bytes = InetAddress.ofLiteral(
                            text.contains(":") ? ZONE.matcher(text).replaceAll("") : text)
                    .getAddress();
            int bits = bytes.length * Byte.SIZE;
            return Optional.of(new Subnet(bits, bits, new BigInteger(1, bytes)));
        } catch (IllegalArgumentException notAnAddress) {
            return Optional.empty();
        }
    }

    /** Returns true if every address of the other subnet is in this one. An IPv6 subnet contains no IPv4 address. */
    public boolean contains(Subnet other) {
        return prefixBits <= other.prefixBits && equals(other.widenedBy(other.prefixBits - prefixBits));
    }

    private Subnet widenedBy(int bits) {
        return new Subnet(addressBits, prefixBits - bits, prefix.shiftRight(bits));
    }
}
