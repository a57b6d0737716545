package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.metadata.command.Mirror;
import java.util.Optional;

/** Connects a mirror to its source cluster and to the source's schema registry. Safe for use by several threads. */
public interface MirrorSourceClientFactory {
    /**
     * Opens a connection that the caller closes. Throws {@link RequestFailedException} if the source's configuration is
     * unusable.
     */
    SourceClusterClient connect(Mirror.Source source);

    /** Returns the copier of the source's schemas, or empty if the source has no registry. */
    default Optional<MirrorSchemaCopier> schemas(Mirror.Source source) {
        return Optional.empty();
    }
}
