package io.lograft.broker.remote.s3;

import io.lograft.broker.remote.cloud.CloudCallLimits;
import io.lograft.broker.remote.cloud.CloudFailureText;
import io.lograft.broker.remote.cloud.CloudObjectChecks;
import io.lograft.broker.remote.cloud.CloudObjectStore;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * The object store implementation for an S3 bucket. Each object is written with a single PUT, so no incomplete
 * multipart upload can be left behind.
 */
public final class S3Store implements CloudObjectStore {
    private static final int PRECONDITION_FAILED = 412;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final int NOT_IMPLEMENTED = 501;

    private enum Action {
        WRITE("write", "s3:PutObject"),
        READ("read", "s3:GetObject"),
        LIST("list", "s3:ListBucket"),
        DELETE("delete", "s3:DeleteObject");

        final String verb;
        final String permission;

        Action(String verb, String permission) {
            this.verb = verb;
            this.permission = permission;
        }
    }

    private final BucketAddress bucket;
    private final SdkHttpClient http;
    private final Duration callMax;
    private final S3CredentialSource source;
    private final S3Client s3;

    /** Sends no request. The URL and the access must have passed {@link CloudStoreSettings#faultWith}. */
    public static S3Store open(String url, CloudStoreSettings access) {
        return new S3Store(
                BucketAddress.at(url, access),
                System.getenv(),
                AwsClients.http(access.proxy()),
                CloudCallLimits.CALL_MAX);
    }

    S3Store(BucketAddress bucket, Map<String, String> environment, SdkHttpClient http, Duration callMax) {
        this.bucket = bucket;
        this.http = http;
        this.callMax = callMax;
        source = S3CredentialSource.of(bucket, environment, http);
        s3 = AwsClients.s3(bucket, http);
    }

    private S3Store(S3Store shared, S3CredentialSource source) {
        this.bucket = shared.bucket;
        this.http = shared.http;
        this.callMax = shared.callMax;
        this.source = source;
        this.s3 = shared.s3;
    }

    /** Returns a store that uses these keys, and the connections of this one. Close only this one. */
    public S3Store withKeys(AwsKeys keys) {
        return new S3Store(this, S3CredentialSource.of(keys));
    }

    @Override
    public void put(String key, List<ByteBuffer> parts) throws ObjectStoreException {
        put(key, parts, null);
    }

    @Override
    public boolean putIfAbsent(String key, List<ByteBuffer> parts) throws ObjectStoreException {
        return put(key, parts, "*");
    }

    private boolean put(String key, List<ByteBuffer> parts, String ifNoneMatch) throws ObjectStoreException {
        String name = name(key);
        long sizeBytes = parts.stream().mapToLong(ByteBuffer::remaining).sum();
        RequestBody body = RequestBody.fromContentProvider(
                () -> new ByteBufferListInputStream(parts), sizeBytes, "application/octet-stream");
        String md5 = Base64.getEncoder().encodeToString(CloudObjectChecks.md5(parts));
        Optional<PutObjectResponse> stored = call(Action.WRITE, key, sizeBytes, options -> {
            try {
                return Optional.of(s3.putObject(
                        put -> put.bucket(bucket.name())
                                .key(name)
                                .contentMD5(md5)
                                .ifNoneMatch(ifNoneMatch)
                                .overrideConfiguration(options),
                        body));
            } catch (S3Exception refusal) {
                if (ifNoneMatch != null && refusal.statusCode() == PRECONDITION_FAILED) {
                    return Optional.empty();
                }
                throw refusal;
            }
        });
        // A web server that answers 200 to everything has stored nothing, and the broker would delete its own copy.
        if (stored.isPresent() && stored.get().eTag() == null) {
            throw unavailable(Action.WRITE, key, S3Failures.notS3(bucket));
        }
        return stored.isPresent();
    }

    @Override
    public byte[] get(String key) throws ObjectStoreException {
        String name = name(key);
        return call(
                Action.READ,
                key,
                CloudCallLimits.WHOLE_OBJECT_BYTES,
                options -> s3.getObject(
                        get -> get.bucket(bucket.name()).key(name).overrideConfiguration(options),
                        (response, body) -> body.readAllBytes()));
    }

