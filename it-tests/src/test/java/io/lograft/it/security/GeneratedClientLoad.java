package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.lograft.client.tls.TlsFiles;
import io.lograft.client.transport.ClientChannelSecurity;
import io.lograft.it.fixtures.Operator;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.PublishResponse;
import io.lograft.wire.CallHeaders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;

/**
 * Writes by generated stubs, which send nothing twice: single calls under a certificate that is read again from its
 * files, and one long stream under a password. Closing it fails if any request has.
 */
final class GeneratedClientLoad implements AutoCloseable {
    private final TlsFiles files;
    private final ManagedChannel certified;
    private final ManagedChannel withPassword;
    private final BlockingClientCall<PublishRequest, PublishResponse> stream;
    private final String topic;
    private final FutureTask<Integer> rounds = new FutureTask<>(this::write);
    private volatile boolean isClosed;

    /** The stream's user has {@link SecureCluster#PASSWORD}. */
    GeneratedClientLoad(String address, String topic, Path certificateHolder, Path passwordHolder) throws IOException {
        this.topic = topic;
        files = new TlsFiles(certificateHolder, any -> {});
        certified = NettyChannelBuilder.forTarget(address)
                .sslContext(ClientChannelSecurity.context(files::content))
                .build();
        withPassword = SecureCluster.channel(address, passwordHolder);
        Metadata signIn = new Metadata();
        signIn.put(
                CallHeaders.AUTHORIZATION,
                SecureCluster.basic(passwordHolder.getFileName().toString()));
        stream = LogServiceGrpc.newBlockingV2Stub(withPassword)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(signIn))
                .publish();
        Thread.ofPlatform().daemon().start(rounds);
    }

    void reloadCertificate() throws IOException {
        files.reload();
    }

    private int write() throws StatusException, InterruptedException {
        int count = 0;
        for (; !isClosed; count++) {
            LogServiceGrpc.newBlockingStub(certified)
                    .publishOne(PublishOneRequest.newBuilder()
                            .setTopic(topic)
                            .setRecord(NewRecord.getDefaultInstance())
                            .build());
            stream.write(PublishRequest.newBuilder()
                    .setCorrelationId(count)
                    .setTopic(topic)
                    .setRecord(NewRecord.getDefaultInstance())
                    .build());
            assertThat(stream.read()).matches(answer -> !answer.hasFailure());
        }
        return count;
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            assertThat(rounds).succeedsWithin(Operator.WAIT).matches(count -> count > 0);
        } finally {
            certified.shutdownNow();
            withPassword.shutdownNow();
        }
    }
}
