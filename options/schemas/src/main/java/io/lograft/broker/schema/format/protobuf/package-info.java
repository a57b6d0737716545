/**
 * Protobuf support for the schema registry. Start at {@link io.lograft.broker.schema.format.protobuf.ProtobufSchema}.
 *
 * <p>The classes named {@code Proto…} handle .proto files: {@code ProtoFileParser} parses one, {@code ProtoFileLinker}
 * links it, and {@code ProtoPrinter} prints it. Those named {@code Protobuf…} handle payloads and compatibility.
 */
package io.lograft.broker.schema.format.protobuf;
