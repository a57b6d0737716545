package io.lograft.broker.transport;

import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Counts the failures of a listening socket to accept a connection, which mean that the process or the system lacks descriptors
 * or memory. The connection stays in the kernel's queue, and the socket tries again after a second.
 */
class AcceptFailureCounter extends ChannelInboundHandlerAdapter {
    private static final long RETRY_MS = 1_000;

    private final LimitRejectionCounter refusals;

    AcceptFailureCounter(LimitRejectionCounter refusals) {
        this.refusals = refusals;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext port, Throwable cause) {
        if (!(cause instanceof IOException)) {
            port.fireExceptionCaught(cause);
            return;
        }
        refusals.refuse(
                OverloadLimitName.OPEN_FILES,
                "cannot accept a connection at " + port.channel().localAddress() + ": " + cause.getMessage());
        ChannelConfig config = port.channel().config();
        if (config.isAutoRead()) {
            config.setAutoRead(false);
            port.executor().schedule(() -> config.setAutoRead(true), RETRY_MS, TimeUnit.MILLISECONDS);
        }
    }
}
