package io.lograft.broker.schema;

import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.model.SchemaDefinition;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Fetches schema definitions by id or version, from the built-in or an external registry. The methods throw
 * {@link PayloadDecodeException} if only this schema is unavailable, and another IOException, with a message for users,
 * if the registry fails.
 */
interface SchemaLookup {
    /** A schema, and the context of the subjects that it refers to, as {@code :.CONTEXT:} or empty. */
    record Found(SchemaDefinition definition, String context) {
        static Found under(String subject, SchemaDefinition definition) {
            return new Found(
                    definition, subject.startsWith(":.") ? subject.substring(0, subject.indexOf(':', 1) + 1) : "");
        }
    }

    /** The subject tells the registry in which context to look. */
    Optional<Found> byId(SchemaEnvelope envelope, String subject) throws IOException;

    /** Returns the numbers of the subject's versions, also of the softly deleted ones. */
    List<Integer> versions(String subject) throws IOException;

    /** Also finds a softly deleted version. */
    Optional<Found> byVersion(String subject, int version) throws IOException;
}
