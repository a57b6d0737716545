package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.path.PathType;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaTaskTimeoutException;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Validates JSON documents against a JSON Schema, with networknt's library. The library may load only the metaschemas
 * in its own jar.
 */
final class JsonSchemaDocumentValidator {
    private static final int STEPS_FREE = 5_000;
    private static final int STEPS_PER_BYTE = 100;

    private static final SchemaRegistryConfig CONFIG = SchemaRegistryConfig.builder()
            .regularExpressionFactory(expression -> JsonSchemaRegexCompiler.compile(expression)::test)
            .preloadSchema(false)
            .pathType(PathType.JSON_PATH)
            .locale(Locale.ENGLISH)
            .build();

    private static final ExecutionConfig EXECUTION = ExecutionConfig.builder()
            .locale(Locale.ENGLISH)
            .formatAssertionsEnabled(false)
            .build();

    private static final SchemaRegistry NEWEST = library(Dialects.getDraft202012());
    private static final Map<JsonSchemaDraftVersion, JsonSchemaDocumentValidator> OF_SCHEMAS = Map.of(
            JsonSchemaDraftVersion.V4,
            metaschema(Dialects.getDraft4()),
            JsonSchemaDraftVersion.V6,
            metaschema(Dialects.getDraft6()),
            JsonSchemaDraftVersion.V7,
            metaschema(Dialects.getDraft7()),
            JsonSchemaDraftVersion.V2019,
            metaschema(Dialects.getDraft201909()),
            JsonSchemaDraftVersion.V2020,
            metaschema(Dialects.getDraft202012()));

    /** Branches within branches can take exponential time. */
    private static final class CountedExecution extends ExecutionContext {
        private long stepsLeft;

        CountedExecution(int size) {
            super(EXECUTION);
            stepsLeft = STEPS_FREE + (long) size * STEPS_PER_BYTE;
        }

        @Override
        public void evaluationPathAddLast(String keyword) {
            SchemaTaskTimeoutException.throwIfInterrupted();
            if (--stepsLeft < 0) {
                throw new IllegalArgumentException("it takes too long to validate by this schema");
            }
            super.evaluationPathAddLast(keyword);
        }
    }

    private final Schema schema;

    private JsonSchemaDocumentValidator(Schema schema) {
        this.schema = schema;
    }

    static JsonSchemaDocumentValidator of(BundledJsonSchema schema) {
        return new JsonSchemaDocumentValidator(NEWEST.getSchema(schema.joined()));
    }

    /** Validates the schemas of a draft. */
    static JsonSchemaDocumentValidator ofSchemas(JsonSchemaDraftVersion draft) {
        return OF_SCHEMAS.get(draft);
    }

    private static JsonSchemaDocumentValidator metaschema(Dialect draft) {
        return new JsonSchemaDocumentValidator(library(draft).getSchema(SchemaLocation.of(draft.getId())));
    }

    private static SchemaRegistry library(Dialect standard) {
        Dialect dialect = Dialect.builder(standard)
                .unknownKeywordFactory((keyword, context) -> new AnnotationKeyword(keyword))
                .build();
        return SchemaRegistry.withDialect(
                dialect,
                builder -> builder.schemaRegistryConfig(CONFIG)
                        .schemaLoader(loader -> loader.fetchRemoteResources(false)
                                .allow(address ->
                                        address.toString().matches("https?://json-schema\\.org/draft[-/][\\w/-]+"))));
    }

    /** {@code size} is that of the document's text, and limits the work. */
    void check(JsonNode document, int size) throws PayloadDecodeException {
        Optional<PayloadDecodeException> misfit;
        try {
            // Of the branches of a oneOf, the one that got furthest is probably the one that was meant.
            misfit = schema.validate(new CountedExecution(size), document, OutputFormat.DEFAULT).stream()
                    .max(Comparator.comparingInt(
                            error -> error.getInstanceLocation().getNameCount()))
                    .map(JsonSchemaDocumentValidator::described);
        } catch (RuntimeException unusable) {
            // The library reports a bad keyword when it first needs it, with unchecked exceptions of many kinds.
            throw new PayloadDecodeException(PayloadDecodeException.detail(unusable));
        } catch (StackOverflowError endless) {
            throw new PayloadDecodeException("it is nested too deeply, or the schema refers to itself without end");
        }
        if (misfit.isPresent()) {
            throw misfit.get();
        }
    }

    private static PayloadDecodeException described(Error error) {
        return new PayloadDecodeException(PayloadDecodeException.shortened(error.getMessage()))
                .within(PayloadDecodeException.shortened(
                        error.getInstanceLocation().toString().replaceFirst("^\\$\\.?", "")));
    }
}
