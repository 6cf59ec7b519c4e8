package io.tamada.configuration;

import io.tamada.configuration.Diagnostic.Severity;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.MemberTags;
import io.tamada.ha.model.internal.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The problems of a dynamic configuration that can be found without PostgreSQL. Each message
/// begins with the setting's name.
///
/// @param problems invalid values, and keys that look like a misspelled setting
/// @param notes other unknown keys, and values that are adjusted or have no effect
public record DynamicReview(List<String> problems, List<String> notes) {

    private static final Catalogue CATALOGUE = new Catalogue(Map.of());
    private static final String PREFIX = String.join(".", Catalogue.BOOTSTRAP_DCS) + ".";
    private static final List<String> METHOD_KEYS =
            List.of("command", "no_params", "no_leader", "keep_data");

    public DynamicReview {
        problems = List.copyOf(problems);
        notes = List.copyOf(notes);
    }

    /// Returns what is wrong with `after` but not with `before`.
    public static DynamicReview ofChange(ConfigDocument before, ConfigDocument after) {
        DynamicReview known = of(before);
        DynamicReview all = of(after);
        return new DynamicReview(
                all.problems.stream().filter(text -> !known.problems.contains(text)).toList(),
                all.notes.stream().filter(text -> !known.notes.contains(text)).toList());
    }

    public static DynamicReview of(ConfigDocument document) {
        List<String> problems = new ArrayList<>(ClusterSettings.mistakes(document));
        List<String> notes = new ArrayList<>(ClusterSettings.of(document).problems());
        notes.removeAll(problems);
        problems.addAll(MemberTags.problems(document));
        Interpreter.Report report =
                (severity, path, text) ->
                        (severity == Severity.NOTICE ? notes : problems)
                                .add((String.join(".", path) + ": " + text).replace(PREFIX, ""));
        var _ = Interpreter.dynamic(CATALOGUE, document, report);
        checkOtherValues(document, report);
        checkKeys(document, List.of())
                .forEach(
                        found -> report.add(found.severity(), List.of(found.path()), found.text()));
        return new DynamicReview(problems, notes);
    }

    /// Returns a message for each key of a stored configuration that has no effect, because it is
    /// unknown or misplaced.
    public static List<String> ignoredKeys(ConfigDocument stored) {
        return checkKeys(stored, replicaMethods(stored)).stream()
                .map(found -> (found.path() + ": " + found.text()).replace(PREFIX, ""))
                .map(text -> text.replaceAll("\\p{Cntrl}+", " "))
                .toList();
    }

    /// Returns the keys that look like definitions of replica creation methods. They are not
    /// unknown keys, because a member's local configuration can refer to them.
    private static List<String> replicaMethods(ConfigDocument stored) {
        return stored.section("postgresql").root().entrySet().stream()
                .filter(entry ->
                        entry.getValue() instanceof Map<?, ?> section
                                && METHOD_KEYS.stream().anyMatch(section::containsKey))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Finds unknown and misplaced keys.
    ///
    /// @param methods the names of replica creation methods besides those that the document lists
    private static List<Diagnostic> checkKeys(ConfigDocument document, List<String> methods) {
        // The validator expects the dynamic configuration under bootstrap.dcs, as in the local
        // file.
        ConfigDocument placed =
                ConfigDocument.of(
                        Map.of(
                                "bootstrap",
                                Map.of("dcs", document.root()),
                                "postgresql",
                                Map.of("create_replica_methods", methods)));
        Findings keys = new Findings();
        new Validator(
                        CATALOGUE,
                        new LocatedDocument(
                                SourceLocation.of("the dynamic configuration"), placed, Map.of()),
                        keys)
                .checkDynamic();
        return keys.all();
    }

    /// Checks the types of the values for which `ClusterSettings` reports no problem.
    private static void checkOtherValues(ConfigDocument document, Interpreter.Report report) {
        Set<String> reportedKeys = ClusterSettings.problemsBySetting(document).keySet();
        Interpreter.Report reportOthers =
                (severity, path, text) -> {
                    if (!reportedKeys.contains(String.join(".", path))
                            && !Values.isUnset(document.at(path.toArray(String[]::new)))) {
                        report.add(severity, path, text);
                    }
                };
        document.root()
                .forEach((key, value) -> {
                    // The parser reads a legacy timeout unless the current name overrides it.
                    if (!key.equals("postgresql") && !key.startsWith("master_")) {
                        Interpreter.checkDynamic(CATALOGUE, key, value, reportOthers);
                    }
                });
    }
}
