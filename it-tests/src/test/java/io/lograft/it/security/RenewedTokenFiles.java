package io.lograft.it.security;

import com.nimbusds.jose.JOSEException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** A client's security directory with a short token, which is replaced every second until this is closed. */
public final class RenewedTokenFiles implements AutoCloseable {
    private final SecureCluster cluster;
    private final String user;
    private final Duration life;
    private final Path directory;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> renewals;

    public RenewedTokenFiles(SecureCluster cluster, String user, Duration life) throws IOException {
        this.cluster = cluster;
        this.user = user;
        this.life = life;
        this.directory = cluster.stranger();
        renew();
        this.renewals = timer.scheduleWithFixedDelay(this::renew, 1, 1, TimeUnit.SECONDS);
    }

    /** The value for {@code LOGRAFT_SECURITY}. */
    public Path directory() {
        return directory;
    }

    private void renew() {
        try {
            Path next = Files.writeString(directory.resolve("next-token"), cluster.token(user, life));
            Files.move(next, directory.resolve("token"), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | JOSEException e) {
            throw new IllegalStateException("the token of " + user + " was not renewed", e);
        }
    }

    @Override
    public void close() {
        boolean hasFailed = renewals.isDone();
        timer.close();
        if (hasFailed) {
            throw new AssertionError(renewals.exceptionNow());
        }
    }
}
