package io.lograft.model;

/**
 * One version of a subject in the schema registry.
 *
 * @param subject {@code :.CONTEXT:NAME} outside the default context. Empty, with version 0, if a schema is found by its
 *     id and you may read none of its subjects
 * @param id the schema id that records carry. Equal schemas have the same id under all subjects of a context
 * @param isDeleted softly deleted: it is still served by its id
 */
public record SchemaVersion(
        String subject, int version, int id, String guid, SchemaDefinition definition, boolean isDeleted) {
    /** Stands for a subject's newest version that is not deleted. */
    public static final int LATEST = -1;

    public SchemaVersion withDefinition(SchemaDefinition other) {
        return new SchemaVersion(subject, version, id, guid, other, isDeleted);
    }
}
