package io.tamada.configuration;

import io.tamada.configuration.LocatedDocument.EntryLocation;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;

/// Parses YAML 1.1 (`on`, `off`, `yes` and `no` are booleans) into plain values with their source
/// locations.
///
/// Values are built from parser events, so parsing stops as soon as a size or depth limit is
/// exceeded. Every error becomes a finding with a location. A finding never quotes a value, because
/// it could be an unquoted password.
public final class YamlReader {

    /// A deeper value is reported at its ancestor's location. No setting is nested that deeply.
    private static final int PLACES_DEPTH_MAX = 8;

    /// Locations are recorded for this many values only: they use more memory than the values.
    private static final int PLACES_MAX = 10_000;

    private static final String QUOTES =
            "; quote any value that starts with one of * & ! % @ ` or contains ': ' or ' #'";

    private static final Set<Tag> SCALARS =
            Set.of(Tag.STR, Tag.NULL, Tag.BOOL, Tag.INT, Tag.FLOAT, Tag.TIMESTAMP);
    private static final Set<Tag> MAPPINGS = Set.of(Tag.MAP, Tag.SET);
    private static final Set<Tag> SEQUENCES = Set.of(Tag.SEQ, Tag.OMAP, Tag.PAIRS);

    /// An anchored value, and the amount that each alias of it counts toward the limits.
    private record Anchored(@Nullable Object value, long values, long characters, int height) {}

    private final String source;
    private final String text;
    private final Findings findings;
    private final InputLimits limits;
    private final Parser parser;
    private final Map<List<String>, EntryLocation> spots = new HashMap<>();
    private final Map<String, Anchored> anchors = new HashMap<>();
    private final List<String> path = new ArrayList<>();
    private @Nullable Mark position;
    private int depth;
    private int deepest;

    private YamlReader(String source, String text, Findings findings, InputLimits limits) {
        this.source = source;
        this.text = text;
        this.findings = findings;
        this.limits = limits;
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        this.parser = new ParserImpl(new StreamReader(text), options);
    }

    /// Parses a document whose root is a mapping. An empty document produces an empty tree.
    public static LocatedDocument mapping(String source, String text, Findings findings) {
        return mapping(source, text, findings, new InputLimits());
    }

    /// Parses one of several documents that share the limits.
    static LocatedDocument mapping(
            String source, String text, Findings findings, InputLimits limits) {
        return new YamlReader(source, text, findings, limits).document();
    }

    /// Parses any value, without recording locations.
    ///
    /// @return null for a null value, or for a parse error, which is added to the findings
    public static @Nullable Object value(String source, String text, Findings findings) {
        return new YamlReader(source, text, findings, new InputLimits()).read();
    }

