package io.millrace.connect.iceberg;

import io.millrace.connect.Patience;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.rest.RESTClient;
import org.apache.iceberg.rest.RESTSessionCatalog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a table through its catalog. */
final class IcebergCatalog implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(IcebergCatalog.class);

    /** How long a catalog may be silent while an answer is due. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final IcebergOptions options;
    private final List<VendedCredentials> vended = new CopyOnWriteArrayList<>();
    private @Nullable Catalog catalog;
    private boolean isClosed;

    IcebergCatalog(IcebergOptions options) {
        this.options = options;
    }

    IcebergOptions options() {
        return options;
    }

    /** For one who waits until the catalog answers. */
    Patience patience() {
        return new Patience("the Iceberg catalog " + options.catalog() + " or its storage", options.name(), null, "");
    }

    private synchronized Catalog catalog() {
        if (isClosed) {
            throw new IllegalStateException("the catalog is closed");
        } else if (catalog == null) {
            Map<String, String> access = new HashMap<>(options.access());
            access.put(CatalogProperties.FILE_IO_IMPL, TableFiles.class.getName());
            catalog = switch (options.type()) {
                case "hadoop" -> new FolderCatalog(access.get(CatalogProperties.WAREHOUSE_LOCATION));
                case "jdbc" -> {
                    access.putIfAbsent("jdbc.schema-version", "V1");
                    // PostgreSQL's driver counts seconds, and those of MySQL and MariaDB milliseconds.
                    String uri = access.getOrDefault(CatalogProperties.URI, "");
                    if (uri.matches("jdbc:(postgresql|mysql|mariadb):.*")) {
                        access.putIfAbsent(
                                "jdbc.socketTimeout",
                                Long.toString(
                                        uri.startsWith("jdbc:postgresql:") ? TIMEOUT.toSeconds() : TIMEOUT.toMillis()));
                    }
                    yield new JdbcCatalog();
                }
                default -> {
                    access.putIfAbsent("rest.client.socket-timeout-ms", Long.toString(TIMEOUT.toMillis()));
                    yield new RestCatalog();
                }
            };
            if (!(catalog instanceof FolderCatalog)) {
                catalog.initialize(options.catalog(), access);
            }
        }
        return catalog;
    }

    /** Uses {@link TableFiles} even if the server names another {@code io-impl}. */
    private static final class RestCatalog extends RESTCatalog {
        @Override
        protected RESTSessionCatalog newSessionCatalog(Function<Map<String, String>, RESTClient> clients) {
            return new RESTSessionCatalog(clients, (session, config) -> {
                TableFiles files = new TableFiles();
                files.initialize(config);
                return files;
            });
        }
    }

    /** Has the table's files opened with the credentials that came with it, if any did. */
    private Table withCredentials(Table table) {
        if (catalog() instanceof RestCatalog && table.io() instanceof TableFiles files) {
            VendedCredentials credentials =
                    new VendedCredentials(files.grant(), this::newGrant, InstantSource.system());
            vended.add(credentials);
            files.use(credentials);
        }
        return table;
    }

    private VendedCredentials.Grant newGrant() {
        Catalog opened = catalog();
        opened.invalidateTable(
                options.table()); // an unchanged table would come from the cache, with its old credentials
        return ((TableFiles) opened.loadTable(options.table()).io()).grant();
    }

    /** The table; fails if it is not there. */
    Table load() {
        try {
            return withCredentials(catalog().loadTable(options.table()));
        } catch (NoSuchTableException e) {
            throw new MillraceException(
                            ErrorCode.NOT_FOUND,
                            "table " + options.table() + " is not in the Iceberg catalog " + options.catalog(),
                            "Check 'catalog-database' and 'catalog-table'; the table is created by the first write.",
                            e)
                    .with("table", options.name());
        } catch (RuntimeException e) {
            throw IcebergErrors.explained(e, "the request for table " + options.name());
        }
    }

    /**
     * The table, which is made if it is not there.
     *
     * @param defaults properties of a new table, unless the options give them
     */
    Table loadOrCreate(Schema schema, PartitionSpec partitions, Map<String, String> defaults) {
        Catalog opened = catalog();
        if (!opened.tableExists(options.table())) {
            try {
                Namespace database = options.table().namespace();
                if (opened instanceof SupportsNamespaces namespaces && !namespaces.namespaceExists(database)) {
                    namespaces.createNamespace(database);
                }
                Map<String, String> properties = new HashMap<>(defaults);
                properties.putAll(options.properties());
                opened.createTable(options.table(), schema, partitions, properties);
            } catch (AlreadyExistsException e) {
                LOG.debug("Another process has created the table {}.", options.table());
            }
        }
        return withCredentials(opened.loadTable(options.table()));
    }

    void warnOfUnusedProperties(Table table) {
        options.properties().forEach((key, value) -> {
            String stored = key.equals(TableProperties.FORMAT_VERSION)
                    ? String.valueOf(TableUtil.formatVersion(table))
                    : table.properties().get(key);
            if (!value.equals(stored) && !key.equals(TableProperties.UPSERT_ENABLED)) {
                LOG.warn(
                        "'{}' has no effect (table={}): the Iceberg table already exists, and has its own properties.",
                        key,
                        options.name());
            }
        });
    }

    @Override
    public void close() {
        Catalog opened;
        synchronized (this) {
            opened = catalog;
            catalog = null;
            isClosed = true;
        }
        try {
            if (opened instanceof Closeable closeable) {
                closeable.close();
            }
            for (VendedCredentials credentials : vended) {
                credentials.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
