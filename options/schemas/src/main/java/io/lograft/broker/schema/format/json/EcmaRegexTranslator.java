package io.lograft.broker.schema.format.json;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates a regular expression from ECMAScript syntax, which JSON Schema uses, into a list of tokens in the JDK's
 * syntax. A token that matches one character is always written as a character class, {@code [...]}. Common extensions
 * such as {@code (?i)} and {@code [[:alpha:]]} work too.
 */
final class EcmaRegexTranslator {
    private static final String ESCAPE =
            "\\\\(?:[pPux]\\{[\\w=]++}|[pP][A-Z]|u[dD][89abAB]\\p{XDigit}{2}\\\\u\\p{XDigit}{4}|u\\p{XDigit}{4}"
                    + "|x\\p{XDigit}{2}|c[A-Za-z]|k<[\\w$]++>|0[0-7]{0,2}|\\d++|.)";
    private static final Pattern TOKEN =
            Pattern.compile("(?s)\\\\Q.*?(?:\\\\E|\\z)|" + ESCAPE + "|\\[(?:\\[:[a-z]++:]|\\\\.|[^]\\\\])*+]?"
                    + "|\\(\\?(?:<?[=!]|>|P?<[\\w$]++>|[a-zA-Z-]*+[:)])|(?:[*+?]|\\{\\d++(?:,\\d*+)?})[?+]?|.");
    private static final Pattern MEMBER = Pattern.compile("(?s)" + ESCAPE + "|\\[:[a-z]++:]|.");
    private static final Pattern DOT_TAKES_ALL = Pattern.compile("\\(\\?[a-z]*s[a-z]*[:)]");
    private static final Pattern MULTILINE = Pattern.compile("\\(\\?[a-z]*m[a-z]*[:)]");
    private static final String SPACES = "\\t-\\r\\p{Z}\\x{FEFF}";
    private static final String ALL = "\\x{0}-\\x{10FFFF}";

    /** The JDK knows Unicode's general categories only by their short names. */
    private static final Map<String, String> CATEGORIES = Stream.of("""
            L=Letter LC=Cased_Letter Lu=Uppercase_Letter Ll=Lowercase_Letter Lt=Titlecase_Letter Lm=Modifier_Letter
            Lo=Other_Letter M=Mark M=Combining_Mark Mn=Nonspacing_Mark Mc=Spacing_Mark Me=Enclosing_Mark N=Number
            Nd=Decimal_Number Nd=digit Nl=Letter_Number No=Other_Number P=Punctuation P=punct Pc=Connector_Punctuation
            Pd=Dash_Punctuation Ps=Open_Punctuation Pe=Close_Punctuation Pi=Initial_Punctuation Pf=Final_Punctuation
            Po=Other_Punctuation S=Symbol Sm=Math_Symbol Sc=Currency_Symbol Sk=Modifier_Symbol So=Other_Symbol
            Z=Separator Zs=Space_Separator Zl=Line_Separator Zp=Paragraph_Separator C=Other Cc=Control Cc=cntrl
            Cf=Format Cs=Surrogate Co=Private_Use Cn=Unassigned all=Any""".split("\\s+", -1))
            .map(pair -> pair.split("=", -1))
            .collect(Collectors.toUnmodifiableMap(pair -> pair[1], pair -> pair[0]));

    private EcmaRegexTranslator() {}

    static List<String> tokens(String expression) {
        String dot = DOT_TAKES_ALL.matcher(expression).find() ? "." : "[^\\n\\r\\x{2028}\\x{2029}]";
        String end = MULTILINE.matcher(expression).find() ? "$" : "\\z";
        return TOKEN.matcher(expression)
                .results()
                .map(MatchResult::group)
                .map(token -> switch (token.charAt(0)) {
                    case '.' -> dot;
                    case '$' -> end;
                    case '^', '|', ')', '*', '+', '?' -> token;
                    case '{' -> token.length() > 1 ? token : "[\\{]";
                    case '(' -> token.matches(".*<.+>") ? "(?" + groupName(token) : token;
                    case '[' -> characterClass(token);
                    default ->
                        token.startsWith("\\k<")
                                ? "\\k" + groupName(token)
                                : token.matches("(?s)\\\\([bBAzZQ1-9].*)?") ? token : "[" + member(token) + "]";
                })
                .toList();
    }

    /** The JDK allows only letters and digits. */
    private static String groupName(String token) {
        return "<g"
                + HexFormat.of().formatHex(token.substring(token.indexOf('<')).getBytes(StandardCharsets.UTF_8)) + ">";
    }

    private static String characterClass(String token) {
        boolean isNegated = token.startsWith("[^");
        Deque<String> members = MEMBER.matcher(token.substring(isNegated ? 2 : 1))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(ArrayDeque::new));
        if (!"]".equals(members.pollLast())) {
            throw new IllegalArgumentException("a [ is not closed");
        }
        if (members.isEmpty()) {
            return (isNegated ? "[" : "[^") + ALL + "]";
        }
        StringBuilder translated = new StringBuilder(isNegated ? "[^" : "[");
        while (!members.isEmpty()) {
            String first = member(members.removeFirst());
            translated.append(first);
            if (members.size() > 1 && members.getFirst().equals("-")) {
                members.removeFirst();
                String last = member(members.removeFirst());
                translated
                        .append((first.startsWith("[") || last.startsWith("[")) ? "\\-" : "-")
                        .append(last);
            }
        }
        return translated.append(']').toString();
    }

    /** One character, or a set of them in brackets. */
    private static String member(String token) {
        if (token.startsWith("[:")) {
            return token.equals("[:word:]")
                    ? "[\\w]"
                    : "[\\p{ASCII}&&\\p{Is" + token.substring(2, token.length() - 2) + "}]";
        }
        if (!token.startsWith("\\")) {
            return literal(token.codePointAt(0));
        }
        char letter = token.charAt(1);
        if (token.length() == 2 && "pPuxc".indexOf(letter) >= 0) {
            return literal(letter);
        }
        return switch (letter) {
            case 's' -> "[" + SPACES + "]";
            case 'S' -> "[^" + SPACES + "]";
            case 'd', 'D', 'w', 'W', 'h', 'H' -> "[" + token + "]";
            case 'p', 'P' ->
                "[\\" + letter + "{" + property(token.substring(2).replaceAll("[{}]|General_Category=|gc=", "")) + "}]";
            case 'u', 'x', 't', 'n', 'r', 'f' -> token.replace("u{", "x{");
            case 'v' -> literal(0x0B);
            case 'b' -> literal('\b');
            case 'c' -> literal(token.charAt(2) % 32);
            case '0', '1', '2', '3' -> literal(Integer.parseInt(token.substring(1), 8));
            default -> literal(token.codePointAt(1));
        };
    }

    private static String property(String name) {
        return CATEGORIES.getOrDefault(name, name.matches(".*=.*|(Is|In|java)[A-Z].*|Punct") ? name : "Is" + name);
    }

    private static String literal(int codePoint) {
        return "\\x{" + Integer.toHexString(codePoint) + "}";
    }
}
