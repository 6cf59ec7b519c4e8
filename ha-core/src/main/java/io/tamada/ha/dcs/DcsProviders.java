package io.tamada.ha.dcs;

import io.tamada.ha.model.internal.Errors;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The DCS backends visible to a class loader, discovered once.
public final class DcsProviders {

    private final Map<String, DcsProvider> bySection = new TreeMap<>();
    private final List<String> broken = new ArrayList<>();

    private DcsProviders() {}

    /// Discovers the providers. A provider that fails to load is reported by [#broken()] and does
    /// not affect the others.
    public static DcsProviders visibleTo(@Nullable ClassLoader loader) {
        DcsProviders found = new DcsProviders();
        Iterator<DcsProvider> providers = ServiceLoader.load(DcsProvider.class, loader).iterator();
        while (true) {
            try {
                if (!providers.hasNext()) {
                    return found;
                }
                DcsProvider provider = providers.next();
                found.bySection.put(provider.section(), provider);
            } catch (ServiceConfigurationError e) {
                found.broken.add(Errors.text(e));
            }
        }
    }

    /// Uses the given providers without discovery.
    public static DcsProviders of(DcsProvider... providers) {
        DcsProviders given = new DcsProviders();
        for (DcsProvider provider : providers) {
            given.bySection.put(provider.section(), provider);
        }
        return given;
    }

    /// Returns the configuration sections that have a backend, sorted.
    public List<String> sections() {
        return List.copyOf(bySection.keySet());
    }

    /// Returns the loader's error message for each provider on the class path that failed to load.
    public List<String> broken() {
        return List.copyOf(broken);
    }

    /// Returns the provider for a section.
    ///
    /// @throws IllegalArgumentException if there is none; the message lists the available ones
    public DcsProvider forSection(String section) {
        DcsProvider provider = bySection.get(section);
        if (provider == null) {
            throw new IllegalArgumentException(
                    "unknown DCS backend '"
                            + section
                            + "'; available backends: "
                            + sections()
                            + (broken.isEmpty() ? "" : "; failed to load: " + broken));
        }
        return provider;
    }
}
