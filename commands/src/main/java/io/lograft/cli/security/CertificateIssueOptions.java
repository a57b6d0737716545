package io.lograft.cli.security;

import io.lograft.cli.CliContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that the certificate-issuing commands share: the CA's directory and the validity period. */
final class CertificateIssueOptions {
    private static final int DAYS_MAX = 3_650;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "The directory of the CA. Default: the directory in --security, or ./security.")
    private Path directory;

    @Option(
            names = "--days",
            paramLabel = "N",
            description = "How long certificates are valid. Default: 365, for users 90.")
    private Integer days;

    CertificateAuthorityDirectory directory(CliContext context) {
        return new CertificateAuthorityDirectory(
                directory != null ? directory : context.security().orElse(Path.of("security")));
    }

    Optional<Duration> validity() {
        if (days != null && (days < 1 || days > DAYS_MAX)) {
            throw new IllegalArgumentException("--days " + days + " is not in 1.." + DAYS_MAX);
        }
        return Optional.ofNullable(days).map(Duration::ofDays);
    }
}
