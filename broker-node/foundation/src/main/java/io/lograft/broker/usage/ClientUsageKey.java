package io.lograft.broker.usage;

/** Identifies a client in usage statistics by its user, client id, protocol and host. */
public record ClientUsageKey(String user, String clientId, String protocol, String host) {
    public static final String KAFKA = "kafka";
    public static final String GRPC = "grpc";
    public static final String REST = "rest";

    /** The placeholder for users, client ids or hosts beyond the limits. */
    public static final String OTHER = "(other)";

    private static final int TEXT_LENGTH_MAX = 128;

    /** Truncates a client-supplied text. A client id may be 32 KiB long. */
    public static String shortened(String text) {
        if (text.length() <= TEXT_LENGTH_MAX) {
            return text;
        }
        boolean splitsPair = Character.isHighSurrogate(text.charAt(TEXT_LENGTH_MAX - 1));
        return text.substring(0, splitsPair ? TEXT_LENGTH_MAX - 1 : TEXT_LENGTH_MAX) + "…";
    }

    ClientUsageKey withOtherIds() {
        return new ClientUsageKey(user, OTHER, protocol, host);
    }

    ClientUsageKey withOtherUsers() {
        return new ClientUsageKey(OTHER, OTHER, protocol, OTHER);
    }
}