    private LocatedDocument document() {
        SourceLocation whole = SourceLocation.of(source);
        return switch (read()) {
            case null -> LocatedDocument.empty(whole);
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> typed = new LinkedHashMap<>();
                map.forEach((key, value) -> typed.put(String.valueOf(key), value));
                yield new LocatedDocument(whole, ConfigDocument.of(typed), spots);
            }
            default -> {
                findings.refuse(
                        new SourceLocation(source, 1, 1),
                        "",
                        "not a mapping; expected lines of the form 'key: value'");
                yield LocatedDocument.empty(whole);
            }
        };
    }

    private @Nullable Object read() {
        try {
            InputLimits.checkText(text);
            return stream();
        } catch (MarkedYAMLException e) {
            findings.refuse(
                    place(e.getProblemMark()),
                    "",
                    "not valid YAML: " + problem(e.getProblem()) + QUOTES);
        } catch (ReaderException e) {
            findings.refuse(
                    placeOfIndex(e.getPosition()),
                    "",
                    "not valid YAML: illegal character (code " + e.getCodePoint() + "); remove it");
        } catch (Unreadable | InputLimits.Exceeded e) {
            findings.refuse(place(position), "", Errors.text(e));
        } catch (YAMLException | IllegalArgumentException _) {
            findings.refuse(place(position), "", "not valid YAML after this position" + QUOTES);
        }
        return null;
    }

    private @Nullable Object stream() {
        next();
        if (next().is(Event.ID.StreamEnd)) {
            return null;
        }
        Object root = node(next());
        next();
        if (!next().is(Event.ID.StreamEnd)) {
            throw new Unreadable("not valid YAML: a second document starts here; remove the ---");
        }
        return root;
    }

    private Event next() {
        Event event = parser.getEvent();
        position = event.getStartMark();
        return event;
    }

    private @Nullable Object node(Event event) {
        if (event instanceof AliasEvent alias) {
            return aliased(alias);
        }
        long valuesBefore = limits.values();
        long charactersBefore = limits.characters();
        int deepestBefore = deepest;
        deepest = depth;
        Object value = event instanceof ScalarEvent scalar ? scalar(scalar) : collection(event);
        if (event instanceof NodeEvent node && node.getAnchor() != null) {
            anchors.put(
                    node.getAnchor(),
                    new Anchored(
                            value,
                            limits.values() - valuesBefore,
                            limits.characters() - charactersBefore,
                            deepest - depth));
        }
        deepest = Math.max(deepest, deepestBefore);
        return value;
    }

    private @Nullable Object aliased(AliasEvent alias) {
        Anchored anchored = anchors.get(alias.getAnchor());
        if (anchored == null) {
            throw new Unreadable("not valid YAML: an undefined or recursive alias" + QUOTES);
        }
        limits.use(anchored.values(), anchored.characters());
        reach(depth + anchored.height());
        return anchored.value();
    }

    private void reach(int level) {
        InputLimits.checkDepth(level);
        deepest = Math.max(deepest, level);
    }

    private @Nullable Object scalar(ScalarEvent scalar) {
        String written = scalar.getValue();
        limits.use(1, written.length());
        if (scalar.getImplicit().canOmitTagInPlainScalar()) {
            return YamlScalars.value(YamlScalars.typeOf(written), written);
        }
        if (Tag.BINARY.getValue().equals(scalar.getTag())) {
            String decoded =
                    new String(Base64.getMimeDecoder().decode(written), StandardCharsets.UTF_8);
            if (Input.isGarbled(decoded)) {
                throw new Unreadable("this binary value is not valid UTF-8");
            }
            return decoded;
        }
        checkTag(scalar.getTag(), SCALARS);
        return scalar.getTag() == null
                ? written
                : YamlScalars.value(new Tag(scalar.getTag()), written);
    }

    private Object collection(Event start) {
        boolean mapping = start instanceof MappingStartEvent;
        checkTag(((CollectionStartEvent) start).getTag(), mapping ? MAPPINGS : SEQUENCES);
        limits.use(1, 0);
        depth++;
        reach(depth);
        Object result = mapping ? map() : list();
        depth--;
        return result;
    }

    private Map<String, @Nullable Object> map() {
        Map<String, @Nullable Object> merged = new LinkedHashMap<>();
        Map<String, @Nullable Object> own = new LinkedHashMap<>();
        for (Event key = next(); !key.is(Event.ID.MappingEnd); key = next()) {
            if (key instanceof ScalarEvent word && word.isPlain() && word.getValue().equals("<<")) {
                merge(node(next()), merged);
                continue;
            }
            String name = name(key);
            if (own.containsKey(name)) {
                String parent = path.isEmpty() ? "" : String.join(".", path) + ".";
                findings.notice(
                        place(key.getStartMark()),
                        parent + name,
                        "duplicate key; the last value is used");
            }
            own.put(name, child(name, key, next()));
        }
        if (merged.isEmpty()) {
            return own;
        }
        merged.putAll(own);
        return merged;
    }

    private String name(Event key) {
        Object name = node(key);
        if (name instanceof Map || name instanceof List) {
            position = key.getStartMark();
            throw new Unreadable("a key must be a scalar");
        }
        // Keys do not count as values.
        limits.use(-1, 0);
        return name instanceof Double ? PythonText.of(name) : String.valueOf(name);
    }

    /// If several mappings follow `<<`, the first one that has a key takes precedence.
    private static void merge(@Nullable Object given, Map<String, @Nullable Object> into) {
        List<?> mappings = given instanceof List<?> list ? list : Collections.singletonList(given);
        for (Object each : mappings.reversed()) {
            if (!(each instanceof Map<?, ?> map)) {
                throw new Unreadable("not valid YAML: << requires a mapping or a list of mappings");
            }
            map.forEach((key, value) -> into.put(String.valueOf(key), value));
        }
    }

    private List<@Nullable Object> list() {
        List<@Nullable Object> result = new ArrayList<>();
        for (Event item = next(); !item.is(Event.ID.SequenceEnd); item = next()) {
            result.add(child(String.valueOf(result.size()), item, item));
        }
        return result;
    }

    private @Nullable Object child(String name, Event key, Event value) {
        path.add(name);
        if (path.size() <= PLACES_DEPTH_MAX && limits.values() <= PLACES_MAX) {
            spots.put(
                    List.copyOf(path),
                    new EntryLocation(place(key.getStartMark()), place(value.getStartMark())));
        }
        Object result = node(value);
        path.removeLast();
        return result;
    }

    private static void checkTag(@Nullable String tag, Set<Tag> known) {
        if (tag != null
                && !tag.equals("!")
                && known.stream().noneMatch(each -> each.getValue().equals(tag))) {
            throw new Unreadable("not valid YAML: unsupported tag" + QUOTES);
        }
    }

    private SourceLocation place(@Nullable Mark mark) {
        return mark == null
                ? SourceLocation.of(source)
                : new SourceLocation(source, mark.getLine() + 1, mark.getColumn() + 1);
    }

    private SourceLocation placeOfIndex(int index) {
        String before = text.substring(0, Math.clamp(index, 0, text.length()));
        int line = (int) before.chars().filter(c -> c == '\n').count() + 1;
        return new SourceLocation(source, line, before.length() - before.lastIndexOf('\n'));
    }

    /// Returns the parser's message without the input that it quotes.
    private static String problem(@Nullable String text) {
        return String.valueOf(text)
                .replaceAll("(?s)\\b(tag handle|for the tag|directive)\\b.*", "$1")
                .replace('\n', ' ');
    }

    private static final class Unreadable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Unreadable(String text) {
            super(text, null, false, false);
        }
    }
}
