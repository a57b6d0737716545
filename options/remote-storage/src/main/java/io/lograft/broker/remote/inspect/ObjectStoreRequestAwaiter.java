package io.lograft.broker.remote.inspect;

import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.FutureErrors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Blocks until an object store request completes, for the checks of remote storage that an operator runs. The timeout
 * may be shorter than the store's own, because the operator is waiting.
 */
final class ObjectStoreRequestAwaiter {
    private static final long VERIFICATION_SECONDS = 60;

    private ObjectStoreRequestAwaiter() {}

    static <T> T await(CompletableFuture<T> request) throws ObjectStoreException {
        return await(request, VERIFICATION_SECONDS);
    }

    static <T> T await(CompletableFuture<T> request, long seconds) throws ObjectStoreException {
        try {
            return request.get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            if (FutureErrors.unwrap(failed) instanceof ObjectStoreException cause) {
                throw cause;
            }
            throw new IllegalStateException("a request to remote storage has failed unexpectedly", failed);
        } catch (TimeoutException silent) {
            throw new ObjectStoreException(
                    ObjectStoreException.Kind.UNAVAILABLE,
                    "remote storage did not answer within " + seconds + " s",
                    silent);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "the broker is stopping", stopping);
        }
    }
}