    @Override
    public byte[] get(String key, long position, int sizeBytes) throws ObjectStoreException {
        String name = name(key);
        String range = "bytes=" + position + "-" + (position + sizeBytes - 1);
        return call(Action.READ, key, sizeBytes, options -> {
            try {
                return s3.getObject(
                        get -> get.bucket(bucket.name()).key(name).range(range).overrideConfiguration(options),
                        (response, body) -> readRange(response, body, position, sizeBytes));
            } catch (S3Exception refusal) {
                if (refusal.statusCode() == RANGE_NOT_SATISFIABLE) {
                    return new byte[0];
                }
                throw refusal;
            }
        });
    }

    private static byte[] readRange(GetObjectResponse response, InputStream body, long position, int sizeBytes)
            throws IOException {
        if (!CloudObjectChecks.beginsAt(response.contentRange(), position)) {
            throw SdkClientException.create(CloudObjectChecks.RANGE_IGNORED);
        }
        if (response.contentLength() == null) {
            return body.readNBytes(sizeBytes);
        }
        byte[] bytes = new byte[Math.clamp(response.contentLength(), 0, sizeBytes)];
        if (body.readNBytes(bytes, 0, bytes.length) < bytes.length) {
            throw SdkClientException.create("the answer ended early");
        }
        return bytes;
    }

    @Override
    public List<Listed> list(String prefix, String afterKey) throws ObjectStoreException {
        String folder = name(prefix);
        ListObjectsV2Request.Builder request = ListObjectsV2Request.builder()
                .bucket(bucket.name())
                .prefix(folder)
                .startAfter(afterKey.isEmpty() ? null : bucket.prefix() + afterKey)
                .maxKeys(KEYS_MAX);
        String subject = prefix.isEmpty() ? "the objects" : prefix;
        List<Listed> found = new ArrayList<>();
        // S3 may return a short or empty page before the end, for example after many deletions.
        for (String token = ""; ; ) {
            ListObjectsV2Response page = call(
                    Action.LIST,
                    subject,
                    0,
                    options -> s3.listObjectsV2(
                            request.overrideConfiguration(options).build()));
            // Callers delete what is listed, so a proxy that drops the prefix would cost other topics their objects.
            if (page.isTruncated() == null || !page.contents().stream().allMatch(object -> isIn(folder, object))) {
                throw unavailable(Action.LIST, subject, S3Failures.notS3(bucket));
            }
            found.addAll(objectsOf(page));
            if (found.size() >= KEYS_MAX || !page.isTruncated()) {
                return List.copyOf(found.subList(0, Math.min(found.size(), KEYS_MAX)));
            }
            if (page.nextContinuationToken() == null || token.equals(page.nextContinuationToken())) {
                throw unavailable(Action.LIST, subject, CloudFailureText.NO_CONTINUATION);
            }
            token = page.nextContinuationToken();
            request.continuationToken(token).startAfter(null);
        }
    }

    @Override
    public NamePage listNames(String folder, String namePrefix, Optional<String> from) throws ObjectStoreException {
        List<String> names = list(folder, folder + from.orElse(namePrefix)).stream()
                .map(object -> object.key().substring(folder.length()))
                .takeWhile(name -> name.startsWith(namePrefix))
                .toList();
        return new NamePage(names, names.isEmpty() ? Optional.empty() : Optional.of(names.getLast()));
    }

    private static boolean isIn(String folder, S3Object object) {
        return object.key() != null
                && object.key().startsWith(folder)
                && (object.size() != null || object.key().endsWith("/"));
    }

