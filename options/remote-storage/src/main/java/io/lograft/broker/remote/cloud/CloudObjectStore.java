package io.lograft.broker.remote.cloud;

import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** An object store behind HTTP, with the two further calls that the files of Iceberg tables need. */
public interface CloudObjectStore extends ObjectStore {
    /**
     * A part of a folder's names, which may be empty before the end.
     *
     * @param next where the listing continues; empty at its end
     */
    record NamePage(List<String> names, Optional<String> next) {}

    /** Returns false if the key exists. A store that does not know {@code If-None-Match} may replace the object. */
    boolean putIfAbsent(String key, List<ByteBuffer> parts) throws ObjectStoreException;

    /**
     * Lists the names below a folder that begin with a prefix, in any order.
     *
     * @param folder ends with a slash
     * @param from empty for the first page, and then the {@link NamePage#next} of the page before
     */
    NamePage listNames(String folder, String namePrefix, Optional<String> from) throws ObjectStoreException;
}
