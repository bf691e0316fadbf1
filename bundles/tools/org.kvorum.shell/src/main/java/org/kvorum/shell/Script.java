// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.Serial;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.kvorum.shell.StatementRunner.Mode;
import org.kvorum.shell.Template.Part;

/**
 * Translates the shell's input for Gogo, which runs it. Each statement becomes a call of {@link StatementRunner}. The
 * words of Kvorum's commands become a {@link Template}, because Gogo would remove the quotes of {@code {"x":1}}, and
 * give a meaning to {@code null}, {@code *} and brackets.
 *
 * <p>Spaces separate these words, and quotes count only around a whole word or the value of {@code --flag=}. At the
 * prompt, an operator counts only as its own word, except for a semicolon before a command, and parentheses only with a
 * space inside. In blocks and files, they always count.
 */
final class Script {
    private static final char END = 0;
    private static final Pattern OPERATOR = Pattern.compile("\\|[|&]?|&&|&(?!>)|;");
    private static final Pattern TYPED_END = Pattern.compile("(?:\\|[|&]?|&&?|;|#)(?!\\S)");
    private static final Pattern BETWEEN_COMMANDS = Pattern.compile(";[ \\t]++[A-Za-z_$]");
    private static final Pattern REDIRECTION = Pattern.compile("\\d?>&\\d|[\\d&]?>>?|<<<|\\d?<");
    private static final Pattern TYPED_REDIRECTION = Pattern.compile("(?:2>&1|[2&]?>>?|<<<|<)(?!\\S)");
    private static final Pattern HERE_DOCUMENT = Pattern.compile("<<(-?) ?([A-Z]+)[ \\t]*\\r?(?:\\n|\\z)");
    private static final Pattern COMMENT = Pattern.compile("(?:#|//)[^\\n]*|/\\*(?s:.*?)\\*/");
    private static final Pattern BLANKS = Pattern.compile("(?:[ \\t\\r]|\\\\\\r?\\n)++");
    private static final Pattern NAME =
            Pattern.compile("(?!(?:true|false|null)\\b)[A-Za-z_][\\w:.-]*+(?![^\\s;|&<>)}])");
    private static final Pattern ASSIGNMENT = Pattern.compile("([A-Za-z_.][\\w.-]*+)[ \\t]*=");
    private static final Pattern OPENING_QUOTE = Pattern.compile("(--[a-z-]+=)?(['\"])");
    private static final Pattern TYPED_VARIABLE = Pattern.compile("\\$(?:[A-Za-z_]\\w*|\\{[A-Za-z_][\\w.]*})");
    private static final Pattern VARIABLE = Pattern.compile("\\$(?:[A-Za-z_]\\w*|\\d|\\{[^\\s{}]+})");
    private static final Pattern NESTED = Pattern.compile("[$%]?\\(");
    private static final Pattern TYPED_NESTED = Pattern.compile("[$%]?\\((?=[^\\s)]*\\s[^\\n]*\\))");

    /** A variable or a nested command as an argument in another shell: its user asks Gogo to evaluate. */
    private static final Pattern EVALUATED = Pattern.compile("\\s([^\\s'\"{]*\\$\\w|\\$[{(]|\\(|\"[^\"]*\\$)");

    /** After these commands, {@code =} is a key or a text, and no assignment. */
    private static final Set<String> WITH_TEXT = Set.of("put", "get", "del", "watch", "history", "echo", "grep");

    private final String text;
    private final String file;
    private final Predicate<String> own;
    private final List<Template> templates = new ArrayList<>();
    private int at;
    private int depth;
    private int line = 1;
    private int lineCountedTo;

    private Script(String text, String file, Predicate<String> own) {
        this.text = text;
        this.file = file;
        this.own = own;
        this.at = text.startsWith("\uFEFF") ? 1 : 0;
    }

