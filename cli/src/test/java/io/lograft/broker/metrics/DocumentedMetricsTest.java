package io.lograft.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Whoever writes an alert looks metrics up in one page; it has all of them, and the alerts have no others. */
class DocumentedMetricsTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern METRIC = Pattern.compile("\\blograft_[a-z_]+");
    private static final Pattern ALERT = Pattern.compile("\\bLograft[A-Z][A-Za-z]+");

    private static Set<String> found(Pattern pattern, String file) throws IOException {
        return pattern.matcher(Files.readString(ROOT.resolve(file)))
                .results()
                .map(result -> result.group())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void thePageHasEachMetricAndNoOther() throws IOException {
        Path page = ROOT.resolve("docs/reference/metrics.md");
        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.writeString(page, MetricReference.page());
        }
        assertThat(page).as("rewrite it with -Dlograft.rewrite=true").hasContent(MetricReference.page());
    }

    @Test
    void eachAlertIsExplainedAndAsksForMetricsThatThereAre() throws IOException {
        String rules = "config/prometheus/lograft-rules.yml";
        assertThat(found(ALERT, rules)).isNotEmpty().isEqualTo(found(ALERT, "docs/reference/alerts.md"));
        assertThat(found(METRIC, "docs/reference/metrics.md"))
                .containsAll(baseNames(rules))
                .containsAll(baseNames("config/grafana/dashboards/lograft.json"));
    }

    /** Without the suffixes that counters and histograms get. */
    private static List<String> baseNames(String file) throws IOException {
        return found(METRIC, file).stream()
                .map(name -> name.replaceFirst("_(total|bucket|count|sum|max)$", ""))
                .toList();
    }
}
