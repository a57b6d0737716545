package io.lograft.broker.remote.config;

import java.net.URI;
import java.util.Locale;
import java.util.Optional;

/**
 * A container in Azure Blob Storage and a prefix of keys, as {@code azure://ACCOUNT/CONTAINER/PREFIX} names them.
 *
 * @param prefix empty, or ends with a slash
 */
public record AzureLocation(String account, String container, String prefix) {
    public static final String SCHEME = "azure://";

    /** The end of the host names in Azure's public cloud. */
    public static final String PUBLIC_DOMAIN = "core.windows.net";

    /** The URL must be a valid value of {@code remote.storage.url}. */
    public static AzureLocation of(String url) {
        String[] parts = (url.substring(SCHEME.length()) + "/").split("/", 3);
        return new AzureLocation(parts[0], parts[1], CloudStoreSettings.keyPrefix(parts[2]));
    }

    /**
     * Returns the account's address, without a slash at its end. The account is added to the path of an endpoint that
     * does not name it, because emulators expect it there.
     *
     * @param endpoint empty for Azure's public cloud
     */
    public String accountUrl(Optional<String> endpoint) {
        if (endpoint.isEmpty()) {
            return "https://" + account + ".blob." + PUBLIC_DOMAIN;
        }
        String address = endpoint.get().replaceFirst("/+$", "");
        return hostOf(address).startsWith(account + ".")
                        || URI.create(address).getPath().endsWith("/" + account)
                ? address
                : address + "/" + account;
    }

    /** Returns true if the endpoint is an address in Azure that does not serve this account's blobs. */
    boolean isServedElsewhereThan(String endpoint) {
        String host = hostOf(endpoint);
        return host.contains(".dfs.core.") || (host.contains(".blob.") && !host.startsWith(account + "."));
    }

    private static String hostOf(String endpoint) {
        return URI.create(endpoint).getHost().toLowerCase(Locale.ROOT);
    }

    @Override
    public String toString() {
        return SCHEME + account + "/" + container + "/" + prefix;
    }
}