    /** The input ends inside a block or a here document. */
    static final class IncompleteException extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;
    }

    /**
     * Returns the program for Gogo.
     *
     * @param file the name for errors; empty for input at the prompt
     * @param own selects the commands whose words are taken as typed
     * @throws ShellException for a syntax error
     * @throws IncompleteException if more lines must follow at the prompt
     */
    static String translate(String text, String file, Predicate<String> own) {
        return new Script(text, file, own).program(END);
    }

    /**
     * Returns the arguments of a command in a job of another Gogo shell. Empty if the job does not have this command
     * exactly once, or uses variables or nested commands.
     */
    static Optional<List<String>> argumentsOf(String command, String job) {
        if (job.startsWith(StatementRunner.NAME) || EVALUATED.matcher(job).find()) {
            return Optional.empty();
        }
        var script = new Script(job, "", word -> word.equals(command) || word.equals(KvorumCommands.SCOPE + command));
        script.program(END);
        return script.templates.size() == 1
                ? Optional.of(script.templates.getFirst().typed()).map(words -> words.subList(1, words.size()))
                : Optional.empty();
    }

    private enum Kind {
        OWN,
        COMMAND,
        EXPRESSION,
        ASSIGNMENT
    }

    private record Statement(Kind kind, String words, String redirections, String location) {}

    private String program(char closer) {
        int start = at;
        var program = new StringBuilder();
        depth += closer == END ? 0 : 1;
        for (boolean more = hasStatement(closer, start); more; ) {
            var statement = statement();
            var operator = take(OPERATOR).map(MatchResult::group).orElse(";");
            more = hasStatement(closer, start);
            boolean last = !more && operator.equals(";");
            program.append(render(statement, operator, last)).append(last ? "" : " " + operator + " ");
        }
        depth -= closer == END ? 0 : 1;
        return program.toString();
    }

    /** Skips to the next statement, or past the end of the block. */
    private boolean hasStatement(char closer, int start) {
        do {
            take(BLANKS);
        } while (take(COMMENT).isPresent() || take('\n') || take(';'));
        if (at == text.length() && closer != END) {
            throw unclosed(start, closer == '}', "a bracket is not closed");
        }
        return at < text.length() && (closer == END || !take(closer));
    }

    private String render(Statement statement, String operator, boolean last) {
        boolean toFile = statement.redirections().matches("(?s)( \\d?< \\S+)* &?>>? .*");
        boolean passedOn = toFile || operator.equals("|") || operator.equals("|&");
        boolean isValue = depth > 0 && last && !passedOn;
        var modes = EnumSet.noneOf(Mode.class);
        boolean prints = switch (statement.kind()) {
            case OWN, COMMAND -> !isValue;
            case EXPRESSION -> passedOn || !isStrict();
            case ASSIGNMENT -> false;
        };
        add(modes, Mode.PRINT, prints);
        add(modes, Mode.VALUE, isValue);
        add(modes, Mode.FILE, toFile);
        add(modes, Mode.STRICT, isStrict());
        add(modes, Mode.TOLERANT, operator.equals("||"));
        boolean needsRunner = prints || modes.contains(Mode.TOLERANT) || (depth == 0 && !file.isEmpty());
        return switch (statement.kind()) {
                    case OWN, COMMAND -> call(statement, modes);
                    case EXPRESSION, ASSIGNMENT ->
                        needsRunner
                                ? StatementRunner.call(modes, statement.location(), "{ " + statement.words() + " }")
                                : statement.words();
                }
                + statement.redirections();
    }

    private static String call(Statement statement, Set<Mode> modes) {
        add(modes, Mode.TEMPLATE, statement.kind() == Kind.OWN);
        return StatementRunner.call(modes, statement.location(), statement.words());
    }

    private static void add(Set<Mode> modes, Mode mode, boolean condition) {
        if (condition) {
            modes.add(mode);
        }
    }

    private Statement statement() {
        var location = location(at);
        var assigned = peek(ASSIGNMENT).filter(found -> !WITH_TEXT.contains(found.group(1)));
        if (assigned.isEmpty()) {
            return command(location);
        }
        at = assigned.get().end();
        take(BLANKS);
        var name = peek(NAME);
        var value = command(location);
        // as in Gogo, a single word is a string
        var words = name.isPresent() && text.substring(name.get().end(), at).isBlank()
                ? name.get().group()
                : name.isEmpty()
                        ? value.words()
                        : call(value, isStrict() ? EnumSet.of(Mode.VALUE, Mode.STRICT) : EnumSet.of(Mode.VALUE));
        return new Statement(Kind.ASSIGNMENT, assigned.get().group(1) + " = " + words, value.redirections(), location);
    }

    private Statement command(String location) {
        var name = peek(NAME).map(MatchResult::group);
        var kind = name.isEmpty() ? Kind.EXPRESSION : own.test(name.get()) ? Kind.OWN : Kind.COMMAND;
        boolean typed = kind == Kind.OWN && !isStrict();
        var ownWords = new ArrayList<List<Part>>();
        var words = new ArrayList<String>();
        var redirections = new StringBuilder();
        while (hasWord(kind, typed)) {
            var document = take(HERE_DOCUMENT);
            if (document.isPresent()) {
                redirections.append(hereDocument(document.get()));
                break;
            }
            var redirection = take(typed ? TYPED_REDIRECTION : REDIRECTION).map(MatchResult::group);
            if (redirection.isPresent()) {
                take(BLANKS);
                redirections.append(' ').append(redirection.get());
                redirections.append(redirection.get().contains(">&") ? "" : " " + target());
            } else if (kind == Kind.OWN) {
                ownWords.add(ownWord());
            } else {
                words.add(gogoWord());
            }
        }
        if (kind == Kind.OWN) {
            templates.add(new Template(ownWords));
            words.add(templates.getLast().toArguments());
        }
        return new Statement(kind, String.join(" ", words), redirections.toString(), location);
    }

    private boolean hasWord(Kind kind, boolean typed) {
        take(BLANKS);
        // A key may begin with two slashes.
        if (kind != Kind.OWN || (is('#') && (!typed || peek(TYPED_END).isPresent()))) {
            take(COMMENT);
            take(BLANKS);
        }
        return at < text.length()
                && !is('\n')
                && (depth == 0 || !(is(')') || is('}')))
                && peek(typed ? TYPED_END : OPERATOR).isEmpty();
    }

    private String target() {
        if (at == text.length() || is('\n') || peek(OPERATOR).isPresent()) {
            throw error(at, "a file name must follow > and <");
        }
        return gogoWord();
    }

    private String hereDocument(MatchResult opening) {
        var closing = Pattern.compile("(?m)^" + (opening.group(1).isEmpty() ? "" : "\\t*") + opening.group(2) + "$")
                .matcher(text);
        if (!closing.find(at)) {
            throw unclosed(opening.start(), true, "the line " + opening.group(2) + " is missing");
        }
        var body = text.substring(at, closing.start()).replace("\r\n", "\n");
        at = closing.end();
        return " <<" + opening.group(1) + " " + opening.group(2) + "\n" + body + opening.group(2) + "\n";
    }

    /** Reads a word by Gogo's rules, and translates the statements in it. */
    private String gogoWord() {
        int start = at;
        if (is('{') && (at + 1 == text.length() || Character.isWhitespace(text.charAt(at + 1)))) {
            at++;
            return "{ " + program('}') + " }";
        }
        if (take('(')) {
            return "( " + program(')') + " )";
        }
        if (take('[')) {
            var items = new StringBuilder("[");
            while (hasStatement(']', start)) {
                items.append(' ').append(element(gogoWord()));
            }
            return items + " ]";
        }
        while (at < text.length() && " \t\r\n;|&<>)}[]".indexOf(text.charAt(at)) < 0) {
            skipUnit();
        }
        if (at == start) {
            throw error(at, "unexpected " + text.charAt(at));
        }
        return text.substring(start, at);
    }

    /** Quotes an element of a list that Gogo would change by taking it for a number, such as 007 or the ID 12d. */
    private static String element(String word) {
        try {
            var number = Double.valueOf(word);
            return word.equals(number.toString()) || word.equals(Long.toString(number.longValue()))
                    ? word
                    : "'" + word + "'";
        } catch (NumberFormatException noNumber) {
            return word;
        }
    }

    /** Skips a character, an escape, or everything up to the closing quote or bracket. */
    private void skipUnit() {
        int start = at;
        char first = text.charAt(at++);
        int kind = "'\"({".indexOf(first);
        if (first == '\\') {
            at = Math.min(at + 1, text.length());
        } else if (kind >= 0) {
            while (!take("'\")}".charAt(kind))) {
                if (at == text.length()) {
                    throw error(start, "a bracket or a quote is not closed");
                } else if (kind > 1 || (first == '"' && is('\\'))) {
                    skipUnit();
                } else {
                    at++;
                }
            }
        }
    }

    private List<Part> ownWord() {
        int start = at;
        var parts = new ArrayList<Part>();
        var literal = new StringBuilder();
        var opening = take(OPENING_QUOTE);
        char quote = opening.map(found -> found.group(2).charAt(0)).orElse(END);
        opening.map(found -> found.group(1)).ifPresent(literal::append);
        for (int brackets = 0; quote == END ? !endsWord(brackets) : !take(quote); ) {
            if (at == text.length()) {
                throw error(start, "the closing quote " + quote + " is missing");
            }
            var evaluated = quote == '\'' ? Optional.<Part>empty() : evaluated(at == start);
            if (evaluated.isPresent()) {
                parts.addAll(List.of(Part.literal(literal.toString()), evaluated.get()));
                literal.setLength(0);
                continue;
            }
            if (quote == '"' && (text.startsWith("\\\"", at) || text.startsWith("\\\\", at))) {
                at++;
            }
            brackets += is('(') || is('{') ? 1 : is(')') || is('}') ? -1 : 0;
            literal.append(text.charAt(at++));
        }
        if (!endsWord(0)) {
            throw error(
                    at,
                    "a space must follow the closing quote " + quote
                            + "; to keep quotes in an argument, enclose all of it in the other kind of quotes");
        }
        if (at == start) {
            throw error(at, "unexpected " + text.charAt(at));
        }
        parts.add(Part.literal(literal.toString()));
        return parts;
    }

    private boolean endsWord(int openBrackets) {
        return at == text.length()
                || " \t\r\n".indexOf(text.charAt(at)) >= 0
                || (is(';') && peek(BETWEEN_COMMANDS).isPresent())
                || (isStrict() && openBrackets == 0 && ";|)}".indexOf(text.charAt(at)) >= 0);
    }

    /** Reads a variable, a nested command or an expression. */
    private Optional<Part> evaluated(boolean beginsWord) {
        if (!is('$') && !beginsWord) {
            return Optional.empty();
        }
        int start = at;
        var variable = take(isStrict() ? VARIABLE : TYPED_VARIABLE);
        if (variable.isPresent()) {
            return Optional.of(Part.variable(variable.get().group()));
        }
        if (!(isStrict() || beginsWord)
                || peek(isStrict() ? NESTED : TYPED_NESTED).isEmpty()) {
            return Optional.empty();
        }
        String code;
        if (take('%')) {
            skipUnit();
            code = text.substring(start, at);
        } else {
            take('$');
            code = gogoWord();
        }
        return Optional.of(new Part(text.substring(start, at), code));
    }

    private boolean isStrict() {
        return depth > 0 || !file.isEmpty();
    }

    private boolean is(char wanted) {
        return at < text.length() && text.charAt(at) == wanted;
    }

    private boolean take(char wanted) {
        boolean found = is(wanted);
        at += found ? 1 : 0;
        return found;
    }

    private Optional<MatchResult> peek(Pattern pattern) {
        var matcher = pattern.matcher(text).region(at, text.length());
        return matcher.lookingAt() ? Optional.of(matcher) : Optional.empty();
    }

    private Optional<MatchResult> take(Pattern pattern) {
        var found = peek(pattern);
        found.ifPresent(match -> at = match.end());
        return found;
    }

    /** Returns the beginning of an error message. */
    private String location(int index) {
        if (index < lineCountedTo) {
            line = 1;
            lineCountedTo = 0;
        }
        for (; lineCountedTo < index; lineCountedTo++) {
            line += text.charAt(lineCountedTo) == '\n' ? 1 : 0;
        }
        return file.isEmpty() ? "" : file + ": line " + line + ": ";
    }

    private RuntimeException unclosed(int start, boolean continues, String message) {
        return continues && file.isEmpty() ? new IncompleteException() : error(start, message);
    }

    private ShellException error(int index, String message) {
        return new ShellException(location(index) + message);
    }
}
