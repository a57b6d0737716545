package io.lograft.metadata.codec;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.proto.v1.StoredCommand;
import io.lograft.proto.v1.StoredRecord;
import io.lograft.proto.v1.StoredSettingsKind;
import io.lograft.proto.v1.StoredSettingsOwner;
import java.util.TreeSet;

/**
 * Converts the dynamic settings of brokers and groups to and from their protobuf form in the metadata log. Stateless
 * and thread-safe.
 */
final class DynamicSettingsCodec {
    private DynamicSettingsCodec() {}

    static StoredCommand.AlterSettings toProto(MetadataCommand.AlterSettings alter) {
        return StoredCommand.AlterSettings.newBuilder()
                .setOwner(owner(alter.owner()))
                .addAllSet(MetadataFieldCodec.configs(alter.set()))
                .addAllRemove(alter.remove())
                .setValidateOnly(alter.validateOnly())
                .build();
    }

    static MetadataCommand.AlterSettings fromProto(StoredCommand.AlterSettings stored) {
        return new MetadataCommand.AlterSettings(
                owner("command ALTER_SETTINGS", stored.getOwner()),
                MetadataFieldCodec.configs(stored.getSetList()),
                new TreeSet<>(stored.getRemoveList()),
                stored.getValidateOnly());
    }

    static StoredRecord.Settings toProto(MetadataRecord.SettingsRecord record) {
        return StoredRecord.Settings.newBuilder()
                .setOwner(owner(record.owner()))
                .addAllConfigs(MetadataFieldCodec.configs(record.configs()))
                .build();
    }

    static MetadataRecord.SettingsRecord fromProto(StoredRecord.Settings stored) {
        return new MetadataRecord.SettingsRecord(
                owner("record SETTINGS", stored.getOwner()), MetadataFieldCodec.configs(stored.getConfigsList()));
    }

    static StoredRecord.RemoveSettings toProto(MetadataRecord.RemoveSettingsRecord record) {
        return StoredRecord.RemoveSettings.newBuilder()
                .setOwner(owner(record.owner()))
                .build();
    }

    static MetadataRecord.RemoveSettingsRecord fromProto(StoredRecord.RemoveSettings stored) {
        return new MetadataRecord.RemoveSettingsRecord(owner("record REMOVE_SETTINGS", stored.getOwner()));
    }

    private static StoredSettingsOwner owner(SettingsOwner owner) {
        StoredSettingsKind kind = switch (owner.kind()) {
            case ALL_BROKERS -> StoredSettingsKind.STORED_SETTINGS_KIND_ALL_BROKERS;
            case BROKER -> StoredSettingsKind.STORED_SETTINGS_KIND_BROKER;
            case GROUP -> StoredSettingsKind.STORED_SETTINGS_KIND_GROUP;
        };
        return StoredSettingsOwner.newBuilder()
                .setKind(kind)
                .setName(owner.name())
                .build();
    }

    private static SettingsOwner owner(String what, StoredSettingsOwner stored) {
        MetadataFieldCodec.requireKnown(what, stored);
        SettingsOwner.Kind kind = switch (stored.getKind()) {
            case STORED_SETTINGS_KIND_ALL_BROKERS -> SettingsOwner.Kind.ALL_BROKERS;
            case STORED_SETTINGS_KIND_BROKER -> SettingsOwner.Kind.BROKER;
            case STORED_SETTINGS_KIND_GROUP -> SettingsOwner.Kind.GROUP;
            case STORED_SETTINGS_KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw new UnknownMetadataFormatException(what + " of an unknown kind " + stored.getKindValue());
        };
        return new SettingsOwner(kind, stored.getName());
    }
}
