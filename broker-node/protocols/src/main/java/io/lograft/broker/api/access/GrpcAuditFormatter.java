package io.lograft.broker.api.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.lograft.broker.access.AuditLogger;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats a gRPC request that changes the cluster as text for the audit log. Entries of protobuf map fields are
 * formatted as configuration settings. Pure.
 */
final class GrpcAuditFormatter {
    private GrpcAuditFormatter() {}

    static String of(Object request) {
        return fields((Message) request);
    }

    private static String fields(Message message) {
        return message.getDescriptorForType().getFields().stream()
                .flatMap(field -> values(message, field).map(value -> field.getName() + ": " + text(value)))
                .collect(Collectors.joining(", "));
    }

    /** Returns the values of a field, including protobuf defaults such as partition 0 and broker 0. */
    private static Stream<?> values(Message message, Descriptors.FieldDescriptor field) {
        if (field.isRepeated()) {
            return ((List<?>) message.getField(field)).stream();
        }
        return field.hasPresence() && !message.hasField(field) ? Stream.empty() : Stream.of(message.getField(field));
    }

    private static String text(Object value) {
        return switch (value) {
            case MapEntry<?, ?> setting ->
                AuditLogger.setting(
                        setting.getKey().toString(), setting.getValue().toString());
            case Message part -> "{" + fields(part) + "}";
            case ByteString bytes -> HexFormat.of().formatHex(bytes.toByteArray());
            default -> value.toString();
        };
    }
}
