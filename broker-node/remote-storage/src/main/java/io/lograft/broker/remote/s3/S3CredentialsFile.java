package io.lograft.broker.remote.s3;

import io.lograft.model.SettingsText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Reads S3 credentials from a file, or from a directory with one file per value, as Kubernetes mounts a secret. They
 * are reread for each request, which is comparatively cheap, so rotated keys apply at once. No error message quotes the
 * content.
 */
record S3CredentialsFile(Path path) implements AwsCredentialsProvider {
    private static final int BYTES_MAX = 64 << 10;
    private static final Pattern FITS_A_HEADER = Pattern.compile("[!-~]*");

    @Override
    public AwsCredentials resolveCredentials() {
        Map<S3CredentialsParser.Part, String> parts;
        try {
            parts = Files.isDirectory(path) ? fromDirectory() : S3CredentialsParser.parse(read(path));
        } catch (IOException failed) {
            throw unreadable(path, failed);
        }
        if (!parts.containsKey(S3CredentialsParser.Part.ID) || !parts.containsKey(S3CredentialsParser.Part.SECRET)) {
            throw SdkClientException.create("it must have aws_access_key_id and aws_secret_access_key");
        }
        return credentials(
                parts.get(S3CredentialsParser.Part.ID),
                parts.get(S3CredentialsParser.Part.SECRET),
                Optional.ofNullable(parts.get(S3CredentialsParser.Part.TOKEN)));
    }

    private Map<S3CredentialsParser.Part, String> fromDirectory() throws IOException {
        Map<S3CredentialsParser.Part, String> parts = new HashMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
            for (Path file : files) {
                // Notepad adds this ending.
                String name = file.getFileName().toString().replaceFirst("\\.txt$", "");
                if (S3CredentialsParser.Part.named(name).isPresent()) {
                    S3CredentialsParser.add(parts, name, read(file));
                }
            }
        }
        return parts;
    }

    static String read(Path file) throws IOException {
        try (InputStream bytes = Files.newInputStream(file)) {
            return SettingsText.lenient(bytes.readNBytes(BYTES_MAX));
        }
    }

    static AwsCredentials credentials(String id, String secret, Optional<String> token) {
        if (!FITS_A_HEADER.matcher(id + token.orElse("")).matches()) {
            throw SdkClientException.create("the access key or the session token has a space or a special character");
        }
        return token.isPresent()
                ? AwsSessionCredentials.create(id, secret, token.get())
                : AwsBasicCredentials.create(id, secret);
    }

    static SdkClientException unreadable(Path file, IOException failure) {
        return SdkClientException.create(
                switch (failure) {
                    case NoSuchFileException missing -> missing.getFile() + " does not exist";
                    case AccessDeniedException denied -> "the broker's user may not read " + denied.getFile();
                    default -> "cannot read " + file + ": " + failure.getMessage();
                });
    }
}
