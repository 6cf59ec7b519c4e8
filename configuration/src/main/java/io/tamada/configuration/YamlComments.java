package io.tamada.configuration;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.comments.CommentType;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.CommentToken;
import org.yaml.snakeyaml.tokens.Token;

/// Copies the comments of one YAML text into another.
///
/// A comment belongs to the entry on its line, or else to the next one. It is left out if the other
/// text lacks that key. The comment of a list item that has changed goes above the list.
final class YamlComments {

    /// Matches the position after each of YAML's line breaks.
    private static final String LINE_END = "(?<=[\\n\\x{85}\\x{2028}\\x{2029}])";

    /// A key or a list item.
    ///
    /// @param path the keys, and the text of a list item
    /// @param list the path of the list that it is an item of; null for a key
    /// @param folded whether its value is a scalar of several lines
    private record Entry(
            List<String> path, @Nullable List<String> list, int line, boolean folded) {}

    private final List<String> header = new ArrayList<>();
    private final List<String> footer = new ArrayList<>();
    private final Map<Integer, List<String>> above = new HashMap<>();
    private final Map<Integer, String> behind = new HashMap<>();
    private final Map<List<String>, Entry> targets = new HashMap<>();

    private YamlComments() {}

    /// Returns the target with the comments of the source.
    ///
    /// @param target in block style, without comments
    /// @throws org.yaml.snakeyaml.error.YAMLException if a text is not YAML
    static String copy(String source, String target) {
        YamlComments comments = new YamlComments();
        entries(target).forEach(entry -> comments.targets.putIfAbsent(entry.path(), entry));
        NavigableMap<Integer, Entry> sources = new TreeMap<>();
        entries(source).forEach(entry -> sources.putIfAbsent(entry.line(), entry));
        ScannerImpl scanner =
                new ScannerImpl(
                        new StreamReader(source), new LoaderOptions().setProcessComments(true));
        while (!scanner.checkToken(Token.ID.StreamEnd)) {
            if (scanner.getToken() instanceof CommentToken comment
                    && comment.getCommentType() != CommentType.BLANK_LINE) {
                comments.place("#" + comment.getValue(), comment.getStartMark().getLine(), sources);
            }
        }
        return comments.addedTo(target);
    }

    private void place(String comment, int line, NavigableMap<Integer, Entry> sources) {
        Map.Entry<Integer, Entry> next = sources.ceilingEntry(line);
        if (sources.floorKey(line) == null) {
            header.add(comment);
        } else if (next == null) {
            footer.add(comment);
        } else {
            Entry owner = next.getValue();
            Entry same = targets.get(owner.path());
            if (same != null && owner.line() == line && !same.folded()) {
                behind.merge(same.line(), comment, (first, second) -> first + " " + second);
                return;
            }
            Entry target = same == null && owner.list() != null ? targets.get(owner.list()) : same;
            if (target != null) {
                above.computeIfAbsent(target.line(), _ -> new ArrayList<>()).add(comment);
            }
        }
    }

    private String addedTo(String target) {
        StringBuilder text = new StringBuilder();
        header.forEach(comment -> text.append(comment).append('\n'));
        String[] lines = target.split(LINE_END, -1);
        for (int number = 0; number < lines.length; number++) {
            String line = lines[number];
            if (number > 0 && line.matches("\\w+:\\n")) {
                text.append('\n');
            }
            String indent = " ".repeat(line.length() - line.stripLeading().length());
            above.getOrDefault(number, List.of())
                    .forEach(comment -> text.append(indent).append(comment).append('\n'));
            String remark = behind.get(number);
            text.append(remark == null ? line : line.stripTrailing() + "  " + remark + "\n");
        }
        footer.forEach(comment -> text.append(comment).append('\n'));
        return text.toString();
    }

    private static List<Entry> entries(String text) {
        List<Entry> found = new ArrayList<>();
        collect(new Yaml().compose(new StringReader(text)), List.of(), found);
        return found;
    }

    private static void collect(@Nullable Node node, List<String> path, List<Entry> found) {
        if (node instanceof MappingNode mapping) {
            for (NodeTuple pair : mapping.getValue()) {
                add(pair.getKeyNode(), pair.getValueNode(), path, null, found);
            }
        } else if (node instanceof SequenceNode sequence) {
            sequence.getValue().forEach(item -> add(item, item, path, path, found));
        }
    }

    private static void add(
            Node name,
            Node value,
            List<String> parent,
            @Nullable List<String> list,
            List<Entry> found) {
        String step = name instanceof ScalarNode scalar ? scalar.getValue() : "";
        List<String> path = Stream.concat(parent.stream(), Stream.of(step)).toList();
        int line = name.getStartMark().getLine();
        found.add(
                new Entry(
                        path,
                        list,
                        line,
                        value instanceof ScalarNode && value.getEndMark().getLine() > line));
        // An alias may refer to a node that contains it.
        if (!value.isTwoStepsConstruction()) {
            collect(value, path, found);
        }
    }
}
