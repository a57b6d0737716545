package io.lograft.broker.remote.inspect;

import io.lograft.broker.remote.store.StoreException;
import io.lograft.model.FutureErrors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits synchronously for an object store request. The timeout may be shorter than the store's own, because an operator
 * is waiting.
 */
final class Awaited {
    private static final long VERIFICATION_SECONDS = 60;

    private Awaited() {}

    static <T> T answer(CompletableFuture<T> request) throws StoreException {
        return answer(request, VERIFICATION_SECONDS);
    }

    static <T> T answer(CompletableFuture<T> request, long seconds) throws StoreException {
        try {
            return request.get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            if (FutureErrors.unwrap(failed) instanceof StoreException cause) {
                throw cause;
            }
            throw new IllegalStateException("a request to remote storage has failed unexpectedly", failed);
        } catch (TimeoutException silent) {
            throw new StoreException(
                    StoreException.Kind.UNAVAILABLE, "remote storage did not answer within " + seconds + " s", silent);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new StoreException(StoreException.Kind.UNAVAILABLE, "the broker is stopping", stopping);
        }
    }
}
