package io.tamada.configuration;

import io.tamada.configuration.Catalogue.Branch;
import io.tamada.configuration.Diagnostic.Severity;
import io.tamada.configuration.Setting.Layer;
import io.tamada.configuration.Setting.Requirement;
import io.tamada.ha.model.internal.ConfigSecrets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks a local configuration against the catalogue for unknown, misplaced and missing keys.
///
/// Patroni ignores unknown keys, and users keep their own data in the same file. An unknown key is
/// therefore a warning, and fails validation only if it looks like a typo.
final class Validator {

    private static final Pattern PLAIN_KEY = Pattern.compile("[\\w.-]{1,63}");

    private static final Set<String> SLOT_SETTINGS =
            Set.of("slots", "permanent_slots", "permanent_replication_slots");
    private static final List<String> SLOT_KEYS =
            List.of("type", "database", "plugin", "cluster_type", "recreate_if_lost");
    private static final List<String> MATCHER_KEYS = List.of("name", "type", "database", "plugin");

    private final Catalogue catalogue;
    private final LocatedDocument local;
    private final Findings findings;

    Validator(Catalogue catalogue, LocatedDocument local, Findings findings) {
        this.catalogue = catalogue;
        this.local = local;
        this.findings = findings;
    }

    void check() {
        checkSection(catalogue.localRoot(), local.document().root(), List.of());
        reportMissing();
        new CrossChecks(catalogue, local, findings).check();
    }

    /// Checks only the keys of the initial dynamic configuration.
    void checkDynamic() {
        checkSection(
                catalogue.dynamicRoot(),
                local.document().section("bootstrap", "dcs").root(),
                Catalogue.BOOTSTRAP_DCS);
    }

    private void checkSection(Branch branch, Map<?, ?> values, List<String> path) {
        Set<String> own = userDefinedKeys(path);
        values.forEach((name, value) -> {
            String key = String.valueOf(name);
            List<String> here = new ArrayList<>(path);
            here.add(key);
            Branch known = branch.children.get(SharedParameters.key(Catalogue.inLayer(path), key));
            if (known != null) {
                checkKnownKey(known, value, here);
            } else if (branch.isOpen()) {
                SharedParameters.misplaced(Catalogue.inLayer(here))
                        .ifPresent(
                                why -> findings.notice(local.keyLocationOf(here), name(here), why));
            } else if (!own.contains(key)) {
                reportUnknownKey(branch, key, value, here);
            }
        });
    }

    private void checkKnownKey(Branch branch, @Nullable Object value, List<String> path) {
        Setting setting = branch.setting;
        if (value == null) {
            return;
        }
        if (setting != null && setting.type() instanceof ValueType.Options options) {
            options.reservedAmong(value)
                    .forEach(option ->
                            findings.invalid(
                                    local.locationOf(path),
                                    name(path),
                                    "option '" + option + "' is reserved by the agent; remove it"));
        } else if (value instanceof Map<?, ?> map) {
            checkSection(branch, map, path);
        }
        if (setting != null) {
            checkSlots(setting.name(), value, path);
        }
    }

    /// Checks the attributes of permanent and ignored slots. The slot names are user-defined, but
    /// their attributes are not.
    private void checkSlots(String setting, Object value, List<String> path) {
        if (SLOT_SETTINGS.contains(setting) && value instanceof Map<?, ?> slots) {
            slots.forEach((name, slot) ->
                    checkAttributes(slot, SLOT_KEYS, with(path, String.valueOf(name))));
        } else if (setting.equals("ignore_slots") && value instanceof List<?> matchers) {
            matchers.forEach(matcher -> checkAttributes(matcher, MATCHER_KEYS, path));
        }
    }

