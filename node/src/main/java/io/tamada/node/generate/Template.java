package io.tamada.node.generate;

import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreUrl;
import io.tamada.ha.model.ConfigDocument;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The sections that all generated configurations have in common.
final class Template {

    /// The placeholder for a value that the user must fill in. It fails validation.
    static final String PLACEHOLDER = "#FIXME";

    private static final SecureRandom RANDOM = new SecureRandom();

    private Template() {}

    static Map<String, @Nullable Object> map(@Nullable Object... keysAndValues) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            map.put(String.valueOf(keysAndValues[i]), keysAndValues[i + 1]);
        }
        return map;
    }

    static Map<String, @Nullable Object> head(OwnAddress own, @Nullable String scope) {
        String rest = own.ip() + ":8008";
        return map(
                "scope",
                scope == null || scope.isBlank() ? PLACEHOLDER : scope,
                "name",
                own.host(),
                "restapi",
                map(
                        "listen",
                        rest,
                        "connect_address",
                        rest,
                        "authentication",
                        map("username", "operator", "password", password())),
                "log",
                map(
                        "type",
                        "plain",
                        "level",
                        "INFO",
                        "traceback_level",
                        "ERROR",
                        "format",
                        "%(asctime)s %(levelname)s: %(message)s",
                        "max_queue_size",
                        1000));
    }

    /// Returns a new password. It starts with a letter, so that no YAML parser reads it as a
    /// number.
    static String password() {
        byte[] bytes = new byte[20];
        RANDOM.nextBytes(bytes);
        return "p" + HexFormat.of().formatHex(bytes);
    }

    static Map<String, @Nullable Object> tags() {
        return map(
                "failover_priority",
                1,
                "sync_priority",
                1,
                "noloadbalance",
                false,
                "clonefrom",
                true,
                "nostream",
                false);
    }

    static Map<String, @Nullable Object> dynamic(
            Map<String, @Nullable Object> parameters, boolean rewind) {
        // Synchronous mode would replace the standbys that a running server already waits for.
        boolean synchronous =
                String.valueOf(parameters.getOrDefault("synchronous_standby_names", "")).isBlank();
        return map(
                "ttl",
                30,
                "loop_wait",
                10,
                "retry_timeout",
                10,
                "synchronous_mode",
                synchronous,
                "postgresql",
                map("use_pg_rewind", rewind, "use_slots", true, "parameters", parameters));
    }

    /// Adds a placeholder DCS section, unless the environment configures a DCS.
    static ConfigDocument withDcsSection(ConfigDocument document, DcsProviders providers) {
        List<String> sections = providers.sections();
        if (sections.stream().anyMatch(each -> document.at(each) != null)) {
            return document;
        }
        Optional<DcsProvider> provider =
                sections.stream()
                        .map(providers::forSection)
                        .filter(each -> each.isSuggested() && each.url().isPresent())
                        .findFirst()
                        .or(() ->
                                sections.stream()
                                        .map(providers::forSection)
                                        .filter(each -> each.url().isPresent())
                                        .findFirst());
        return provider.map(each -> document.patched(ConfigDocument.of(empty(each))))
                .orElse(document);
    }

    private static Map<String, @Nullable Object> empty(DcsProvider provider) {
        StoreUrl url = provider.url().orElseThrow();
        Map<String, @Nullable Object> section =
                map(url.key(), url.list() ? List.of(PLACEHOLDER) : PLACEHOLDER);
        provider.settings().stream()
                .map(StoreSetting::name)
                .filter(List.of("username", "password")::contains)
                .forEach(credential -> section.put(credential, PLACEHOLDER));
        return map(provider.section(), section);
    }
}
