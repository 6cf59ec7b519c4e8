package io.tamada.tools;

import java.util.List;
import java.util.Optional;

/// The arguments that the script passes, each as `name` or `name=value`.
public record Flags(List<String> given) {

    public boolean has(String word) {
        return given.contains(word);
    }

    public Optional<String> value(String word) {
        return given.stream()
                .filter(each -> each.startsWith(word + "="))
                .map(each -> each.substring(word.length() + 1))
                .findFirst();
    }

    /// Returns a space-separated value as a list.
    public List<String> words(String word) {
        return value(word).map(value -> List.of(value.split(" "))).orElse(List.of());
    }

    /// Returns a comma-separated value as a list.
    public List<String> list(String word) {
        return value(word).map(value -> List.of(value.split(","))).orElse(List.of());
    }
}
