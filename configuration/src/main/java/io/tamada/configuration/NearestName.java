package io.tamada.configuration;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/// Suggests the intended name for a misspelled one.
final class NearestName {

    private NearestName() {}

    /// Returns the closest known name if the difference is a likely typo: at most two edits, fewer
    /// for short names.
    static Optional<String> of(String written, Collection<String> known) {
        return known.stream()
                .filter(name -> Math.abs(written.length() - name.length()) <= 2)
                .filter(name -> distance(written, name) <= tolerance(written, name))
                .min(
                        Comparator.comparingInt((String name) -> distance(written, name))
                                .thenComparing(Comparator.naturalOrder()));
    }

    private static int tolerance(String a, String b) {
        int shorter = Math.min(a.length(), b.length());
        return shorter < 4 ? 0 : shorter < 6 ? 1 : 2;
    }

    /// Returns the edit distance. Swapping two adjacent characters is one edit.
    static int distance(String a, String b) {
        int[] beforeLast = new int[b.length() + 1];
        int[] last = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            last[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int[] row = new int[b.length() + 1];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int change = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
                row[j] = Math.min(Math.min(row[j - 1], last[j]) + 1, last[j - 1] + change);
                boolean swapped =
                        i > 1
                                && j > 1
                                && a.charAt(i - 1) == b.charAt(j - 2)
                                && a.charAt(i - 2) == b.charAt(j - 1);
                if (swapped) {
                    row[j] = Math.min(row[j], beforeLast[j - 2] + 1);
                }
            }
            beforeLast = last;
            last = row;
        }
        return last[b.length()];
    }
}
