/**
 * Protobuf. Start at {@link io.lograft.broker.schema.format.protobuf.ProtobufSchema}.
 *
 * <p>The classes named {@code Proto…} deal with files: {@code ProtoText} parses one, {@code ProtoFiles} links it, and
 * {@code ProtoPrinter} prints it. Those named {@code Protobuf…} deal with records, and with who can read them.
 */
package io.lograft.broker.schema.format.protobuf;
