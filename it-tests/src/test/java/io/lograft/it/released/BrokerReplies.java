package io.lograft.it.released;

import io.lograft.cli.Main;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What programs read of a broker: the JSON replies of commands, and the metrics. */
final class BrokerReplies {
    /** Each finds what those before it have made, on a broker that opened the data of the last {@link Release}. */
    private static final String COMMANDS = """
        topic create made -p 1 -r 1 -c retention.ms=3600000
        topic list
        topic alter made -c retention.ms=7200000
        topic add-partitions made --to 2
        topic elect-leader made --partition 0
        topic describe made
        perf produce made --records 200 --size 100
        perf consume made --records 100
        perf latency made --rate 100 --duration 1 --warm-up 0
        perf join --runs 1
        produce made
        consume trimmed --from-beginning --max-messages 2
        consume trimmed --group readers --from-beginning --max-messages 2
        topic delete-records made --partition 0 --before 1
        group list
        group describe billing
        group reset-offsets billing --topic codec-zstd --to-earliest
        group delete billing
        partition reassign plan --topic made --brokers 1
        partition reassign status
        cluster describe
        cluster health
        metadata status
        broker list
        broker fence-status
        broker log-dirs
        log dump {log}/table-0
        log dump --verify {log}/trimmed-0
        topic delete made
        topic describe ledger
        partition explain ledger:0
        storage status --partitions
        storage check
        storage verify
        transaction list
        transaction describe books
        queue create more --topic jobs
        queue alter more --attempts 7
        queue list
        queue describe work
        queue reset more --to-latest
        queue redrive more
        queue delete more
        mirror list
        schema list
        schema describe orders-value
        schema describe --id 3
        schema config orders-value
        schema delete clicks-value
        cluster balance status
        broker config --set topic.policy.partitions.min=2
        topic violations
        broker config --remove topic.policy.partitions.min
        topic describe renamed
        cluster backup
        topic describe majority --all-settings
        broker config 1
        metadata resume-deletions
        cluster health --probe
        apply --dry-run {release}/team.yaml
        apply {release}/team.yaml
        export
        """;

    /** These metrics come with the first collection of garbage, whenever that is. */
    private static final String OF_COLLECTIONS = "jvm_gc_pause";

    private static final Pattern SAMPLE = Pattern.compile("([a-zA-Z_:]\\w*)(?:\\{(.*)})? \\S+");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*\"");

    private BrokerReplies() {}

    /** The fields of the reply to each command. */
    static Map<String, Map<String, String>> commands(Release release, String bootstrap, Path logDirectory) {
        Map<String, Map<String, String>> replies = new LinkedHashMap<>();
        COMMANDS.lines().forEach(command -> {
            String line = command.replace("{log}", logDirectory.toString())
                    .replace("{release}", release.file("").toString());
            replies.put(command, JsonShape.of(reply(bootstrap, line)));
        });
        return replies;
    }

    private static String reply(String bootstrap, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] arguments = ("--bootstrap " + bootstrap + " --output json " + command).split(" ");
        InputStream input = System.in;
        System.setIn(InputStream.nullInputStream());
        try {
            Main.run(
                    arguments,
                    Map.of(),
                    new PrintStream(out, true, StandardCharsets.UTF_8),
                    new PrintStream(err, true, StandardCharsets.UTF_8));
            if (out.size() == 0) {
                throw new AssertionError(command + " replied nothing: " + err.toString(StandardCharsets.UTF_8));
            }
        } finally {
            System.setIn(input);
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    /** Each metric with the names of its labels. */
    static SortedSet<String> metrics(String httpAddress) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + httpAddress + "/metrics"))
                .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request, HttpResponse.BodyHandlers.ofLines())
                    .body()
                    .map(SAMPLE::matcher)
                    .filter(Matcher::matches)
                    .filter(sample -> !sample.group(1).startsWith(OF_COLLECTIONS))
                    .map(sample -> sample.group(1) + labels(sample.group(2)))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private static String labels(String labels) {
        if (labels == null) {
            return "";
        }
        return LABEL.matcher(labels)
                .results()
                .map(label -> " " + label.group(1))
                .sorted(Comparator.naturalOrder())
                .collect(Collectors.joining());
    }
}