    private void checkAttributes(@Nullable Object value, List<String> known, List<String> path) {
        if (value instanceof Map<?, ?> map) {
            map.keySet().stream()
                    .map(String::valueOf)
                    .filter(key -> !known.contains(key))
                    .map(key -> with(path, key))
                    .forEach(key ->
                            findings.notice(
                                    local.keyLocationOf(key),
                                    name(key),
                                    "unknown key, ignored; expected one of "
                                            + String.join(", ", known)));
        }
    }

    private void reportUnknownKey(
            Branch branch, String key, @Nullable Object value, List<String> path) {
        SourceLocation place = local.keyLocationOf(path);
        String shown = shownName(branch, value, path);
        Optional<String> section = misindented(key, value, path);
        Optional<String> elsewhere = correctLocation(key, path);
        Optional<String> nearest = NearestName.of(key, branch.children.keySet());
        if (elsewhere.isPresent()) {
            findings.notice(place, shown, "has no effect here; move it to " + elsewhere.get());
        } else if (section.isPresent()) {
            findings.notice(
                    place,
                    shown,
                    "has no effect here; correct the indentation, so that it becomes "
                            + section.get());
        } else if (branch.children.keySet().stream().anyMatch(name -> key.startsWith(name + "."))) {
            findings.invalid(
                    place, shown, "a key with dots has no effect; write it as nested keys");
        } else if (nearest.isPresent()) {
            List<String> meant = new ArrayList<>(path.subList(0, path.size() - 1));
            meant.add(nearest.get());
            findings.add(
                    new Diagnostic(
                            lacksRequired(meant) ? Severity.REFUSED : Severity.INVALID,
                            place,
                            shown,
                            "unknown key; did you mean '" + nearest.get() + "'?"));
        } else {
            findings.notice(place, shown, "unknown key, ignored");
        }
    }

    /// Whether a required setting at or below this path is missing. The misspelled key is then the
    /// reason why the agent cannot start.
    private boolean lacksRequired(List<String> path) {
        String prefix = name(path) + ".";
        return catalogue.settings().stream()
                .filter(setting -> setting.need() == Requirement.REQUIRED)
                .anyMatch(
                        setting -> (setting.name() + ".").startsWith(prefix) && isMissing(setting));
    }

    private boolean isMissing(Setting setting) {
        String section = setting.path().getFirst();
        boolean unused =
                catalogue.dcsSections().contains(section)
                        && !section.equals(catalogue.dcsSectionOf(local.document()));
        return !unused && local.document().at(setting.path().toArray(String[]::new)) == null;
    }

    /// Returns the name of the section that this mapping would be with the correct indentation:
    /// further out, or inside a sibling section. The mapping must contain a key of that section, so
    /// that a user's own data does not match.
    private Optional<String> misindented(String key, @Nullable Object value, List<String> path) {
        if (!(value instanceof Map<?, ?> given)) {
            return Optional.empty();
        }
        int outermost = Catalogue.isDynamic(path) ? Catalogue.BOOTSTRAP_DCS.size() : 0;
        List<String> parent = path.subList(0, path.size() - 1);
        List<List<String>> possibleParents = new ArrayList<>();
        for (int depth = parent.size() - 1; depth >= outermost; depth--) {
            possibleParents.add(parent.subList(0, depth));
        }
        if (local.document().at(parent.toArray(String[]::new)) instanceof Map<?, ?> siblings) {
            catalogue.childrenOf(parent).stream()
                    .filter(siblings::containsKey)
                    .forEach(sibling -> possibleParents.add(with(parent, sibling)));
        }
        return possibleParents.stream()
                .map(home -> with(home, key))
                .filter(meant -> catalogue.childrenOf(meant).stream().anyMatch(given::containsKey))
                .map(Validator::name)
                .findFirst();
    }

    private static List<String> with(List<String> path, String key) {
        return Stream.concat(path.stream(), Stream.of(key)).toList();
    }

