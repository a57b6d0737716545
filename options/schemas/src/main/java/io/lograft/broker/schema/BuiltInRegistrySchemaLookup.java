package io.lograft.broker.schema;

import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.client.LograftException;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.ErrorCode;
import io.lograft.model.SchemaVersion;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Fetches schemas from the cluster's built-in registry, with the permissions of the client's principal. */
record BuiltInRegistrySchemaLookup(SchemaAdmin schemas) implements SchemaLookup {
    @Override
    public Optional<Found> byId(SchemaEnvelope envelope, String subject) throws IOException {
        // A binary key may look like the id of a schema that this user may not read. That must not stop the decoding of
        // values.
        return find(
                () -> envelope.guid() == null
                        ? schemas.byId(envelope.number(), subject)
                        : schemas.byGuid(envelope.schemaId()),
                subject.endsWith(KeyOrValue.KEY.subject("")));
    }

    @Override
    public Optional<Found> byVersion(String subject, int version) throws IOException {
        return find(() -> schemas.version(subject, version), false);
    }

    @Override
    public List<Integer> versions(String subject) throws IOException {
        return call(() -> schemas.versions(subject, SchemaAdmin.Listing.WITH_DELETED), false).orElse(List.of()).stream()
                .map(SchemaVersion::version)
                .toList();
    }

    private static Optional<Found> find(Supplier<SchemaVersion> request, boolean isOfKey) throws IOException {
        return call(request, isOfKey).map(found -> Found.under(found.subject(), found.definition()));
    }

    private static <T> Optional<T> call(Supplier<T> request, boolean isOfKey) throws IOException {
        try {
            return Optional.of(request.get());
        } catch (LograftException refused) {
            if (refused.code() == ErrorCode.UNKNOWN_SCHEMA) {
                return Optional.empty();
            }
            throw (isOfKey && refused.code().isDenial())
                    ? new PayloadDecodeException(refused.reason())
                    : new IOException("the cluster's schema registry cannot be used: " + refused.reason(), refused);
        }
    }
}
