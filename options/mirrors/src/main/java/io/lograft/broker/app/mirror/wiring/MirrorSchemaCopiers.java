package io.lograft.broker.app.mirror.wiring;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.app.schema.SchemaRegistryUrl;
import io.lograft.broker.app.schema.external.SchemaRegistryHttpClient;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.runtime.MirrorSchemaCopier;
import io.lograft.broker.schema.copy.ExternalSchemaRegistryReader;
import io.lograft.broker.schema.copy.SchemaRegistryMirror;
import io.lograft.broker.schema.registry.SchemaIdJump;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Creates and caches, for each mirror source that has a schema registry, the copier that imports its schemas into this
 * cluster's registry. Thread-safe.
 */
final class MirrorSchemaCopiers {
    private static final String URL = OperationsSettingTable.SCHEMA_REGISTRY_URL.key();
    private static final List<String> USER_INFO =
            List.of("basic.auth.user.info", "schema.registry.basic.auth.user.info");
    private static final String SECURITY_DIR = OperationsSettingTable.SCHEMA_REGISTRY_SECURITY_DIR.key();

    private interface Work<T> {
        T run() throws IOException;
    }

    private final MirrorClientConfigReader files;
    private final SchemaRegistryStore store;
    private final Executor threads;
    private final Map<Mirror.Source, Copier> copiers = new ConcurrentHashMap<>();

    MirrorSchemaCopiers(MirrorClientConfigReader files, SchemaRegistryStore store, Executor threads) {
        this.files = files;
        this.store = store;
        this.threads = threads;
    }

    /** Returns the schema copier of a source that has a registry. */
    MirrorSchemaCopier of(Mirror.Source source) {
        return copiers.computeIfAbsent(source, Copier::new);
    }

    /** Drops the copiers of ended mirrors, because a later mirror of the same source must compare the ids again. */
    void forgetEnded(ClusterImage image) {
        copiers.keySet()
                .retainAll(image.mirrors().all().stream()
                        .filter(mirror -> mirror.state() != Mirror.State.ENDED)
                        .map(Mirror::source)
                        .toList());
    }

    /**
     * Creates a client for the source's registry. The mirror's creator chooses the URL, so the file's credentials are
     * sent only to URLs that the file lists.
     */
    static SchemaRegistryHttpClient registryOf(String urls, Map<String, String> file) {
        List<SchemaRegistryUrl> addresses = SchemaRegistryUrl.parseAll(urls);
        boolean isListed = file.containsKey(URL)
                && bases(SchemaRegistryUrl.parseAll(file.get(URL))).containsAll(bases(addresses));
        Map<String, String> login = isListed ? file : Map.of();
        Optional<String> userInfo =
                USER_INFO.stream().filter(login::containsKey).map(login::get).findFirst();
        return new SchemaRegistryHttpClient(
                addresses.stream()
                        .map(address -> new SchemaRegistryUrl(address.base(), userInfo))
                        .toList(),
                Optional.ofNullable(login.get(SECURITY_DIR)).map(Path::of));
    }

    private static List<String> bases(List<SchemaRegistryUrl> addresses) {
        return addresses.stream().map(SchemaRegistryUrl::base).toList();
    }

    private final class Copier implements MirrorSchemaCopier {
        private final Mirror.Source source;
        private final ExternalSchemaRegistryReader foreign = new ExternalSchemaRegistryReader(this::fetch);
        private final SchemaRegistryMirror mirrored = new SchemaRegistryMirror(foreign, store, Clock.SYSTEM);

        Copier(Mirror.Source source) {
            this.source = source;
        }

        /** The file is read for each request, so a new password needs no restart. */
        private String fetch(String path) throws IOException {
            try {
                return registryOf(source.registryUrl(), files.read(source)).fetch(path);
            } catch (IllegalArgumentException | RequestFailedException unusable) {
                throw new IOException(unusable.getMessage(), unusable);
            }
        }

        @Override
        public CompletableFuture<Void> check() {
            return start(foreign::subjects).thenAccept(subjects -> {});
        }

        @Override
        public CompletableFuture<List<String>> copyAll() {
            return start(mirrored::copyAll);
        }

        @Override
        public CompletableFuture<Void> copyFor(String topic, List<RecordBatch> batches) {
            return start(() -> {
                mirrored.copyFor(topic, batches);
                return null;
            });
        }

        @Override
        public CompletableFuture<Void> skipIds(int jumpCount) {
            return start(() -> {
                try {
                    var unused =
                            store.change(SchemaIdJump.after(store.current(), jumpCount, Clock.SYSTEM.wallMs())::decide);
                    return null;
                } catch (SchemaRegistryException refused) {
                    throw new RequestFailedException(
                            ErrorCode.UNAVAILABLE,
                            "the source's schema ids cannot be skipped: " + refused.getMessage());
                }
            });
        }

        private <T> CompletableFuture<T> start(Work<T> work) {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return work.run();
                        } catch (IOException failed) {
                            throw MirrorFailures.ofSource("schemas cannot be copied: " + failed.getMessage());
                        }
                    },
                    threads);
        }
    }
}
