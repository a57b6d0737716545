package io.lograft.broker.transport;

import static io.lograft.broker.transport.GrpcRequestReadProgress.FRAME_COST_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

final class GrpcRequestReadProgressTest {
    private final GrpcRequestReadProgress progress = new GrpcRequestReadProgress();

    private static ByteBuf request(int size, int sent) {
        return Unpooled.buffer().writeByte(1).writeInt(size).writeZero(sent);
    }

    private void read(ByteBuf frame) {
        progress.read(frame);
        progress.unread(0);
    }

    @Test
    void requestsAreFoundWhereverFramesAreCut() {
        ByteBuf all = Unpooled.wrappedBuffer(request(0, 0), request(300, 300), request(7, 7));
        for (int cut = 0; cut <= all.readableBytes(); cut++) {
            read(all.slice(0, cut));
            assertThat(progress.ordinaryBytes() == 0)
                    .as("cut at %d", cut)
                    .isEqualTo(cut == 0 || cut == 5 || cut == 310 || cut == 322);
            read(all.slice(cut, all.readableBytes() - cut));
            assertThat(progress.ordinaryBytes()).isZero();
            assertThat(progress.isIncomplete()).isFalse();
        }
    }

    @Test
    void aRequestThatTricklesInPaysForEachFrame() {
        read(request(1_000, 0));
        for (int i = 0; i < 99; i++) {
            read(Unpooled.buffer().writeZero(1));
        }
        assertThat(progress.ordinaryBytes()).isEqualTo(104 + 100 * FRAME_COST_BYTES);
    }

    @Test
    void aLargeRequestCountsWholeFromItsFirstBytes() {
        read(request(15 << 20, 10));
        assertThat(progress.largeBytes()).isEqualTo(15 << 20);
        assertThat(progress.ordinaryBytes()).isEqualTo(FRAME_COST_BYTES);
    }

    @Test
    void wholeRequestsCountUntilTheServiceReadsThem() {
        progress.read(request(95, 95));
        progress.unread(100);
        assertThat(progress.ordinaryBytes()).isEqualTo(100 + FRAME_COST_BYTES);
        progress.tick(0);
        assertThat(progress.ordinaryBytes()).isZero();
    }

    @Test
    void onlyTimeThatTheClientIsToBlameForCounts() {
        assertThat(progress.tick(0)).as("no first request").isEqualTo(1);
        read(request(1, 1));
        assertThat(progress.tick(0)).as("silent between requests").isZero();
        progress.read(request(9, 1));
        assertThat(progress.tick(6)).as("held back by the broker").isZero();
        assertThat(progress.tick(0)).isEqualTo(1);
        read(Unpooled.buffer().writeZero(1));
        assertThat(progress.tick(0)).as("one more byte buys no time").isEqualTo(2);
    }
}
