package io.lograft.broker.remote.azure;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpRequest;
import io.lograft.broker.remote.cloud.CloudSecretReader;
import io.lograft.broker.remote.config.CloudStoreSettings;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The services that issue access tokens, each with the one request that asks it. The variables are those that Azure
 * sets for a pod or a container. None of them makes one service stand in for another.
 */
enum AzureTokenIssuer {
    /** Entra ID exchanges the token of a Kubernetes service account, which Azure calls a workload identity. */
    WEB_IDENTITY {
        @Override
        TokenRequest request(Map<String, String> environment) throws AzureCredentialException {
            String authority = address(environment, "AZURE_AUTHORITY_HOST");
            if (!CloudStoreSettings.keepsTokensSecret(authority)) {
                throw new AzureCredentialException("the variable AZURE_AUTHORITY_HOST must begin with https://");
            }
            String url = authority + "/" + encoded(required(environment, "AZURE_TENANT_ID")) + "/oauth2/v2.0/token";
            String clientId = required(environment, "AZURE_CLIENT_ID");
            String assertion = read(Path.of(required(environment, "AZURE_FEDERATED_TOKEN_FILE")));
            return new TokenRequest(
                    new HttpRequest(HttpMethod.POST, url)
                            .setHeader(HttpHeaderName.CONTENT_TYPE, "application/x-www-form-urlencoded")
                            .setBody("grant_type=client_credentials&client_id=" + encoded(clientId)
                                    + "&scope=" + encoded(RESOURCE + ".default")
                                    + "&client_assertion_type="
                                    + encoded("urn:ietf:params:oauth:client-assertion-type:jwt-bearer")
                                    + "&client_assertion=" + encoded(assertion)),
                    Optional.of(assertion));
        }
    },

    /** The managed identity of Container Apps or App Service. */
    CONTAINER {
        @Override
        TokenRequest request(Map<String, String> environment) throws AzureCredentialException {
            String url = address(environment, "IDENTITY_ENDPOINT") + query("2019-08-01", environment);
            String secret = required(environment, "IDENTITY_HEADER");
            return new TokenRequest(
                    new HttpRequest(HttpMethod.GET, url)
                            .setHeader(HttpHeaderName.fromString("X-IDENTITY-HEADER"), secret),
                    Optional.of(secret));
        }
    },

    /** The managed identity of a virtual machine, from its metadata service. */
    INSTANCE {
        @Override
        TokenRequest request(Map<String, String> environment) throws AzureCredentialException {
            String other = "AZURE_POD_IDENTITY_AUTHORITY_HOST";
            String service = CloudSecretReader.variable(environment, other).isPresent()
                    ? address(environment, other)
                    : "http://169.254.169.254";
            String url = service + "/metadata/identity/oauth2/token" + query("2018-02-01", environment);
            return new TokenRequest(
                    new HttpRequest(HttpMethod.GET, url).setHeader(HttpHeaderName.fromString("Metadata"), "true"),
                    Optional.empty());
        }
    };

    /** The audience of tokens for storage accounts, which is the same in all of Azure's clouds. */
    private static final String RESOURCE = "https://storage.azure.com/";

    /** @param secret what the request proves its identity with */
    record TokenRequest(HttpRequest http, Optional<String> secret) {
        @Override
        public String toString() {
            return http.getUrl().getAuthority();
        }
    }

    /** Builds the request, and does not send it. */
    abstract TokenRequest request(Map<String, String> environment) throws AzureCredentialException;

    /** Without a client id, the service takes the identity that the system has assigned. */
    private static String query(String version, Map<String, String> environment) {
        return "?api-version=" + version + "&resource=" + encoded(RESOURCE)
                + CloudSecretReader.variable(environment, "AZURE_CLIENT_ID")
                        .map(id -> "&client_id=" + encoded(id))
                        .orElse("");
    }

    /** Kubernetes replaces the token from time to time, so it is read for each exchange. */
    private static String read(Path file) throws AzureCredentialException {
        try {
            String token = CloudSecretReader.read(file).strip();
            if (token.isEmpty()) {
                throw new AzureCredentialException(file + " is empty");
            }
            return token;
        } catch (IOException failed) {
            throw new AzureCredentialException(CloudSecretReader.whyUnreadable(file, failed));
        }
    }

    private static String address(Map<String, String> environment, String name) throws AzureCredentialException {
        String address = required(environment, name);
        if (!address.matches("https?://([\\w.-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?(/[\\w./-]*)?")) {
            throw new AzureCredentialException("the variable " + name + " must be a URL such as https://HOST");
        }
        return address.replaceFirst("/+$", "");
    }

    private static String required(Map<String, String> environment, String name) throws AzureCredentialException {
        return CloudSecretReader.variable(environment, name)
                .orElseThrow(() -> new AzureCredentialException("the variable " + name + " is not set"));
    }

    private static String encoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
