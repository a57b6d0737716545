package io.lograft.broker.remote.azure;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.util.Context;
import com.azure.storage.blob.BlobContainerClientBuilder;
import io.lograft.broker.remote.azure.AzureContainerCaller.BlobCall;
import io.lograft.broker.remote.store.ObjectStoreException;

/**
 * Keeps tiers and backups out of an account with a hierarchical namespace, which Azure calls Data Lake Storage. Such
 * an account lists its blobs in another order, so a listing that continues after a key could leave some out.
 *
 * <p>The account is asked until it has answered. If the credentials lack the right to ask, the first folder in a
 * listing gives such an account away.
 */
final class AzureNamespaceGuard {
    static final String REFUSAL = "the account has a hierarchical namespace (Data Lake Storage), which lists blobs in"
            + " another order; use an account without one";

    private static final HttpHeaderName IS_HIERARCHICAL = HttpHeaderName.fromString("x-ms-is-hns-enabled");

    private enum Namespace {
        UNKNOWN,
        FLAT,
        HIERARCHICAL,
        /** The account does not tell, or not to these credentials. */
        UNDISCLOSED,
        /** It has not told, and a listing had a folder. */
        SHOWS_FOLDERS
    }

    private final AzureContainerCaller caller;

    /** Threads may ask at the same time, and get the same answer. */
    private volatile Namespace namespace = Namespace.UNKNOWN;

    AzureNamespaceGuard(AzureContainerCaller caller) {
        this.caller = caller;
    }

    /** Fails the call that is about to be made if the namespace is hierarchical. */
    void requireFlat(BlobCall intended) throws ObjectStoreException {
        if (namespace == Namespace.UNKNOWN) {
            namespace =
                    caller.call(new BlobCall(intended.action(), intended.subject(), 0, 0), AzureNamespaceGuard::ask);
        }
        if (namespace == Namespace.HIERARCHICAL) {
            throw caller.unavailable(intended, REFUSAL);
        }
        if (namespace == Namespace.SHOWS_FOLDERS) {
            throw caller.unavailable(
                    intended,
                    "a listing had a folder, so it seems that " + REFUSAL + ". If another program has only marked"
                            + " folders, delete those blobs or give the role on the whole account, and restart");
        }
    }

    private static Namespace ask(BlobContainerClientBuilder container) {
        try {
            String answer = container
                    .buildClient()
                    .getAccountInfoWithResponse(null, Context.NONE)
                    .getHeaders()
                    .getValue(IS_HIERARCHICAL);
            if (answer == null) {
                return Namespace.UNDISCLOSED;
            }
            return Boolean.parseBoolean(answer) ? Namespace.HIERARCHICAL : Namespace.FLAT;
        } catch (RuntimeException failed) {
            if (!AzureFailures.isLastingRefusal(failed)) {
                throw failed;
            }
            // The intended call tells whether the credentials or the container are at fault.
            return AzureFailures.codeOf(failed).matches("Authorization\\w+Mismatch")
                    ? Namespace.UNDISCLOSED
                    : Namespace.UNKNOWN;
        }
    }

    /** Fails a listing that has a folder, unless the account is known to be flat. There, tools only mark folders. */
    void requireFlatDespiteFolder(BlobCall listing) throws ObjectStoreException {
        if (namespace != Namespace.FLAT) {
            namespace = Namespace.SHOWS_FOLDERS;
            requireFlat(listing);
        }
    }
}
