package io.lograft.broker.kafka.connection;

import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.broker.transport.BrokerTls;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Passes a Kafka connection's TLS certificate to its {@link SignIn}, and periodically checks that the client's
 * credentials are still valid. Owned by: the connection's network loop.
 */
final class SignInWatch extends ChannelInboundHandlerAdapter {
    private final KafkaConnection connection;
    private final BrokerCertificates certificates;
    private Future<?> looks;

    SignInWatch(KafkaConnection connection, BrokerCertificates certificates) {
        this.connection = connection;
        this.certificates = certificates;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        looks = context.executor()
                .scheduleWithFixedDelay(this::look, Gatekeeper.LOOK_MS, Gatekeeper.LOOK_MS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        connection.signIn().judgeAgain(connection.isServing());
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        looks.cancel(false);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent) {
            BrokerTls.sessionOf(context.channel())
                    .ifPresent(session -> connection.signIn().encrypted(host -> certificates.identify(session, host)));
        }
        context.fireUserEventTriggered(event);
    }
}
