package io.lograft.wire;

import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import io.lograft.model.SchemaTransfer;
import io.lograft.model.SchemaVersion;
import io.lograft.proto.v1.ImportSchemasRequest;
import io.lograft.proto.v1.ReferencedVersion;
import io.lograft.proto.v1.SchemaContent;
import io.lograft.proto.v1.SubjectVersion;
import java.util.HashMap;
import java.util.Map;

/** Converts the schema registry's types to and from Protobuf messages. */
public final class WireSchemas {
    private WireSchemas() {}

    public static SchemaContent message(SchemaDefinition definition) {
        SchemaContent.Builder content = SchemaContent.newBuilder()
                .setType(definition.type())
                .setText(definition.text())
                .setMetadata(definition.metadata())
                .setRuleSet(definition.ruleSet());
        definition
                .references()
                .forEach(reference -> content.addReferences(ReferencedVersion.newBuilder()
                        .setName(reference.name())
                        .setSubject(reference.subject())
                        .setVersion(reference.version())));
        return content.build();
    }

    public static SubjectVersion message(SchemaVersion version) {
        return SubjectVersion.newBuilder()
                .setSubject(version.subject())
                .setVersion(version.version())
                .setId(version.id())
                .setGuid(version.guid())
                .setContent(message(version.definition()))
                .setIsDeleted(version.isDeleted())
                .build();
    }

    public static ImportSchemasRequest message(SchemaTransfer transfer) {
        ImportSchemasRequest.Builder request = ImportSchemasRequest.newBuilder();
        transfer.versions().forEach(version -> request.addVersions(message(version)));
        transfer.configs()
                .forEach((subject, settings) ->
                        request.addConfigsBuilder().setSubject(subject).putAllSettings(settings));
        return request.build();
    }

    public static SchemaDefinition definition(SchemaContent content) {
        return new SchemaDefinition(
                content.getType(),
                content.getText(),
                content.getReferencesList().stream()
                        .map(one -> new SchemaReference(one.getName(), one.getSubject(), one.getVersion()))
                        .toList(),
                content.getMetadata(),
                content.getRuleSet());
    }

    public static SchemaVersion version(SubjectVersion version) {
        return new SchemaVersion(
                version.getSubject(),
                version.getVersion(),
                version.getId(),
                version.getGuid(),
                definition(version.getContent()),
                version.getIsDeleted());
    }

    public static SchemaTransfer transfer(ImportSchemasRequest request) {
        Map<String, Map<String, String>> configs = new HashMap<>();
        request.getConfigsList().forEach(config -> configs.put(config.getSubject(), config.getSettingsMap()));
        return new SchemaTransfer(
                request.getVersionsList().stream().map(WireSchemas::version).toList(), configs);
    }
}
