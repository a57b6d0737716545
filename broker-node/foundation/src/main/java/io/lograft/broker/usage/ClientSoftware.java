package io.lograft.broker.usage;

import java.util.Objects;

/** The name and version of a client's library, as the client reports them. Either may be empty. */
public record ClientSoftware(String name, String version) {
    public static final ClientSoftware UNKNOWN = new ClientSoftware("", "");

    /** Takes null for a part that the client did not send. */
    public static ClientSoftware of(String name, String version) {
        return new ClientSoftware(
                ClientUsageKey.shortened(Objects.toString(name, "")),
                ClientUsageKey.shortened(Objects.toString(version, "")));
    }

    /** From the first product of a user agent, such as {@code lograft-java/0.3.0 grpc-java-netty/1.76.0}. */
    public static ClientSoftware ofUserAgent(String userAgent) {
        String[] parts = Objects.toString(userAgent, "").split(" ", 2)[0].split("/", 2);
        return of(parts[0], parts.length > 1 ? parts[1] : "");
    }

    public String userAgent() {
        return name + "/" + version;
    }
}
