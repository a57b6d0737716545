package io.lograft.broker.schema.records;

import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.invariant.Check;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Schema;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Version;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.broker.validation.SchemaViolations;
import io.lograft.broker.validation.TopicSchemaValidationRules;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordFault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Validates the keys and values of one produced batch against their schemas, using one image of the schema registry.
 * Pure.
 */
final class BatchSchemaValidator {
    private final SchemaRegistryImage image;
    private final CachingSchemaParser parsed;
    private final String topic;
    private final PartCheck keys;
    private final PartCheck values;
    private boolean mayBeOutdated;

    BatchSchemaValidator(
            SchemaRegistryImage image, CachingSchemaParser parsed, String topic, TopicSchemaValidationRules rules) {
        this.image = image;
        this.parsed = parsed;
        this.topic = topic;
        this.keys = new PartCheck(KeyOrValue.KEY, rules.key());
        this.values = new PartCheck(KeyOrValue.VALUE, rules.value());
    }

    SchemaViolations check(RecordBatch batch) {
        List<RecordFault> named = new ArrayList<>();
        int count = 0;
        RecordCursor cursor = batch.records();
        for (int index = 0; cursor.advance(); index++) {
            DecodedRecord record = cursor.record();
            Optional<String> fault = keys.fault(record);
            fault = fault.isPresent() ? fault : values.fault(record);
            if (fault.isPresent() && ++count <= RecordFault.NAMED_MAX) {
                named.add(new RecordFault(index, fault.get()));
            }
        }
        Check.that(cursor.fault().isEmpty(), "a batch that has passed its checks cannot be read");
        return new SchemaViolations(named, count, mayBeOutdated);
    }

    /** Checks the keys or the values. */
    private final class PartCheck {
        private final KeyOrValue part;
        private final TopicSchemaValidationRules.Part rules;

        /** These fields cache the previous record's schema lookup, because a batch usually has a single schema. */
        private SchemaEnvelope lastEnvelope;

        private List<Candidate> candidates;
        private boolean hasLastPassed;
        private final Map<SchemaId, ParsedSchema> inUse = new HashMap<>();

        PartCheck(KeyOrValue part, TopicSchemaValidationRules.Part rules) {
            this.part = part;
            this.rules = rules;
        }

        Optional<String> fault(DecodedRecord record) {
            int size = part == KeyOrValue.KEY ? record.keySizeBytes() : record.valueSizeBytes();
            if (rules.depth() == TopicSchemaValidationRules.Depth.NONE || size < 0 || repeatsLastId(record, size)) {
                return Optional.empty();
            }
            ByteBuffer bytes = part == KeyOrValue.KEY ? record.keyBuffer() : record.valueBuffer();
            Optional<SchemaEnvelope> envelope = SchemaEnvelope.of(part, bytes, record.headers());
            if (envelope.isEmpty()) {
                return because("names no schema; write it with a serializer that uses the schema registry");
            }
            return fault(envelope.get());
        }

        /** The usual case of a check by id, decided without making an object. */
        private boolean repeatsLastId(DecodedRecord record, int size) {
            return hasLastPassed
                    && rules.depth() == TopicSchemaValidationRules.Depth.ID
                    && rules.naming() == TopicSchemaValidationRules.Naming.TOPIC
                    && record.headerCount() == 0
                    && lastEnvelope.isPrefixOf(
                            record.array(),
                            part == KeyOrValue.KEY ? record.keyPosition() : record.valuePosition(),
                            size);
        }

        /** A record names no context, so it passes if it fits its subject's schema in any. */
        private Optional<String> fault(SchemaEnvelope envelope) {
            if (lastEnvelope == null || !envelope.hasIdOf(lastEnvelope)) {
                lastEnvelope = envelope;
                candidates = SchemaIdResolver.candidates(image, envelope.schemaId()).stream()
                        .map(Candidate::new)
                        .toList();
            }
            hasLastPassed = false;
            String misfit = null;
            String problem = "is not in the registry";
            for (Candidate candidate : candidates) {
                try {
                    if (candidate.takes(envelope)) {
                        hasLastPassed = true;
                        return Optional.empty();
                    }
                    problem = "is no version of subject '" + candidate.subject + "', or a deleted one";
                } catch (IOException | SchemaRegistryException failed) {
                    misfit = misfit != null
                            ? misfit
                            : candidate
                                            .version
                                            .map(use -> " (" + use.name() + ")")
                                            .orElse("") + ": " + failed.getMessage();
                }
            }
            mayBeOutdated |= misfit == null || image.contexts().size() > 1;
            return because(
                    misfit == null
                            ? "names schema " + envelope.schemaId() + ", which " + problem
                            : "does not fit schema " + envelope.schemaId() + misfit);
        }

        /** A schema that an id may stand for, with what was found out for the last record. */
        private final class Candidate {
            private final SchemaId id;
            private String subject;
            private Optional<Version> version = Optional.empty();

            Candidate(Schema schema) {
                this.id = schema.id();
            }

            /**
             * Validates a payload against its schema. Returns false if the schema is not a version of the record's
             * subject, and throws if the payload does not match the schema.
             */
            boolean takes(SchemaEnvelope envelope) throws IOException {
                String wanted = (subject != null && rules.naming() == TopicSchemaValidationRules.Naming.TOPIC)
                        ? subject
                        : subject(id, envelope);
                if (!wanted.equals(subject)) {
                    subject = wanted;
                    version = usesUnder(subject, id).stream()
                            .filter(use -> !use.isDeleted())
                            .findFirst();
                }
                if (version.isPresent() && rules.depth() == TopicSchemaValidationRules.Depth.PAYLOAD) {
                    schema(id).check(envelope);
                }
                return version.isPresent();
            }
        }

        private List<Version> usesUnder(String subject, SchemaId id) {
            List<Version> uses = new ArrayList<>(image.usesOf(id, new SubjectName(id.context(), subject)));
            uses.addAll(image.usesOf(id, SubjectSettings.resolveAlias(image, SubjectName.parse(subject))));
            return uses;
        }

        private String subject(SchemaId id, SchemaEnvelope envelope) throws IOException {
            return switch (rules.naming()) {
                case TOPIC -> part.subject(topic);
                case RECORD -> schema(id).recordName(envelope);
                case TOPIC_RECORD -> topic + "-" + schema(id).recordName(envelope);
            };
        }

        private ParsedSchema schema(SchemaId id) {
            return inUse.computeIfAbsent(
                    id, first -> parsed.of(image, image.schema(id).orElseThrow()));
        }

        private Optional<String> because(String reason) {
            return Optional.of("its " + part.name().toLowerCase(Locale.ROOT) + " " + reason);
        }
    }
}
