package io.lograft.table.lake;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.lograft.broker.remote.s3.AwsKeys;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Checks Signature Version 4 as a service of AWS does, by its specification and without the SDK. */
record SigV4Checker(String service, String region, AwsKeys keys) {
    private static final Pattern AUTHORIZATION = Pattern.compile(
            "AWS4-HMAC-SHA256 Credential=([^/]+)/(\\d{8})/[^,]+, ?SignedHeaders=([^,]+), ?Signature=(\\w+)");

    boolean accepts(HttpExchange request, byte[] body) {
        Matcher parts = AUTHORIZATION.matcher(String.valueOf(header(request, "Authorization")));
        if (!parts.matches()
                || !parts.group(1).equals(keys.id())
                || !keys.sessionToken().equals(Optional.ofNullable(header(request, "X-Amz-Security-Token")))) {
            return false;
        }
        try {
            List<String> scope = List.of(parts.group(2), region, service, "aws4_request");
            byte[] key = ("AWS4" + keys.secret()).getBytes(UTF_8);
            for (String step : scope) {
                key = hmac(key, step);
            }
            String text = String.join(
                    "\n",
                    "AWS4-HMAC-SHA256",
                    header(request, "X-Amz-Date"),
                    String.join("/", scope),
                    hash(canonical(request, parts.group(3), body).getBytes(UTF_8)));
            return parts.group(3).contains("host")
                    && HexFormat.of().formatHex(hmac(key, text)).equals(parts.group(4));
        } catch (GeneralSecurityException missing) {
            throw new AssertionError(missing);
        }
    }

    /** All services but S3 encode the path a second time, and always sign the body. */
    private String canonical(HttpExchange request, String signedHeaders, byte[] body) throws GeneralSecurityException {
        String path = request.getRequestURI().getRawPath();
        return String.join(
                "\n",
                request.getRequestMethod(),
                service.equals("s3") ? path : encoded(path).replace("%2F", "/"),
                Stream.ofNullable(request.getRequestURI().getRawQuery())
                        .flatMap(query -> Stream.of(query.split("&", -1)))
                        .map(pair -> Stream.of(pair.split("=", 2))
                                .map(part -> encoded(URLDecoder.decode(part, UTF_8)))
                                .collect(Collectors.joining("=")))
                        .sorted()
                        .collect(Collectors.joining("&")),
                Stream.of(signedHeaders.split(";", -1))
                        .map(name -> name + ":" + header(request, name) + "\n")
                        .collect(Collectors.joining()),
                signedHeaders,
                service.equals("s3") ? header(request, "X-Amz-Content-Sha256") : hash(body));
    }

    private static String header(HttpExchange request, String name) {
        return request.getRequestHeaders().getFirst(name);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    private static String hash(byte[] bytes) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }
}
