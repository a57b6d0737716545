package io.lograft.it.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * What one XML report of Surefire or Failsafe says.
 *
 * @param name the full name of the class, or for a nested class that of the class around it
 */
record ClassResult(String name, boolean isSecondAttempt, double seconds, List<Case> cases) {
    enum Outcome {
        PASSED,
        /** The test has failed, and passed when Failsafe repeated it. */
        FLAKY,
        SKIPPED,
        FAILED
    }

    /** @param reason why the test has failed or was skipped */
    record Case(String name, Outcome outcome, String reason) {}

    static ClassResult read(Path file) throws IOException {
        try {
            Element suite = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(file.toFile())
                    .getDocumentElement();
            return new ClassResult(
                    file.getFileName().toString().replaceAll("^TEST-|([$-].*)?\\.xml$", ""),
                    file.toString().endsWith("-again.xml"),
                    Double.parseDouble(suite.getAttribute("time").replace(",", "")),
                    children(suite, "testcase").map(ClassResult::caseOf).toList());
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot read the report " + file, e);
        }
    }

    private static Case caseOf(Element test) {
        return caseWith(test, "failure", Outcome.FAILED)
                .or(() -> caseWith(test, "error", Outcome.FAILED))
                .or(() -> caseWith(test, "skipped", Outcome.SKIPPED))
                .or(() -> caseWith(test, "flakyFailure", Outcome.FLAKY))
                .or(() -> caseWith(test, "flakyError", Outcome.FLAKY))
                .orElse(new Case(test.getAttribute("name"), Outcome.PASSED, ""));
    }

    /** The reason is an attribute, or else the start of a stack trace. */
    private static Optional<Case> caseWith(Element test, String child, Outcome outcome) {
        return children(test, child)
                .findFirst()
                .map(found -> found.hasAttribute("message")
                        ? found.getAttribute("message")
                        : found.getTextContent().split("\n\tat ", 2)[0])
                .map(reason -> new Case(test.getAttribute("name"), outcome, reason.strip()));
    }

    private static Stream<Element> children(Element parent, String name) {
        NodeList found = parent.getElementsByTagName(name);
        return IntStream.range(0, found.getLength()).mapToObj(i -> (Element) found.item(i));
    }

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    boolean has(Outcome outcome) {
        return cases.stream().anyMatch(test -> test.outcome() == outcome);
    }
}
