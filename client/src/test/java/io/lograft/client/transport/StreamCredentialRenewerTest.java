package io.lograft.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lograft.proto.v1.DescribeClusterRequest;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.RenewCredentialsRequest;
import io.lograft.wire.CallHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each test makes the checks itself. The client's own check, once a second, finds the same state. */
class StreamCredentialRenewerTest {
    private final ClientLoop loop = new ClientLoop();
    private final List<Call<?, ?>> calls = new ArrayList<>();
    private volatile String token = "first";
    private StreamCredentialRenewer renewer;
    private Channel channel;

    private static final class Call<Q, R> extends ClientCall<Q, R> {
        Listener<R> listener;
        String token;
        Q request;
        boolean isCancelled;

        @Override
        public void start(Listener<R> responses, Metadata headers) {
            listener = responses;
            token = String.join(",", headers.getAll(CallHeaders.AUTHORIZATION));
        }

        @Override
        public void request(int count) {}

        @Override
        public void cancel(String message, Throwable cause) {
            isCancelled = true;
        }

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(Q message) {
            request = message;
        }
    }

    @AfterEach
    void close() {
        loop.close();
    }

    @Test
    void aNewTokenIsSentUntilABrokerAcceptsItAndOnlyForOpenStreamsWithTickets() {
        connect(ownToken());
        Call<?, ?> stream = openStream("ticket");
        Call<?, ?> atOldBroker = openStream(null);
        end(openStream("ended"), Status.OK);

        changeTo("second");
        Call<?, ?> renewal = last();
        assertThat(renewal.token).isEqualTo("second");
        assertThat(((RenewCredentialsRequest) renewal.request).getTicketsList()).containsExactly("ticket");

        end(renewal, Status.UNAVAILABLE);
        changeTo("second");
        Call<?, ?> repeated = last();
        assertThat(repeated).isNotSameAs(renewal);

        end(repeated, Status.OK);
        changeTo("second");
        assertThat(last()).isSameAs(repeated);
        assertThat(stream.isCancelled || atOldBroker.isCancelled).isFalse();
    }

    @Test
    void aRefusedCallIsRepeatedWithTheTokenOfAnOpenStream() {
        connect(ownToken());
        Call<?, ?> stream = openStream("ticket");
        changeTo("half");

        end(describeCluster(), Status.UNAUTHENTICATED);
        assertThat(last().token).isEqualTo("first");
        assertThat(last().request).isEqualTo(DescribeClusterRequest.getDefaultInstance());

        end(stream, Status.UNAVAILABLE);
        end(describeCluster(), Status.UNAUTHENTICATED);
        assertThat(last().token).isEqualTo("half");
    }

    @Test
    void aProxyCancelsTheStreamsThatItCannotRenew() {
        connect(ClientChannelSecurity.delegated(() -> Map.of("authorization", token)));
        Call<?, ?> stream = openStream("ticket");
        Call<?, ?> atOldBroker = openStream(null);

        changeTo("second");
        assertThat(atOldBroker.isCancelled).isTrue();
        end(last(), Status.OK);
        assertThat(stream.isCancelled).isFalse();

        changeTo("third");
        end(last(), Status.UNAVAILABLE);
        assertThat(stream.isCancelled).isTrue();
    }

    private ClientChannelSecurity ownToken() {
        return new ClientChannelSecurity(Optional.empty(), Map.of("authorization", () -> token), Optional.empty());
    }

    private void connect(ClientChannelSecurity security) {
        renewer = new StreamCredentialRenewer(loop, security);
        Channel broker = new Channel() {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                Call<Q, R> call = new Call<>();
                calls.add(call);
                return call;
            }

            @Override
            public String authority() {
                return "broker";
            }
        };
        channel = ClientInterceptors.intercept(broker, new ClientCredentialInterceptor(loop, security, renewer, () -> {
            throw new AssertionError("a token needs no new connection");
        }));
    }

    private Call<?, ?> openStream(String ticket) {
        Metadata headers = new Metadata();
        Optional.ofNullable(ticket).ifPresent(any -> headers.put(CallHeaders.RENEWAL_TICKET, ticket));
        onLoop(() -> {
            channel.newCall(FetchServiceGrpc.getFetchMethod(), CallOptions.DEFAULT)
                    .start(new ClientCall.Listener<>() {}, new Metadata());
            last().listener.onHeaders(headers);
        });
        return last();
    }

    private Call<?, ?> describeCluster() {
        onLoop(() -> ClientRpcSender.unary(
                channel,
                MetadataServiceGrpc.getDescribeClusterMethod(),
                DescribeClusterRequest.getDefaultInstance(),
                1_000,
                reply -> {}));
        return last();
    }

    private void changeTo(String next) {
        onLoop(() -> {
            token = next;
            renewer.renewOutdated();
        });
    }

    private void end(Call<?, ?> call, Status status) {
        onLoop(() -> {
            if (status.isOk()) {
                call.listener.onMessage(null);
            }
            call.listener.onClose(status, new Metadata());
        });
    }

    private Call<?, ?> last() {
        return calls.get(calls.size() - 1);
    }

    /** Also waits for the tasks that the step hands to the loop. */
    private void onLoop(Runnable step) {
        CompletableFuture.runAsync(step, loop::execute).join();
        CompletableFuture.runAsync(() -> {}, loop::execute).join();
    }
}
