package io.tamada.ctl;

import io.tamada.client.ClientException;
import io.tamada.client.ServerAddress;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.StoreUrl;
import io.tamada.ha.model.ConfigDocument;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A DCS address in the form `[scheme://][host][:port][/namespace]`. The backends define the
/// schemes, their default ports and the address keys of their sections.
///
/// @param section the configuration section of the DCS, which is also the scheme
/// @param namespace null when the URL has none
public record DcsUrl(
        String section, StoreUrl form, ServerAddress address, @Nullable String namespace) {

    /// The URL schemes of the installed backends.
    public static SortedMap<String, StoreUrl> schemes(DcsProviders providers) {
        SortedMap<String, StoreUrl> schemes = new TreeMap<>();
        for (String section : providers.sections()) {
            providers.forSection(section).url().ifPresent(url -> schemes.put(section, url));
        }
        return schemes;
    }

    public static DcsUrl parse(String text, SortedMap<String, StoreUrl> schemes) {
        int mark = text.indexOf("://");
        String rest = mark < 0 ? text : text.substring(mark + 3);
        int slash = rest.indexOf('/');
        String authority = slash < 0 ? rest : rest.substring(0, slash);
        String path = slash < 0 ? "" : rest.substring(slash).replaceAll("/+$", "");
        ServerAddress address = ServerAddress.ofAuthority(authority, 0);
        if (address == null) {
            throw new ClientException("--dcs-url: '%s' has no valid port".formatted(text));
        }
        int port = address.port();
        String scheme = mark >= 0 ? text.substring(0, mark) : byPort(schemes, port);
        StoreUrl form = schemes.get(scheme);
        if (form == null) {
            throw new ClientException(
                    "Unknown dcs scheme: %s; available schemes: %s"
                            .formatted(scheme, schemes.keySet()));
        }
        String host = address.host().isEmpty() ? "localhost" : address.host();
        return new DcsUrl(
                scheme,
                form,
                new ServerAddress(host, port == 0 ? form.port() : port),
                path.isEmpty() ? null : path);
    }

    private static String byPort(SortedMap<String, StoreUrl> schemes, int port) {
        return first(schemes, url -> url.port() == port)
                .or(() -> first(schemes, StoreUrl::assumed))
                .orElseThrow(() ->
                        new ClientException(
                                "--dcs-url: a scheme is required, as in SCHEME://host:port; available schemes: "
                                        + schemes.keySet()));
    }

    private static Optional<String> first(
            SortedMap<String, StoreUrl> schemes, Predicate<StoreUrl> wanted) {
        return schemes.entrySet().stream()
                .filter(s -> wanted.test(s.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /// Returns the configuration with this DCS in place of any other. Credentials and certificates
    /// in the section of this backend are kept.
    ///
    /// @param sections the section names of all backends
    public ConfigDocument applyTo(ConfigDocument document, List<String> sections) {
        Map<String, @Nullable Object> root = new LinkedHashMap<>(document.root());
        Map<String, @Nullable Object> own = new LinkedHashMap<>(document.section(section).root());
        sections.forEach(root::remove);
        form.replaced().forEach(own::remove);
        Object where = form.portKey() == null ? address.toString() : address.host();
        own.put(form.key(), form.list() ? List.of(where) : where);
        if (form.portKey() != null) {
            own.put(form.portKey(), (long) address.port());
        }
        root.put(section, own);
        if (namespace != null) {
            root.put("namespace", namespace);
        }
        return ConfigDocument.of(root);
    }
}
