package io.lograft.broker.remote.azure;

import io.lograft.broker.remote.cloud.CloudFailureText;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an access token, and renews it before it expires or after the account has refused it. While the issuer fails, the old token serves until it has
 * expired.
 */
final class AzureTokenCache implements AzureCredentialSource {
    private static final Logger LOG = LoggerFactory.getLogger(AzureTokenCache.class);

    private static final Duration RENEWAL_LEAD = Duration.ofMinutes(5);

    /** Issuers limit the rate of requests, and the threads that have waited for one failure must not each repeat it. */
    private static final Duration PAUSE_WITHOUT_TOKEN = Duration.ofSeconds(2);

    private static final Duration PAUSE_WITH_TOKEN = Duration.ofSeconds(30);

    private final AzureTokenClient client;
    private final InstantSource clock;
    private final Lock renewal = new ReentrantLock();

    /** Null until the issuer has answered with one. */
    private volatile AzureTokenClient.AccessToken token;

    /** Null until the account has refused one. */
    private volatile AzureCredential lastRefused;

    /** Why the last request brought no valid token. */
    private String failure = "";

    private Instant lastAnswer = Instant.EPOCH;

    AzureTokenCache(AzureTokenClient client, InstantSource clock) {
        this.client = client;
        this.clock = clock;
    }

    @Override
    public AzureCredential resolve() throws AzureCredentialException {
        if (!renewal.tryLock()) {
            // An issuer that hangs must hold up only the thread that asks it.
            if (isValidAt(clock.instant())) {
                return token.credential();
            }
            renewal.lock();
        }
        try {
            if (isRenewalDue(clock.instant())) {
                renew();
            }
            if (!isValidAt(clock.instant())) {
                throw new AzureCredentialException(failure);
            }
            return token.credential();
        } finally {
            renewal.unlock();
        }
    }

    @Override
    public void refused(AzureCredential credential) {
        lastRefused = credential;
    }

    private boolean isRenewalDue(Instant now) {
        // The distance counts in both directions, because the clock may have been set back.
        Duration pause = Duration.between(lastAnswer, now).abs();
        return (!isValidAt(now.plus(RENEWAL_LEAD)) || token.credential().equals(lastRefused))
                && pause.compareTo(isValidAt(now) ? PAUSE_WITH_TOKEN : PAUSE_WITHOUT_TOKEN) >= 0;
    }

    private boolean isValidAt(Instant time) {
        return token != null && time.isBefore(token.expiry());
    }

    private void renew() {
        try {
            token = client.fetch(clock.instant());
            failure = "the token has expired at " + token.expiry() + "; check the clock of this machine";
        } catch (AzureCredentialException failed) {
            failure = CloudFailureText.oneLine(failed.getMessage());
            if (isValidAt(clock.instant())) {
                LOG.warn("cannot renew the token for Azure, which expires at {}: {}", token.expiry(), failure);
            }
        }
        lastAnswer = clock.instant();
    }

    @Override
    public void close() {
        client.close();
    }
}
