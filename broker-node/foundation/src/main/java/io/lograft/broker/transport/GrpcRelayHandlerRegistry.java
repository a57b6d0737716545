package io.lograft.broker.transport;

import io.grpc.Channel;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.StatusRuntimeException;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.ProduceServiceGrpc;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.proto.v1.TransactionServiceGrpc;
import io.lograft.wire.GrpcErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Provides the gRPC handlers that relay calls to other brokers, for clients that cannot reach every broker's address.
 *
 * <p>A call of {@code relay.<broker id>.<service>/<method>} is forwarded to that broker's {@code <service>/<method>},
 * message by message and without decoding. A method name of any other form gets no handler from this registry. Only the
 * services meant for clients are relayed, and a relayed call is never relayed again. Flow control holds end to end: a
 * message is requested only after the previous one has been forwarded.
 *
 * <p>All target brokers share one {@code MethodDescriptor} for each method, because interceptors keep state for each
 * descriptor.
 *
 * <p>The target is in the method name, because a header would need an interceptor that undoes the parsing.
 */
public final class GrpcRelayHandlerRegistry extends HandlerRegistry {
    /** The prefix of relayed method names. */
    public static final String PREFIX = "relay.";

    private static final Pattern NAME = Pattern.compile("relay\\.(\\d{1,9})\\.(lograft\\..+)");
    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new BytesMarshaller();

    private static final Map<String, Method> METHODS = Stream.of(
                    ProduceServiceGrpc.getServiceDescriptor(),
                    FetchServiceGrpc.getServiceDescriptor(),
                    MetadataServiceGrpc.getServiceDescriptor(),
                    AdminServiceGrpc.getServiceDescriptor(),
                    GroupServiceGrpc.getServiceDescriptor(),
                    TransactionServiceGrpc.getServiceDescriptor(),
                    QueueServiceGrpc.getServiceDescriptor(),
                    LogServiceGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .collect(Collectors.toUnmodifiableMap(MethodDescriptor::getFullMethodName, Method::of));

    /** A method that is relayed: as it comes in, for any broker, and as it goes out. */
    private record Method(
            MethodDescriptor<?, ?> original,
            MethodDescriptor<byte[], byte[]> inbound,
            MethodDescriptor<byte[], byte[]> outbound) {
        static Method of(MethodDescriptor<?, ?> original) {
            String name = original.getFullMethodName();
            return new Method(original, descriptor(PREFIX + name), descriptor(name));
        }
    }

    private final Function<BrokerId, Optional<? extends Channel>> channels;

    /** Relays through these channels; an unknown broker's calls end with UNKNOWN_BROKER. */
    public GrpcRelayHandlerRegistry(Function<BrokerId, Optional<? extends Channel>> channels) {
        this.channels = channels;
    }

    /** The method that serves a call in the end: another broker's if the call is relayed, or else its own. */
    public static MethodDescriptor<?, ?> served(MethodDescriptor<?, ?> called) {
        String name = called.getFullMethodName();
        return name.startsWith(PREFIX)
                ? METHODS.get(name.substring(PREFIX.length())).original()
                : called;
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String methodName, String authority) {
        Matcher matcher = NAME.matcher(methodName);
        Method method = matcher.matches() ? METHODS.get(matcher.group(2)) : null;
        if (method == null) {
            return null;
        }
        BrokerId broker = new BrokerId(Integer.parseInt(matcher.group(1)));
        return ServerMethodDefinition.create(
                method.inbound(), (call, headers) -> start(broker, method.outbound(), call));
    }

    private ServerCall.Listener<byte[]> start(
            BrokerId broker, MethodDescriptor<byte[], byte[]> method, ServerCall<byte[], byte[]> call) {
        Optional<? extends Channel> channel = channels.apply(broker);
        if (channel.isEmpty()) {
            StatusRuntimeException unknown = GrpcErrors.exception(
                    ErrorCode.UNKNOWN_BROKER, "cannot relay to broker " + broker + ": its address is unknown");
            call.close(unknown.getStatus(), unknown.getTrailers());
            return new ServerCall.Listener<>() {};
        }
        return RelayedGrpcCall.start(call, channel.get(), method);
    }

    private static MethodDescriptor<byte[], byte[]> descriptor(String fullName) {
        return MethodDescriptor.newBuilder(BYTES, BYTES)
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .setFullMethodName(fullName)
                .build();
    }

    private static final class BytesMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new java.io.ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try (stream) {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
