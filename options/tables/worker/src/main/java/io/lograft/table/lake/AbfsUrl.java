package io.lograft.table.lake;

import io.lograft.broker.remote.config.AzureLocation;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A path in Azure Blob Storage as Spark, Trino and other readers of tables spell it:
 * {@code abfss://CONTAINER@ACCOUNT.dfs.DOMAIN/PATH}.
 *
 * @param path without a slash at its beginning
 */
record AbfsUrl(String account, String container, String domain, String path) {
    /** Hadoop's older drivers write the same path with abfs, wasb or wasbs. */
    private static final Pattern FORM =
            Pattern.compile("(?:abfs|wasb)s?://([^/@:]+)@([^/@.]+)\\.(?:dfs|blob)\\.([a-z0-9.-]+)(?:/(.*))?");

    /** Returns empty if the URL has another form. */
    static Optional<AbfsUrl> parse(String url) {
        Matcher parts = FORM.matcher(url);
        return parts.matches()
                ? Optional.of(new AbfsUrl(
                        parts.group(2), parts.group(1), parts.group(3), parts.group(4) == null ? "" : parts.group(4)))
                : Optional.empty();
    }

    /** Returns the container as {@code azure://ACCOUNT/CONTAINER}. */
    String containerUrl() {
        return AzureLocation.SCHEME + account + "/" + container;
    }

    @Override
    public String toString() {
        return "abfss://" + container + "@" + account + ".dfs." + domain + (path.isEmpty() ? "" : "/" + path);
    }
}
