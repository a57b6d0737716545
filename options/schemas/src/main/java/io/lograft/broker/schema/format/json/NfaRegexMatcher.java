package io.lograft.broker.schema.format.json;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Matches a JSON Schema regular expression against one text by simulating an NFA. It neither backtracks nor needs a
 * stack that grows with the text. It supports look-ahead and look-behind, which RE2J lacks, but no back references.
 */
final class NfaRegexMatcher {
    private static final int STATES_MAX = 100_000;
    private static final Pattern QUANTIFIER = Pattern.compile("(?:([*+?])|\\{(\\d+)(,?)(\\d*)})\\??");
    private static final int ENDLESS = -1;

    /** Thrown if the pattern uses an unsupported feature, or needs too many states or steps. */
    static final class Unmatchable extends RuntimeException {
        private static final long serialVersionUID = 1;

        Unmatchable() {
            super(null, null, false, false);
        }
    }

    /**
     * An NFA state that consumes a character, tests the position, or has only empty transitions. One without successors
     * is the accepting state.
     */
    private static final class Node {
        private final List<Node> next = new ArrayList<>(2);
        private IntPredicate takes;
        private IntPredicate holdsAt;
        private long visitedIn;
    }

    /** A part of the pattern. It makes new nodes for each repetition. */
    private interface Piece {
        Node before(Node next);
    }

    private final Deque<String> tokens;
    private final String text;
    private int nodeCount;
    private long roundCount;
    private long stepsLeft;

    private NfaRegexMatcher(List<String> tokens, String text, long stepsMax) {
        this.tokens = new ArrayDeque<>(tokens);
        this.text = text;
        this.stepsLeft = stepsMax;
    }

    /** The tokens are those of {@link EcmaRegexTranslator}, for a valid pattern. */
    static boolean finds(List<String> tokens, String text, long stepsMax) {
        NfaRegexMatcher automaton = new NfaRegexMatcher(tokens, text, stepsMax);
        return !automaton.ends(automaton.choice(false), false).isEmpty();
    }

    /** Reads up to the closing parenthesis. */
    private Piece choice(boolean isBackward) {
        List<Piece> branches = new ArrayList<>();
        do {
            List<Piece> row = new ArrayList<>();
            while (!tokens.isEmpty()
                    && !tokens.getFirst().equals("|")
                    && !tokens.getFirst().equals(")")) {
                row.add(repeated(atom(tokens.removeFirst(), isBackward)));
            }
            branches.add(next -> {
                Node first = next;
                for (Piece piece : isBackward ? row : row.reversed()) {
                    first = piece.before(first);
                }
                return first;
            });
        } while ("|".equals(tokens.pollFirst()));
        return next -> node(branches.stream().map(branch -> branch.before(next)).toArray(Node[]::new));
    }

    private Piece atom(String token, boolean isBackward) {
        if (token.startsWith("[")) {
            Matcher one = Pattern.compile(token).matcher("");
            return next -> {
                Node node = node(next);
                node.takes =
                        character -> one.reset(Character.toString(character)).matches();
                return node;
            };
        }
        return switch (token.startsWith("(?<g") ? "(" : token) {
            case "(", "(?:" -> choice(isBackward);
            case "^", "\\A" -> test(position -> position == 0);
            case "\\z" -> test(position -> position == text.length());
            case "\\b" -> test(position -> isWord(position - 1) != isWord(position));
            case "\\B" -> test(position -> isWord(position - 1) == isWord(position));
            case "(?=", "(?!", "(?<=", "(?<!" -> {
                // One pass from the end of the text finds all positions at which a look-ahead matches.
                boolean isAhead = !token.contains("<");
                BitSet matches = ends(choice(isAhead), isAhead);
                yield test(position -> matches.get(position) == token.endsWith("="));
            }
            default -> throw new Unmatchable();
        };
    }

    private Piece test(IntPredicate holdsAt) {
        return next -> {
            Node node = node(next);
            node.holdsAt = holdsAt;
            return node;
        };
    }

    private boolean isWord(int position) {
        char character = (position >= 0 && position < text.length()) ? text.charAt(position) : ' ';
        return character == '_' || (character < 0x80 && Character.isLetterOrDigit(character));
    }

    private Piece repeated(Piece piece) {
        Matcher count = QUANTIFIER.matcher(tokens.isEmpty() ? "" : tokens.getFirst());
        if (!count.matches()) {
            return piece;
        }
        tokens.removeFirst();
        if (count.group(1) != null) {
            return repeated(
                    piece, count.group(1).equals("+") ? 1 : 0, count.group(1).equals("?") ? 1 : ENDLESS);
        }
        int min = Integer.parseInt(count.group(2));
        int max =
                count.group(3).isEmpty() ? min : count.group(4).isEmpty() ? ENDLESS : Integer.parseInt(count.group(4));
        return repeated(piece, min, max >= text.length() ? ENDLESS : max);
    }

    private Piece repeated(Piece piece, int min, int max) {
        return next -> {
            Node first = node(next);
            if (max == ENDLESS) {
                first.next.add(piece.before(first));
            }
            for (int optional = min; optional < max; optional++) {
                first = node(piece.before(first), next);
            }
            for (int needed = 0; needed < min; needed++) {
                first = piece.before(first);
            }
            return first;
        };
    }

    private Node node(Node... next) {
        nodeCount += Math.max(1, next.length);
        if (nodeCount > STATES_MAX) {
            throw new Unmatchable();
        }
        Node node = new Node();
        Collections.addAll(node.next, next);
        return node;
    }

    /** The positions at which a match ends, wherever it began. */
    private BitSet ends(Piece pattern, boolean isBackward) {
        Node start = pattern.before(node());
        BitSet ends = new BitSet();
        Deque<Node> open = new ArrayDeque<>();
        int position = isBackward ? text.length() : 0;
        while (true) {
            open.add(start);
            List<Node> taking = follow(open, position, ends);
            if (position == (isBackward ? 0 : text.length())) {
                return ends;
            }
            int character = isBackward ? text.codePointBefore(position) : text.codePointAt(position);
            position += (isBackward ? -1 : 1) * Character.charCount(character);
            for (Node node : taking) {
                if (node.takes.test(character)) {
                    open.addAll(node.next);
                }
            }
        }
    }

    /** Follows all transitions that consume no character. Returns the states that need one. */
    private List<Node> follow(Deque<Node> open, int position, BitSet ends) {
        long round = ++roundCount;
        List<Node> taking = new ArrayList<>();
        for (Node node = open.poll(); node != null; node = open.poll()) {
            if (--stepsLeft < 0) {
                throw new Unmatchable();
            }
            if (node.visitedIn == round) {
                continue;
            }
            node.visitedIn = round;
            if (node.next.isEmpty()) {
                ends.set(position);
            } else if (node.takes != null) {
                taking.add(node);
            } else if (node.holdsAt == null || node.holdsAt.test(position)) {
                open.addAll(node.next);
            }
        }
        return taking;
    }
}