    /** Without the empty objects by which consoles and some stores mark folders. */
    private List<Listed> objectsOf(ListObjectsV2Response page) {
        return page.contents().stream()
                .filter(object -> !object.key().endsWith("/"))
                .map(object -> new Listed(object.key().substring(bucket.prefix().length()), object.size()))
                .toList();
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        List<ObjectIdentifier> objects = new ArrayList<>();
        for (String key : keys) {
            objects.add(ObjectIdentifier.builder().key(name(key)).build());
        }
        if (keys.isEmpty()) {
            return;
        }
        String subject = keys.size() == 1 ? keys.getFirst() : keys.getFirst() + " and " + (keys.size() - 1) + " more";
        if (!call(Action.DELETE, subject, 0, options -> deleteTogether(objects, options))) {
            for (String key : keys) {
                deleteAlone(key);
            }
        }
    }

    /**
     * Deletes the objects with one request. Returns false if the store, like Google's, does not support that request.
     */
    private boolean deleteTogether(List<ObjectIdentifier> objects, AwsRequestOverrideConfiguration options) {
        List<S3Error> errors;
        try {
            errors = s3.deleteObjects(delete -> delete.bucket(bucket.name())
                            .delete(batch -> batch.objects(objects).quiet(true))
                            .overrideConfiguration(options))
                    .errors();
        } catch (S3Exception refusal) {
            if (refusal.statusCode() == NOT_IMPLEMENTED
                    || "NotImplemented".equals(refusal.awsErrorDetails().errorCode())) {
                return false;
            }
            throw refusal;
        }
        // The status is 200 even if single objects were not deleted.
        for (S3Error error : errors) {
            if (!"NoSuchKey".equals(error.code())) {
                throw S3Exception.builder()
                        .statusCode(200)
                        .awsErrorDetails(AwsErrorDetails.builder()
                                .errorCode(error.code())
                                .errorMessage(error.key() + " is left: " + error.message())
                                .build())
                        .build();
            }
        }
        return true;
    }

    private void deleteAlone(String key) throws ObjectStoreException {
        String name = name(key);
        try {
            call(
                    Action.DELETE,
                    key,
                    0,
                    options -> s3.deleteObject(
                            delete -> delete.bucket(bucket.name()).key(name).overrideConfiguration(options)));
        } catch (ObjectStoreException failed) {
            if (failed.kind() != ObjectStoreException.Kind.MISSING) {
                throw failed;
            }
        }
    }

    private String name(String key) throws ObjectStoreException {
        CloudObjectChecks.requireInside(key, bucket.toString());
        return bucket.prefix() + key;
    }

    /** The SDK's exceptions are not kept as causes, because they may quote the request. */
    private <T> T call(
            Action action, String subject, long sizeBytes, Function<AwsRequestOverrideConfiguration, T> request)
            throws ObjectStoreException {
        AwsCredentials credentials;
        try {
            credentials = source.provider().resolveCredentials();
        } catch (RuntimeException failed) {
            ObjectStoreException missing = unavailable(action, subject, S3Failures.ofSource(failed, bucket));
            // A file or a service may provide a key later, but the variables of a process do not change.
            throw bucket.credentials().equals("environment")
                    ? ObjectStoreException.wrongCredentials(missing.getMessage())
                    : missing;
        }
        try {
            return request.apply(AwsRequestOverrideConfiguration.builder()
                    .credentialsProvider(StaticCredentialsProvider.create(credentials))
                    .apiCallTimeout(CloudCallLimits.timeout(callMax, sizeBytes))
                    .build());
        } catch (RuntimeException failed) { // On a malformed answer the SDK throws others than its own, too.
            // A missing bucket, or a server that is not S3, has the status 404 as well.
            if (failed instanceof NoSuchKeyException && action != Action.WRITE && action != Action.LIST) {
                throw ObjectStoreException.missing(subject);
            }
            ObjectStoreException refusal =
                    unavailable(action, subject, S3Failures.explain(failed, bucket, action.permission, credentials));
            throw S3Failures.isWrongKey(failed) ? ObjectStoreException.wrongCredentials(refusal.getMessage()) : refusal;
        }
    }

    private ObjectStoreException unavailable(Action action, String subject, String reason) {
        return new ObjectStoreException(
                ObjectStoreException.Kind.UNAVAILABLE,
                "cannot " + action.verb + " " + subject + " in " + bucket + ": " + reason);
    }

    @Override
    public void close() {
        s3.close();
        source.close();
        http.close();
    }
}
