package io.tamada.tools;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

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

    /// Returns the values of all `fact` arguments as a list in Markdown.
    public String facts() {
        return given.stream()
                .filter(each -> each.startsWith("fact="))
                .map(fact -> "* " + fact.substring("fact=".length()) + "\n")
                .collect(Collectors.joining());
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
