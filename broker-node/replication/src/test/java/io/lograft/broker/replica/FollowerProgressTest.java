package io.lograft.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.invariant.BrokenInvariantException;
import io.lograft.model.BrokerId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The states of a follower at its leader, and the transitions that are refused as bugs. */
class FollowerProgressTest {
    private static final BrokerId ID = new BrokerId(2);

    private final FollowerProgress follower = new FollowerProgress(ID, 1, 0);

    @Test
    void anAcknowledgementOutlivesItsStreamButNotANewSessionOrRegistration() {
        follow(1);
        assertThat(follower.isFollowingInSync()).isFalse();
        acknowledge(5);
        assertThat(follower.isFollowingInSync()).isTrue();

        follower.disconnect(0);
        assertThat(follower.position(false)).isEqualTo(5);
        follow(2);
        assertThat(follower.position(false)).isEqualTo(FollowerProgress.UNKNOWN);

        acknowledge(5);
        follower.reset(2, 0);
        assertThat(follower.position(false)).isEqualTo(FollowerProgress.UNKNOWN);
    }

    @Test
    void anAcknowledgementNeedsASessionAndPossibleOffsets() {
        assertThatThrownBy(() -> acknowledge(0))
                .hasMessageContainingAll("without a session", "follower 2 DISCONNECTED");

        follow(1);
        acknowledge(5);
        assertThatThrownBy(() -> acknowledge(6)).isInstanceOf(BrokenInvariantException.class);
        assertThatThrownBy(() -> acknowledge(4)).isInstanceOf(BrokenInvariantException.class);
    }

    @Test
    void aStaleFollowRequestStartsNoSession() {
        follow(2);
        follower.disconnect(0);

        assertThatThrownBy(() -> follow(2)).hasMessageContainingAll("stale Follow request", "follow=2");
    }

    @Test
    void aWritableStreamAllowsNoSecondMessageWhileTheShellHasOne() {
        follow(1);
        follower.sendState().sending(0, 0, 0);
        follower.sendState().streamReady();

        assertThat(follower.isReadyToSend()).isFalse();
        assertThatThrownBy(() -> follower.sendState().sending(0, 0, 0)).isInstanceOf(BrokenInvariantException.class);
    }

    @Test
    void theStateIsPrintedInOneLine() {
        follow(1);
        follower.acknowledged(new ReplicaEvent.FollowerAcked(ID, 20, 1, 1, 4, 3, false, 0, FollowerReadState.REFUSED));
        assertThat(follower).hasToString("follower 2 REPLICATING follow=1 stream=20 IN_SYNC flushed=3 logEnd=4 sent=5");

        follower.sendState().sending(0, 0, 0);
        follower.setThrottled(true);
        assertThat(follower.toString()).endsWith("sent=5 paused throttled");
    }

    private void follow(long number) {
        follower.follow(
                new ReplicaEvent.FollowReceived(
                        ID, 1, 20, ReplicationStreamKind.IN_SYNC, 1, number, 0, 5, List.of(), 0),
                5,
                CompactionBounds.NONE);
    }

    private void acknowledge(long offset) {
        follower.acknowledged(new ReplicaEvent.FollowerAcked(
                ID, 20, 1, follower.number(), offset, offset, false, 0, FollowerReadState.REFUSED));
    }
}
