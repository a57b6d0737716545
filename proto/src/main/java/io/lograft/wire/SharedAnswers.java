package io.lograft.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;

/**
 * A gRPC marshaller that parses record-heavy responses with one copy instead of two. All bytes fields of a response
 * share one array, so keeping one field keeps the whole response in memory.
 */
public final class SharedAnswers<A> implements MethodDescriptor.Marshaller<A> {
    private final MethodDescriptor.Marshaller<A> usual;
    private final Parser<A> parser;

    private SharedAnswers(MethodDescriptor.Marshaller<A> usual, Parser<A> parser) {
        this.usual = usual;
        this.parser = parser;
    }

    /** Returns a copy of the method descriptor that parses responses with this marshaller. */
    public static <Q, A> MethodDescriptor<Q, A> of(MethodDescriptor<Q, A> method, Parser<A> parser) {
        return method.toBuilder()
                .setResponseMarshaller(new SharedAnswers<>(method.getResponseMarshaller(), parser))
                .build();
    }

    /** The message in a part of an array; its bytes fields are views of the array. */
    public static <A> A parse(Parser<A> parser, byte[] bytes, int offset, int size) throws IOException {
        CodedInputStream fields =
                UnsafeByteOperations.unsafeWrap(bytes, offset, size).newCodedInput();
        fields.enableAliasing(true);
        return parser.parseFrom(fields);
    }

    @Override
    public InputStream stream(A response) {
        return usual.stream(response);
    }

    @Override
    public A parse(InputStream message) {
        if (!(message instanceof KnownLength)) {
            return usual.parse(message);
        }
        try {
            byte[] bytes = new byte[message.available()];
            return parse(parser, bytes, 0, message.readNBytes(bytes, 0, bytes.length));
        } catch (IOException invalid) {
            throw Status.INTERNAL
                    .withDescription("the response is not valid protobuf")
                    .withCause(invalid)
                    .asRuntimeException();
        }
    }
}