    /// Returns the name of an unknown key for a message, and omits the key if it may contain a
    /// secret. A mistyped line can turn a secret into a key, as in `password:abc` or `{password:
    /// ab,cd}`. Such a key is identified only by its line.
    private String shownName(Branch branch, @Nullable Object value, List<String> path) {
        String key = path.getLast();
        boolean near = NearestName.of(key, branch.children.keySet()).isPresent();
        boolean besideSecret =
                branch.children.values().stream()
                        .anyMatch(child -> child.setting != null && child.setting.secret());
        boolean mayBeSecret = value == null && (besideSecret || ConfigSecrets.looksSecret(key));
        boolean shown = PLAIN_KEY.matcher(key).matches() && (near || !mayBeSecret);
        List<String> parent = path.subList(0, path.size() - 1);
        return shown ? name(path) : parent.isEmpty() ? "a key" : "a key in " + name(parent);
    }

    /// Returns the correct location of a misplaced key.
    private Optional<String> correctLocation(String key, List<String> path) {
        List<String> parent = path.subList(0, path.size() - 1);
        boolean dynamicHere =
                parent.isEmpty()
                        || parent.equals(List.of("postgresql"))
                        || parent.equals(List.of("bootstrap"));
        for (Setting setting : catalogue.settings()) {
            boolean sameKey = setting.path().getLast().equals(key);
            if (!sameKey) {
                continue;
            }
            boolean samePath = setting.path().equals(path) || setting.path().size() == 1;
            if (setting.layer() == Layer.DYNAMIC && samePath && dynamicHere) {
                return Optional.of(
                        "the dynamic configuration: "
                                + "bootstrap.dcs."
                                + setting.name()
                                + " before bootstrap, or `edit-config` afterwards");
            }
            boolean inDynamic = Catalogue.isDynamic(path);
            if (setting.layer() == Layer.LOCAL
                    && inDynamic
                    && Catalogue.inLayer(path).equals(setting.path())) {
                return Optional.of("each member's local configuration: " + setting.name());
            }
            if (setting.layer() != Layer.DYNAMIC
                    && setting.path().equals(List.of("postgresql", key))
                    && (parent.isEmpty() || (Catalogue.inLayer(path).size() == 1 && inDynamic))) {
                return Optional.of(
                        "the postgresql section: "
                                + (inDynamic ? "bootstrap.dcs." : "")
                                + setting.name());
            }
        }
        return Optional.empty();
    }

    /// Returns user-defined keys: the names of custom replica creation and bootstrap methods.
    private Set<String> userDefinedKeys(List<String> path) {
        Set<String> own = new HashSet<>();
        List<String> inner = Catalogue.inLayer(path);
        if (inner.equals(List.of("postgresql"))) {
            for (String list : List.of("create_replica_methods", "create_replica_method")) {
                addAll(own, local.document().at("postgresql", list));
                addAll(own, local.document().at("bootstrap", "dcs", "postgresql", list));
                addAll(own, local.document().at("bootstrap", "dcs", "standby_cluster", list));
            }
        } else if (path.equals(List.of("bootstrap"))) {
            addAll(own, local.document().at("bootstrap", "method"));
        }
        return own;
    }

    private static void addAll(Set<String> names, @Nullable Object value) {
        if (value instanceof List<?> list) {
            list.forEach(item -> names.add(String.valueOf(item)));
        } else if (value != null) {
            names.addAll(List.of(value.toString().split("[,\\s]+")));
        }
    }

    private void reportMissing() {
        for (Setting setting : catalogue.settings()) {
            if (setting.need() == Requirement.OPTIONAL || !isMissing(setting)) {
                continue;
            }
            String text =
                    "not defined; expected "
                            + setting.type().allowed()
                            + (setting.variable() == null
                                    ? ""
                                    : " (or set PATRONI_" + setting.variable() + ")");
            SourceLocation place = local.keyLocationOf(setting.path());
            if (setting.need() == Requirement.REQUIRED) {
                findings.refuse(place, setting.name(), text);
            } else {
                findings.invalid(place, setting.name(), text);
            }
        }
    }

    private static String name(List<String> path) {
        return String.join(".", path);
    }
}
