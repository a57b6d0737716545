package io.lograft.cli.table;

import io.lograft.cli.CliFailure;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The storage location and catalog to which {@code table run} writes Iceberg tables.
 *
 * @param url {@code s3://BUCKET/PREFIX}, {@code abfss://CONTAINER@HOST/PREFIX} or {@code file:///DIR}, without a
 *     trailing slash; empty if the catalog chooses
 * @param catalog the URL of a REST catalog
 */
public record IcebergTableDestination(Optional<String> url, Optional<String> catalog, String namespace) {
    public static final String FILE = "file://";
    static final String GROUP_PREFIX = "lograft-table-";

    private static final String ABFSS = "abfss://";
    private static final Pattern AZURE = Pattern.compile("azure://([^/]+)/([^/]+)(.*)");

    /** Creates a destination from option values, which may be null. */
    static IcebergTableDestination of(String to, String catalog, String namespace) {
        if (catalog != null && !catalog.matches("https?://[^\\s/@]+(/\\S*)?")) {
            throw new CliFailure(CliFailure.USAGE, "--catalog must be an http:// or https:// URL without a password");
        }
        return new IcebergTableDestination(
                Optional.ofNullable(to).map(IcebergTableDestination::urlOf),
                Optional.ofNullable(catalog).map(IcebergTableDestination::withoutLastSlash),
                namespace);
    }

    private static String urlOf(String to) {
        // Spark, Trino and the other readers know a container only by this spelling.
        Matcher azure = AZURE.matcher(to);
        if (azure.matches()) {
            return urlOf(ABFSS + azure.group(2) + "@" + azure.group(1) + ".dfs.core.windows.net" + azure.group(3));
        }
        if (to.matches("s3://[^/]+(/.*)?|abfss://[^/?]+(/[^?]*)?")) {
            return withoutLastSlash(to).replaceAll("(?<!:)/{2,}", "/");
        }
        if (to.isEmpty() || (to.contains("://") && !to.startsWith(FILE + "/"))) {
            throw new CliFailure(
                    CliFailure.USAGE,
                    "--to must be a directory, file:///DIR, s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX");
        }
        return withoutLastSlash(FILE
                + Path.of(to.replaceFirst("^file:(//)?", "")).toAbsolutePath().normalize());
    }

    private static String withoutLastSlash(String url) {
        return url.replaceFirst("(?<=[^/:])/+$", "");
    }

    /** Returns true if the tables are in Azure, and false if they are elsewhere or the catalog chooses. */
    boolean isInAzure() {
        return url.filter(place -> place.startsWith(ABFSS)).isPresent();
    }

    /** Returns the default consumer group, which is the same for all workers with this destination. */
    String defaultGroup() {
        String identity = catalog.map(address -> address + " " + namespace).orElseGet(url::orElseThrow);
        return GROUP_PREFIX + hashOf(identity);
    }

    /** Workers that name their tables differently write different tables, so they must not share their topics. */
    String defaultGroup(TopicNameTemplate table) {
        return table.equals(TopicNameTemplate.TOPIC) ? defaultGroup() : defaultGroup() + "-" + hashOf(table.text());
    }

    private static String hashOf(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, 8);
    }

    /** Returns a table's full name in the catalog, or its location if there is no catalog. */
    public String nameOf(String table) {
        return catalog.isPresent() ? namespace + "." + table : url.orElseThrow() + "/" + table;
    }
}
