package io.tamada.configuration;

import io.tamada.configuration.Setting.Layer;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.ConfigSecrets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The catalogue of all known settings. Parsing, validation, environment variable names and the
/// reference documentation are all derived from it.
///
/// The DCS sections are contributed by the installed providers.
public final class Catalogue {

    /// The path of the initial dynamic configuration in the local file.
    public static final List<String> BOOTSTRAP_DCS = List.of("bootstrap", "dcs");

    private final List<Setting> settings;
    private final List<Setting> secretsWithFiles;
    private final Set<String> sections;
    private final Branch localRoot = new Branch();
    private final Branch dynamicRoot = new Branch();

    /// A node in the tree of setting keys.
    static final class Branch {
        final Map<String, Branch> children = new LinkedHashMap<>();
        @Nullable Setting setting;

        /// Returns true if user-defined keys are allowed here.
        boolean isOpen() {
            return setting != null
                    && !setting.name().equals("standby_cluster")
                    && (setting.type() instanceof ValueType.Mapping
                            || setting.type() instanceof ValueType.Anything);
        }
    }

    /// Creates a catalogue.
    ///
    /// @param stores the settings of each available DCS, by section name
    public Catalogue(Map<String, List<StoreSetting>> stores) {
        sections = Set.copyOf(stores.keySet());
        List<Setting> all = new ArrayList<>();
        Stream.of(
                        AgentSettings.ALL,
                        PostgresSettingsList.ALL,
                        SharedParameters.ALL,
                        DynamicSettings.ALL)
                .forEach(all::addAll);
        new TreeMap<>(stores)
                .forEach(
                        (section, described) -> all.addAll(BackendSettings.of(section, described)));
        // A backend that defines its own `_file` setting for a secret reads that file itself.
        List<String> names = all.stream().map(Setting::name).toList();
        Predicate<Setting> hasFile = each -> each.secret() && !names.contains(each.file().name());
        secretsWithFiles = all.stream().filter(hasFile).toList();
        settings =
                all.stream()
                        .flatMap(each ->
                                hasFile.test(each) ? Stream.of(each, each.file()) : Stream.of(each))
                        .toList();
        for (Setting setting : settings) {
            if (setting.layer() != Layer.DYNAMIC) {
                place(localRoot, setting);
            }
            if (setting.layer() != Layer.LOCAL) {
                place(dynamicRoot, setting);
            }
        }
        Branch bootstrap = localRoot.children.get(BOOTSTRAP_DCS.getFirst());
        if (bootstrap != null) {
            bootstrap.children.put(BOOTSTRAP_DCS.getLast(), dynamicRoot);
        }
    }

    private static void place(Branch root, Setting setting) {
        Branch here = root;
        for (String key : setting.path()) {
            here = here.children.computeIfAbsent(key, _ -> new Branch());
        }
        here.setting = setting;
    }

    /// Returns all settings in documentation order.
    public List<Setting> settings() {
        return settings;
    }

    /// Returns the secrets that [SecretFiles] can read from a file.
    List<Setting> secretsWithFiles() {
        return secretsWithFiles;
    }

    /// Returns the section names of the available DCS providers.
    Set<String> dcsSections() {
        return sections;
    }

    Branch localRoot() {
        return localRoot;
    }

    Branch dynamicRoot() {
        return dynamicRoot;
    }

    /// Returns the setting at a path of the local file.
    public Optional<Setting> local(List<String> path) {
        return branch(path).map(found -> found.setting);
    }

    /// Returns the keys that are known directly below a path of the local file.
    Set<String> childrenOf(List<String> path) {
        return branch(path).map(found -> found.children.keySet()).orElse(Set.of());
    }

    private Optional<Branch> branch(List<String> path) {
        Branch here = localRoot;
        for (String key : path) {
            here = here.children.get(key);
            if (here == null) {
                return Optional.empty();
            }
        }
        return Optional.of(here);
    }

    /// Returns the DCS section to use: the first configured one in alphabetical order, or null if
    /// there is none.
    @Nullable String dcsSectionOf(ConfigDocument local) {
        return sections.stream()
                .sorted()
                .filter(section -> {
                    Object given = local.at(section);
                    return given instanceof Map
                            || (given != null && !InterpretedValue.isEmpty(given));
                })
                .findFirst()
                .orElse(null);
    }

    /// Returns whether a path of the local file is inside the initial dynamic configuration.
    static boolean isDynamic(List<String> path) {
        return path.size() >= 2 && path.subList(0, 2).equals(BOOTSTRAP_DCS);
    }

    /// Returns a path of the local file relative to its layer, that is, without `bootstrap.dcs`.
    static List<String> inLayer(List<String> path) {
        return isDynamic(path) ? path.subList(2, path.size()) : path;
    }

    /// Returns the error message for a value that the setting does not accept.
    String invalidValueMessage(Setting setting, List<String> path, Object value) {
        boolean shown = !isSecret(path) && !(value instanceof Map) && !(value instanceof List);
        return (shown ? "'" + shortened(value) + "'" : "the value")
                + " is invalid; expected "
                + setting.type().allowed();
    }

    private static String shortened(Object value) {
        String text = value.toString().replaceAll("\\s+", " ");
        return text.length() <= 80 ? text : text.substring(0, 77) + "...";
    }

    /// Returns true if the value at a path must not be displayed. As a precaution, any key whose
    /// name suggests a secret is treated as one.
    public boolean isSecret(List<String> path) {
        return local(path).map(Setting::secret).orElse(false)
                || path.stream().anyMatch(ConfigSecrets::looksSecret)
                || (path.size() > 1 && isSecret(path.subList(0, path.size() - 1)));
    }
}
