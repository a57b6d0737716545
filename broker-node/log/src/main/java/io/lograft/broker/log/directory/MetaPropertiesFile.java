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
 * to.
 */
final class MetaPropertiesFile {
    private static final String META = "meta.properties";
    private static final String CRC_KEY = "crc=";

    private MetaPropertiesFile() {}

    /** Reads the identity, or returns empty if the directory has never been formatted. */
    static Optional<Identity> read(FileStore store) throws IOException {
        if (!store.exists(META)) {
            return Optional.empty();
        }
        String text = AtomicFileIo.readText(store, META);
        Properties fields = new Properties();
        fields.load(new StringReader(text));
        try {
            requireChecksum(text, fields);
            return Optional.of(new Identity(
                    required(fields, "cluster.id"),
                    required(fields, "directory.id"),
                    Integer.parseInt(required(fields, "broker.id")),
                    Long.parseLong(required(fields, "broker.epoch"))));
        } catch (IllegalArgumentException damaged) {
            throw new IOException(store + "/" + META + " is damaged: " + damaged.getMessage(), damaged);
        }
    }

    static void write(FileStore store, Identity identity) throws IOException {
        String text = "version=2\ncluster.id=" + identity.clusterId() + "\ndirectory.id="
                + identity.directoryId() + "\nbroker.id=" + identity.brokerId() + "\nbroker.epoch="
                + identity.brokerEpoch() + "\n";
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
