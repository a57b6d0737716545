package io.lograft.broker.app.schema.wiring;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.rest.RestSchemaEncoders;
import io.lograft.broker.schema.SchemaRecordEncoder;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaSearch.VersionFilter;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.service.SchemaRegistryReadService;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.SchemaVersion;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Gives the REST API the schemas of this broker's copy of the registry. Thread-safe. */
public record RegistryRestSchemaEncoders(SchemaRegistryReadService reads) implements RestSchemaEncoders {
    private static final Pattern NUMBERED = Pattern.compile("(.+)@([0-9]{1,9})");

    @Override
    public Encoder of(Caller caller, String schema, String typeName) {
        SchemaRecordEncoder encoder = lookUp(caller, schema, typeName);
        return json -> {
            try {
                return encoder.encode(json);
            } catch (StackOverflowError tooDeep) {
                throw new IOException("is nested too deeply for its schema", tooDeep);
            }
        };
    }

    private SchemaRecordEncoder lookUp(Caller caller, String schema, String typeName) {
        Matcher numbered = NUMBERED.matcher(schema);
        try {
            SubjectAndVersion name = numbered.matches()
                    ? new SubjectAndVersion(SubjectName.parse(numbered.group(1)), Integer.parseInt(numbered.group(2)))
                    : new SubjectAndVersion(SubjectName.parse(schema), SchemaVersion.LATEST);
            SchemaVersion version = reads.version(caller, name, VersionFilter.LIVE);
            ParsedSchema parsed = reads.parse(version);
            parsed.checkTypeName(typeName);
            return new SchemaRecordEncoder(version.id(), parsed, typeName);
        } catch (IOException unknownType) {
            throw new RequestFailedException(
                    new Failure(ErrorCode.INVALID_REQUEST, unknownType.getMessage()), unknownType);
        } catch (SchemaRegistryException refused) {
            throw new RequestFailedException(refused.failure(), refused);
        }
    }
}
