package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaEnvelope;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The Protobuf message in a record's key or value, with its bytes and its message type. In Confluent's wire format, a
 * path of indexes identifies that type within the schema.
 *
 * <p>Serializers disagree about the path. The Python serializer counts map entry types when it computes the indexes,
 * the JavaScript one does not, and KafkaJS writes no path. So each interpretation is tried until the bytes match the
 * type. Schema validation nevertheless rejects a message without a path, because only KafkaJS can deserialize it.
 */
record ProtobufRecordPayload(Descriptor type, ByteBuffer bytes) {
    private static final int PATH_MAX = 100;
    private static final String NO_PATH = "it lacks the message index after the schema's id, which deserializers need";

    /**
     * Returns the first interpretation that matches the bytes. If none does, throws the failure of the most likely one.
     */
    static ProtobufRecordPayload resolve(
            FileDescriptor file, SchemaEnvelope envelope, ProtobufPayloadValidator.Purpose purpose) throws IOException {
        boolean isPrefix = envelope.afterIdInHeader() == null;
        if (purpose == ProtobufPayloadValidator.Purpose.VALIDATION
                && isPrefix
                && !envelope.payload().hasRemaining()) {
            throw new PayloadDecodeException(NO_PATH);
        }
        IOException likeliest = null;
        List<ProtobufRecordPayload> readings = new ArrayList<>();
        try {
            readings.addAll(byPath(file, envelope));
        } catch (IOException noPath) {
            likeliest = noPath;
        }
        int withPathCount = readings.size();
        if (isPrefix && !file.getMessageTypes().isEmpty()) {
            readings.add(new ProtobufRecordPayload(file.getMessageTypes().getFirst(), envelope.payload()));
        }
        for (int index = 0; index < readings.size(); index++) {
            ProtobufRecordPayload reading = readings.get(index);
            try {
                ProtobufPayloadValidator.check(reading.type, reading.bytes, purpose);
            } catch (IOException misfit) {
                likeliest = likeliest == null ? misfit : likeliest;
                continue;
            }
            if (purpose == ProtobufPayloadValidator.Purpose.VALIDATION && index == withPathCount) {
                throw new PayloadDecodeException(NO_PATH);
            }
            return reading;
        }
        throw likeliest;
    }

    /** Returns the message type. It examines the bytes only if the path is ambiguous or missing. */
    static Descriptor typeOf(FileDescriptor file, SchemaEnvelope envelope) throws IOException {
        List<ProtobufRecordPayload> readings;
        try {
            readings = byPath(file, envelope);
        } catch (IOException noPath) {
            readings = List.of();
        }
        return (readings.size() == 1
                        ? readings.getFirst()
                        : resolve(file, envelope, ProtobufPayloadValidator.Purpose.NAMING))
                .type;
    }

    /** The path is a count and indexes. A count of zero stands for the first message. */
    private static List<ProtobufRecordPayload> byPath(FileDescriptor file, SchemaEnvelope envelope) throws IOException {
        boolean isPrefix = envelope.afterIdInHeader() == null;
        CodedInputStream in =
                CodedInputStream.newInstance((isPrefix ? envelope.payload() : envelope.afterIdInHeader()).slice());
        int count = in.isAtEnd() ? 0 : in.readSInt32();
        if (count < 0 || count > PATH_MAX) {
            throw new PayloadDecodeException("the path to its message type is malformed");
        }
        int[] path = new int[Math.max(1, count)];
        for (int level = 0; level < count; level++) {
            path[level] = in.readSInt32();
        }
        ByteBuffer bytes = envelope.payload().slice().position(isPrefix ? in.getTotalBytesRead() : 0);
        List<ProtobufRecordPayload> readings = Stream.of(
                        at(file, path, type -> true), at(file, path, ProtobufRecordPayload::isDeclared))
                .flatMap(Optional::stream)
                .filter(ProtobufRecordPayload::isDeclared)
                .distinct()
                .map(type -> new ProtobufRecordPayload(type, bytes))
                .toList();
        if (readings.isEmpty()) {
            throw new PayloadDecodeException("the schema has no message type at index "
                    + IntStream.of(path).mapToObj(Integer::toString).collect(Collectors.joining(".")));
        }
        return readings;
    }

    private static Optional<Descriptor> at(FileDescriptor file, int[] path, Predicate<Descriptor> isCounted) {
        Optional<Descriptor> type = Optional.empty();
        for (int index : path) {
            List<Descriptor> choices = type.map(Descriptor::getNestedTypes).orElseGet(file::getMessageTypes);
            type = index < 0
                    ? Optional.empty()
                    : choices.stream().filter(isCounted).skip(index).findFirst();
            if (type.isEmpty()) {
                break;
            }
        }
        return type;
    }

    private static boolean isDeclared(Descriptor type) {
        return !type.getOptions().getMapEntry();
    }

    /** The path and the bytes, as they follow a schema's id. */
    byte[] withPath() throws IOException {
        Deque<Integer> path = new ArrayDeque<>();
        for (Descriptor level = type; level != null; level = level.getContainingType()) {
            path.addFirst(level.getIndex());
        }
        if (path.size() == 1 && path.getFirst() == 0) {
            path.clear();
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(all);
        out.writeSInt32NoTag(path.size());
        for (int index : path) {
            out.writeSInt32NoTag(index);
        }
        out.writeRawBytes(ByteString.copyFrom(bytes.slice()));
        out.flush();
        return all.toByteArray();
    }

    Message parsed() throws IOException {
        return DynamicMessage.newBuilder(type)
                .mergeFrom(CodedInputStream.newInstance(bytes.slice()))
                .buildPartial();
    }
}
