package io.lograft.metadata.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.CodeInjectionForTesting;

/** Drops the Raft requests between chosen voters of this JVM, by hooks of Ratis that all its servers share. */
final class CutLinks implements AutoCloseable {
    private static final List<String> RECEIVERS = List.of(
            "RaftServerImpl.requestVote",
            "RaftServerImpl.appendEntries",
            "RaftServerImpl.installSnapshot",
            "RaftServerImpl.startLeaderElection");

    private final Set<Set<Integer>> cut = ConcurrentHashMap.newKeySet();

    CutLinks() {
        for (String receiver : RECEIVERS) {
            CodeInjectionForTesting.put(receiver, (local, remote, arguments) -> {
                if (!local.equals(remote) && cut.contains(Set.of(idOf(local), idOf(remote)))) {
                    throw new UncheckedIOException(new IOException("the link is cut"));
                }
                return true;
            });
        }
    }

    private static int idOf(Object peer) {
        return RaftGroupMapper.brokerOf((RaftPeerId) peer).value();
    }

    void cut(int one, int other) {
        if (one != other) {
            cut.add(Set.of(one, other));
        }
    }

    void heal() {
        cut.clear();
    }

    @Override
    public void close() {
        RECEIVERS.forEach(CodeInjectionForTesting::remove);
    }
}
