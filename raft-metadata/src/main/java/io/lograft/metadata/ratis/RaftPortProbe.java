package io.lograft.metadata.ratis;

import io.lograft.model.AddressText;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Probes another voter's Raft port with a new TCP connection, independent of existing ones. Stateless. */
final class RaftPortProbe {
    private static final int REACH_MS = 1_000;

    private RaftPortProbe() {}

    /** Returns true if the port accepts a connection. Blocks for at most a second, plus the DNS lookup. */
    static boolean isReachable(VoterAddress voter) {
        try {
            return connects(voter);
        } catch (IOException outOfReach) {
            return false;
        }
    }

    /**
     * Returns true if the voter's host reports that nothing listens at the Raft port. Blocks like {@link #isReachable}.
     */
    static boolean isClosed(VoterAddress voter) {
        try {
            return !connects(voter);
        } catch (IOException failed) {
            // An unanswered attempt hits our timeout before the operating system's, and so throws another exception
            // type.
            return failed instanceof ConnectException;
        }
    }

    private static boolean connects(VoterAddress voter) throws IOException {
        try (Socket socket = new Socket()) {
            // Closed with a reset: the remains of a connection could keep the voter from listening there again.
            socket.setSoLinger(true, 0);
            socket.connect(new InetSocketAddress(AddressText.bare(voter.host()), voter.raftPort()), REACH_MS);
            // Without a listener, a connection on this machine may reach itself.
            return !socket.getLocalSocketAddress().equals(socket.getRemoteSocketAddress());
        }
    }
}
