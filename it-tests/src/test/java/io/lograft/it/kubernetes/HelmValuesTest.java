package io.lograft.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.RoleMember;
import io.lograft.broker.text.JsonTrees;
import io.lograft.cli.apply.file.DeclarationParser;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the chart renders for the values that {@link KubernetesTest} does not install, and which values it refuses. */
@Tag("packaging")
@Tag("kubernetes")
class HelmValuesTest {
    private static final Path CHART = Shell.ROOT.resolve("packaging/helm/lograft");

    @TempDir
    Path directory;

    @Test
    void aRollbackOnlyChecks() throws Exception {
        List<String> objects =
                List.of(render("{decommissionOnScaleDown: true}").orFail().split("\n---\n", -1));

        assertThat(objects)
                .filteredOn(object -> object.contains("--decommission"))
                .singleElement()
                .asString()
                .contains("pre-upgrade")
                .doesNotContain("pre-rollback");
        assertThat(objects).anyMatch(object -> object.contains("pre-rollback") && object.contains("check-upgrade"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {voters: 4}                                                | voters
            {voters: 5}                                                | needs at least as many brokers
            {replicas: 5}                                              | replicas
            {storage: {size: 100GB}}                                   | size
            {settings: {log.dirs: /data}}                              | the chart sets log.dirs itself
            {settings: {log: {retention: 3d}}}                         | settings
            {settings: {log.retention.ms: 9223372036854775807}}        | log.retention.ms, so put it in quotes
            {image: {repository: "a/b:1", tag: "2"}}                   | has a tag or a digest already
            {ports: {http: 7400}}                                      | a number of its own
            {rest: {enabled: true, port: 8081}}                        | a number of its own
            {external: {enabled: true}}                                | needs external.bootstrapHost
            {external: {enabled: true, bootstrapHost: a, brokerHost: b}} | must contain {id}
            {declare: {topics: [{name: 1.10}]}}                        | name
            {declare: {roles: [{name: a, members: [no]}]}}             | members
            {declare: {settings: {balance.mode: off}}}                 | balance.mode
            {declare: {topics: [{name: t, config: {retention.ms: 9223372036854775807}}]}} | retention.ms
            {declareOptions: {deleteTopics: true}}                     | needs declareOptions.prune
            {remoteStorage: {url: history}}                            | url
            {remoteStorage: {secret: s3}}                              | no effect without remoteStorage.url
            {remoteStorage: {url: "s3://h", region: r}}                | exactly one of remoteStorage.secret
            {remoteStorage: {url: "s3://h", region: r, secret: s3, credentials: instance}} | exactly one of
            {remoteStorage: {url: "s3://h", secret: s3}}               | needs remoteStorage.region
            {remoteStorage: {url: "azure://acme/logs", roleArn: "arn:r"}} | remoteStorage.roleArn is for AWS
            {remoteStorage: {url: "s3://h", region: r, secret: s3}, settings: {remote.storage.region: q}} | sets remote.storage.region itself
            """)
    void wrongValuesAreRefusedByName(String values, String reason) throws Exception {
        Shell.Result result = render(values);
        assertThat(result.status()).isNotZero();
        assertThat(result.err()).contains(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "podLabels:",
                "security: {users: }",
                "security:",
                "external:",
                "monitoring:",
                "declare:",
                "declareOptions:",
                "ports:",
                "image:",
                "affinity:"
            })
    void aKeyWithNothingBelowItHasItsDefault(String values) throws Exception {
        assertThat(render(values).orFail()).isEqualTo(render("{}").orFail());
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry.test:5000/lograft:1.0", "registry.test/lograft@sha256:0a1b"})
    void theRepositoryMayHaveATagOrADigest(String image) throws Exception {
        assertThat(render("image: {repository: '" + image + "'}").orFail()).contains("image: \"" + image + "\"\n");
    }

    @Test
    void plainHttpIsServedOnlyWhereItIsAskedFor() throws Exception {
        String outside = "external: {enabled: true, type: NodePort, bootstrapHost: a, brokerHost: b}";

        assertThat(render("{" + outside + "}").orFail()).doesNotContain("rest://", "name: rest");
        assertThat(render("{rest: {enabled: true}, " + outside + "}").orFail())
                .contains(",registry://:8081,rest://:8082\n", "{name: rest, port: 8082}")
                .doesNotContain("- name: rest");
        assertThat(render("{rest: {enabled: true, external: true, nodePort: 31398}, " + outside + "}")
                        .orFail())
                .contains("- name: rest\n      port: 8082\n      nodePort: 31398\n");
    }

    @Test
    void valuesAsWindowsSavesThemAreRead() throws Exception {
        assertThat(render("\uFEFFbrokers: 4\r\nvoters: 3\r\n").orFail()).contains("replicas: 4\n");
    }

    @Test
    void theBrokersPreferDifferentNodesBesideTheUsersOwnAffinity() throws Exception {
        assertThat(render(
                                "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 7}]}}")
                        .orFail())
                .containsPattern(
                        "affinity: .*\"weight\":7.*\"topologyKey\":\"kubernetes.io/hostname\"},\"weight\":100");
    }

    @Test
    void aPodIsReadyOnlyAfterThePause() throws Exception {
        assertThat(render("{}").orFail()).contains("successThreshold: 16\n");
        assertThat(render("minReadySeconds: 0").orFail()).contains("successThreshold: 1\n");
    }

    @Test
    void theJobsPodsGetAnnotationsAndLabels() throws Exception {
        assertThat(render(
                                "{podAnnotations: {mesh: 'on', team: a}, jobAnnotations: {mesh: 'off'}, jobLabels: {inject: 'false'}}")
                        .orFail())
                .contains("annotations: {\"mesh\":\"off\",\"team\":\"a\"}", "\"inject\":\"false\"", "mesh: \"on\"");
    }

    @Test
    void openShiftMayChooseTheUser() throws Exception {
        assertThat(render("podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}")
                        .orFail())
                .contains("\"runAsNonRoot\":true")
                .doesNotContain("10001");
    }

    @Test
    void fiveOfSevenBrokersVote() throws Exception {
        assertThat(render("{brokers: 7, voters: 5}").orFail())
                .contains("broker.id=6", ",4@shop-lograft-4.shop-lograft-brokers.logs.svc.cluster.local:7401/7400\n");
    }

    @Test
    void onlyAnUpgradeToFiveVotersHasAJobThatAddsVoters() throws Exception {
        assertThat(render("{brokers: 5, voters: 5}", "--is-upgrade").orFail())
                .contains("- add-voters\n", "- --voters=5\n");
        assertThat(render("{brokers: 5, voters: 5}").orFail()).doesNotContain("add-voters");
        assertThat(render("{brokers: 5}", "--is-upgrade").orFail()).doesNotContain("add-voters");
    }

    @Test
    void settingsKeepTheirDigitsAndBackslashes() throws Exception {
        assertThat(render("""
                settings:
                  log.retention.bytes: 10000000000
                  auto.create.topics.enable: false
                  ssl.principal.mapping.rules: 'RULE:^CN=(\\w+)$/$1/'
                """).orFail())
                .contains(
                        "log.retention.bytes=10000000000\n",
                        "auto.create.topics.enable=false\n",
                        "^CN=(\\\\w+)$/$1/\n");
    }

    @Test
    void theKeysOfABucketAreMountedFromTheirSecret() throws Exception {
        assertThat(render("remoteStorage: {url: 's3://history/shop', endpoint: 'http://store:8333', secret: keys}")
                        .orFail())
                .contains(
                        "remote.storage.url=s3://history/shop\n",
                        "remote.storage.endpoint=http://store:8333\n",
                        "remote.storage.credentials=file:/etc/lograft/remote-storage\n",
                        "{name: remote-storage, mountPath: /etc/lograft/remote-storage,",
                        "{name: remote-storage, secret: {secretName: \"keys\"")
                .doesNotContain("remote.storage.region", "AWS_");
    }

    @Test
    void aContainerInAzureNeedsNoRegion() throws Exception {
        assertThat(render("remoteStorage: {url: 'azure://acme/history/shop', credentials: web-identity}")
                        .orFail())
                .contains(
                        "remote.storage.url=azure://acme/history/shop\n", "remote.storage.credentials=web-identity\n");
    }

    @Test
    void aRoleIsAssumedWithATokenOfTheServiceAccount() throws Exception {
        assertThat(render(
                                "remoteStorage: {url: 's3://history', region: eu-west-1, roleArn: 'arn:aws:iam::1:role/logs'}")
                        .orFail())
                .contains(
                        "remote.storage.region=eu-west-1\n",
                        "remote.storage.credentials=web-identity\n",
                        "{name: AWS_ROLE_ARN, value: \"arn:aws:iam::1:role/logs\"}",
                        "{name: AWS_WEB_IDENTITY_TOKEN_FILE, value: /etc/lograft/remote-storage/token}",
                        "{name: remote-storage, mountPath: /etc/lograft/remote-storage,",
                        "serviceAccountToken: {path: token, audience: sts.amazonaws.com}");
    }

    @Test
    void eachBrokerAdvertisesItsOwnNodePort() throws Exception {
        assertThat(render(
                                "external: {enabled: true, type: NodePort, bootstrapHost: nodes.test, brokerHost: nodes.test}")
                        .orFail())
                .contains(",kafka://nodes.test:31404\n", "nodePort: 31404\n");
    }

    @Test
    void theRegistryIsReachedFromOutsideButTakesNoNodePortUnasked() throws Exception {
        String external = "external: {enabled: true, bootstrapHost: a.test, brokerHost: 'b{id}.test', %s}";
        String port = "- name: registry\n      port: 8081\n";

        assertThat(render(external.formatted("type: LoadBalancer")).orFail()).containsOnlyOnce(port);
        assertThat(render(external.formatted("type: NodePort")).orFail()).doesNotContain(port);
        assertThat(render(external.formatted("type: NodePort, registryNodePort: 31399"))
                        .orFail())
                .containsOnlyOnce(port + "      nodePort: 31399\n");
    }

    @Test
    void anOpenClusterWithoutRacksNeedsNeitherSecretsNorRightsBeyondItsNamespace() throws Exception {
        assertThat(render("{security: {mode: open}, racks: {enabled: false}, monitoring: {serviceMonitor: true}}")
                        .orFail())
                .contains("security.mode=open", "kind: ServiceMonitor")
                .doesNotContain("secret", "ClusterRole", "--node");
    }

    /** The values of the manual's page on SASL. */
    @Test
    void aKeytabComesFromASecretAndOneListenerGoesWithoutTls() throws Exception {
        assertThat(render("""
                        extraSecrets: [kerberos]
                        settings:
                          sasl.plaintext.listeners: 9092
                          sasl.kerberos.keytab: /etc/lograft/secrets/kerberos/kafka.keytab
                        """).orFail())
                .contains(
                        "sasl.plaintext.listeners=9092\n",
                        ",kafka://:9092",
                        "sasl.kerberos.keytab=/etc/lograft/secrets/kerberos/kafka.keytab\n",
                        "mountPath: /etc/lograft/secrets/kerberos,",
                        "advertised.listeners=kafka://shop-lograft-0.shop-lograft-brokers.logs.svc.cluster.local:9092");
    }

    @Test
    void prometheusGetsTheProjectsRulesAndAUser() throws Exception {
        List<String> rules = Files.readAllLines(Shell.ROOT.resolve("config/prometheus/lograft-rules.yml"));
        assertThat(render("monitoring: {rules: true, serviceMonitor: true}").orFail())
                .contains(rules)
                .contains("--users=admin,prometheus", "name: shop-lograft-user-prometheus", "- viewer\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"declare:", "declare: |"})
    void theJobGetsADeclarationFromAMapOrAText(String key) throws Exception {
        String rendered = render(key + """

                          topics: [{name: "1.10", config: {retention.bytes: 10000000000}}]
                          roles: [{name: shop, members: ["Group:/a&b"]}]
                        """).orFail();
        String quoted = rendered.replaceFirst("(?s).*\n  declare.yaml: ([^\n]*).*", "$1");
        Declarations declared = new DeclarationParser()
                .add("declare.yaml", directory, JsonTrees.text(JsonTrees.parse(quoted)))
                .declarations();
        assertThat(declared.topics().getFirst().name()).isEqualTo("1.10");
        assertThat(Declarations.plain(declared.topics().getFirst().config()))
                .containsEntry("retention.bytes", "10000000000");
        assertThat(declared.access().getFirst().value()).isEqualTo(new RoleMember("shop", "Group:/a&b"));
        assertThat(rendered)
                .containsPattern("(?s)name: (shop-lograft-declare-\\w{8})\n.*- apply\n.*configMap: \\{name: \\1}")
                .doesNotContain("--prune");
    }

    @Test
    void eachChangeOfTheDeclarationOrItsOptionsMakesANewJob() throws Exception {
        String topic = "declare: {topics: [{name: a}]}";
        String pruned = render(topic + "\ndeclareOptions: {prune: true, deleteTopics: true}")
                .orFail();
        assertThat(pruned).contains("- --prune\n", "- --delete-topics\n");
        assertThat(List.of(
                        pruned,
                        render(topic).orFail(),
                        render("declare: {topics: [{name: b}]}").orFail()))
                .map(objects ->
                        objects.replaceFirst("(?s).*kind: Job\nmetadata:\n  name: (shop-lograft-declare-\\w+).*", "$1"))
                .allMatch(name -> name.startsWith("shop-lograft-declare-"))
                .doesNotHaveDuplicates();
        assertThat(render("{}").orFail()).doesNotContain("declare");
    }

    @Test
    void theChartHasTheProjectsVersion() throws IOException {
        String version = Files.readString(Shell.ROOT.resolve("pom.xml")).split("</?version>", -1)[1];
        assertThat(Files.readAllLines(CHART.resolve("Chart.yaml")))
                .contains("version: " + version, "appVersion: " + version);
    }

    private Shell.Result render(String values, String... options) throws IOException, InterruptedException {
        String file =
                Files.writeString(directory.resolve("values.yaml"), values).toString();
        Stream<String> command = Stream.of("helm", "template", "shop", CHART.toString(), "-n", "logs", "-f", file);
        return Shell.inRoot()
                .run(
                        Duration.ofMinutes(1),
                        Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }
}
