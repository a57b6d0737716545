package io.lograft.broker.log.directory;

import io.lograft.broker.log.directory.LogDirectory.Identity;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.zip.CRC32C;

/**
 * Reads and writes {@code meta.properties}, which identifies the cluster and the broker that a log directory belongs
 * to. It also marks a directory that is converted to an {@link InventoryFile}. Versions up to 0.6.0 drop that mark when
 * they register, so an inventory that they have not kept up is never read. A directory without this file needs no mark.
 */
final class MetaPropertiesFile {
    private static final String META = "meta.properties";
    private static final String CRC_KEY = "crc=";
    private static final String INVENTORY_KEY = "inventory";

    private final FileStore store;
    private Optional<Identity> identity = Optional.empty();
    private boolean hasInventory;

    /** Reads the file, if the directory has been formatted. */
    MetaPropertiesFile(FileStore store) throws IOException {
        this.store = store;
        if (store.exists(META)) {
            parse(AtomicFileIo.readText(store, META));
        } else {
            hasInventory = hasInventoryFile(store);
        }
    }

    /** Returns true if the directory is marked as converted. It does not verify the file, which may be Kafka's. */
    static boolean isConverted(FileStore store) throws IOException {
        return store.exists(META)
                ? AtomicFileIo.readText(store, META).contains("\n" + INVENTORY_KEY + "=")
                : hasInventoryFile(store);
    }

    private static boolean hasInventoryFile(FileStore store) throws IOException {
        return store.exists(InventoryFile.NAME) || store.exists(InventoryFile.COPY_NAME);
    }

    private void parse(String text) throws IOException {
        Properties fields = new Properties();
        try {
            fields.load(new StringReader(text));
            requireChecksum(text, fields);
            identity = Optional.of(new Identity(
                    required(fields, "cluster.id"),
                    required(fields, "directory.id"),
                    Integer.parseInt(required(fields, "broker.id")),
                    Long.parseLong(required(fields, "broker.epoch"))));
            hasInventory = fields.containsKey(INVENTORY_KEY);
        } catch (IllegalArgumentException damaged) {
            throw new IOException(
                    store + "/" + META + " is damaged: " + damaged.getMessage()
                            + "; restore that file, or empty the directory to have it refilled from the other replicas",
                    damaged);
        }
    }

    Optional<Identity> identity() {
        return identity;
    }

    boolean hasInventory() {
        return hasInventory;
    }

    void recordIdentity(Identity newer) throws IOException {
        write(newer, hasInventory);
        identity = Optional.of(newer);
    }

    /** Marks the directory as converted, durably, once its inventory file is written. */
    void recordInventory() throws IOException {
        if (identity.isPresent()) {
            write(identity.get(), true);
        }
        hasInventory = true;
    }

    private void write(Identity owner, boolean isConverted) throws IOException {
        String text = "version=2\ncluster.id=" + owner.clusterId() + "\ndirectory.id=" + owner.directoryId()
                + "\nbroker.id=" + owner.brokerId() + "\nbroker.epoch=" + owner.brokerEpoch() + "\n"
                + (isConverted ? INVENTORY_KEY + "=true\n" : "");
        AtomicFileIo.replaceText(store, META, text + crcLine(text));
    }

    /** Verifies the checksum, which files of version 1 do not have. */
    private static void requireChecksum(String text, Properties fields) {
        int end = text.lastIndexOf(CRC_KEY);
        boolean isOld = end < 0 && "1".equals(fields.getProperty("version"));
        if (!isOld && (end < 0 || !text.substring(end).equals(crcLine(text.substring(0, end))))) {
            throw new IllegalArgumentException("its checksum does not match");
        }
    }

    private static String crcLine(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return String.format(Locale.ROOT, "%s%08x", CRC_KEY, crc.getValue());
    }

    private static String required(Properties fields, String key) {
        String value = fields.getProperty(key);
        if (value == null || value.isEmpty()) {
            throw new IllegalArgumentException(key + " is missing");
        }
        return value;
    }
}
