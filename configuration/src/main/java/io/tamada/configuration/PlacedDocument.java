package io.tamada.configuration;

import io.tamada.ha.model.ConfigDocument;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A configuration tree with the source location of each element.
///
/// @param source the source of the whole document
/// @param document the tree
/// @param spots the locations by path; list elements are identified by their index
public record PlacedDocument(Place source, ConfigDocument document, Map<List<String>, Spot> spots) {

    /// The start locations of a key and its value. For a list element, both are the element's
    /// location.
    public record Spot(Place key, Place value) {}

    public PlacedDocument {
        spots = Map.copyOf(spots);
    }

    public static PlacedDocument empty(Place source) {
        return new PlacedDocument(source, ConfigDocument.EMPTY, Map.of());
    }

    /// Returns the location of the value at a path. For a missing path, returns the location of its
    /// nearest ancestor's key.
    public Place placeOf(List<String> path) {
        Spot exact = spots.get(path);
        return exact != null ? exact.value() : keyOf(path);
    }

    /// Returns the location of the key at a path. For a missing path, returns the location of its
    /// nearest ancestor's key.
    public Place keyOf(List<String> path) {
        for (int length = path.size(); length > 0; length--) {
            Spot spot = spots.get(path.subList(0, length));
            if (spot != null) {
                return spot.key();
            }
        }
        return source;
    }

    /// Returns this tree with a patch applied, as in [ConfigDocument#patched].
    public PlacedDocument patched(PlacedDocument patch) {
        Map<List<String>, Spot> merged = new HashMap<>(spots);
        merged.putAll(patch.spots);
        Place whole = document.root().isEmpty() ? patch.source : source;
        return new PlacedDocument(whole, document.patched(patch.document), merged);
    }
}
