package io.lograft.table.lake;

import io.lograft.cli.table.IcebergTableDestination;
import io.lograft.cli.table.IcebergTableKind;
import io.lograft.table.commit.IcebergCommittedOffsets;
import io.lograft.table.commit.TableSourceTopicId;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.SessionCatalog.SessionContext;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.exceptions.RESTException;
import org.apache.iceberg.rest.HTTPClient;
import org.apache.iceberg.rest.RESTSessionCatalog;
import org.apache.iceberg.rest.RESTUtil;

/** Loads or creates a table in an Iceberg REST catalog. The store decides whether it uses the keys that the catalog hands out. */
public final class IcebergRestCatalogClient implements IcebergTableCatalog {
    /** By default Iceberg's client waits without a limit, retries for half a minute, reports each commit, and keeps the metadata of tables in memory. */
    private static final Map<String, String> DEFAULTS = Map.of(
            "rest.client.connection-timeout-ms", "10000",
            "rest.client.socket-timeout-ms", "30000",
            "rest.client.max-retries", "1",
            "rest-table-cache.max-entries", "0",
            "rest-metrics-reporting-enabled", "false");

    private final SessionContext session = SessionContext.createEmpty();
    private final IcebergFileIo files;
    private final IcebergTableDestination destination;
    private final TableIdentifier name;
    private final IcebergTableKind kind;
    private final IcebergTableHost host;
    private final Map<String, String> properties = new HashMap<>(DEFAULTS);

    /** Null until the catalog has answered. */
    private RESTSessionCatalog catalog;

    public IcebergRestCatalogClient(
            TableFileStore store,
            IcebergTableDestination destination,
            String table,
            IcebergTableKind kind,
            Map<String, String> config) {
        this.kind = kind;
        this.host = IcebergTableHost.of(config);
        this.files = new IcebergFileIo(store);
        this.destination = destination;
        this.name = TableIdentifier.of(Namespace.of(destination.namespace().split("\\.", -1)), table);
        properties.putAll(config);
        properties.put("uri", destination.catalog().orElseThrow());
    }

    /** Iceberg's client stops renewing its token after one failure. So a rejected token leads to a new sign-in. */
    @Override
    public IcebergTable load(TableSourceTopicId origin) throws IOException {
        boolean wasConnected = catalog != null;
        try {
            return loadOrCreate(origin);
        } catch (RESTException failed) {
            // Catalogs answer an expired token with 401, 403 or 419.
            close();
            if (!wasConnected) {
                throw failed;
            }
            return loadOrCreate(origin);
        }
    }

    private IcebergTable loadOrCreate(TableSourceTopicId origin) throws IOException {
        connect();
        IcebergCommittedOffsets first = IcebergCommittedOffsets.ofNewTable(origin, kind);
        try {
            return new IcebergTable(catalog.loadTable(session, name), files, first, host);
        } catch (NoSuchTableException | NoSuchNamespaceException missing) {
            return new IcebergTable(create(first), files, first, host);
        }
    }

    private void connect() throws IOException {
        if (catalog != null) {
            return;
        }
        RESTSessionCatalog connecting = new RESTSessionCatalog(
                config -> RedirectRefusingClient.installIn(HTTPClient.builder(config)
                        .uri(config.get("uri"))
                        .withHeaders(RESTUtil.configHeaders(config))
                        .build()),
                (context, config) -> files.withTableConfig(config));
        try {
            connecting.initialize("lograft", properties);
            catalog = connecting;
        } catch (ForbiddenException refused) {
            // AWS answers a wrong signature with 403. Later, that status may concern a single table.
            throw new NotAuthorizedException(refused, "%s", refused.getMessage());
        } finally {
            if (catalog == null) {
                connecting.close();
            }
        }
    }

    private Table create(IcebergCommittedOffsets first) {
        if (!catalog.namespaceExists(session, name.namespace())) {
            catalog.createNamespace(session, name.namespace(), new HashMap<>());
        }
        return catalog.buildTable(session, name, IcebergTableLayout.firstSchema(kind))
                .withPartitionSpec(IcebergTableLayout.firstPartitioning(kind))
                .withLocation(
                        destination.url().map(url -> url + "/" + name.name()).orElse(null))
                .withProperties(IcebergTable.firstProperties(first, host))
                .create();
    }

    @Override
    public void close() throws IOException {
        RESTSessionCatalog closing = catalog;
        catalog = null;
        if (closing != null) {
            closing.close();
        }
    }
}
