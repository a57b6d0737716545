package io.lograft.broker.remote.cloud;

import io.lograft.broker.remote.store.ObjectStoreException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/** The checks that keep a call over HTTP from reaching another object, or from transferring other bytes. */
public final class CloudObjectChecks {
    public static final String RANGE_IGNORED = "the store ignored the range of bytes that was asked for";

    private CloudObjectChecks() {}

    /** Keys come from manifests, which may be damaged or forged, and some stores resolve two dots as a path would. */
    public static void requireInside(String key, String store) throws ObjectStoreException {
        if (("/" + key + "/").contains("/../")) {
            throw ObjectStoreException.damaged(key, "its key leads out of " + store);
        }
    }

    /** Returns the checksum by which a store verifies an upload. Leaves the buffers as they are. */
    public static byte[] md5(List<ByteBuffer> parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            parts.forEach(part -> digest.update(part.duplicate()));
            return digest.digest();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Returns true if an answer with this {@code Content-Range}, which may be null, begins at the position. */
    public static boolean beginsAt(String contentRange, long position) {
        return contentRange == null ? position == 0 : contentRange.startsWith("bytes " + position + "-");
    }
}
