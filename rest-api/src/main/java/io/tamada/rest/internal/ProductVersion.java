package io.tamada.rest.internal;

import java.lang.module.ModuleDescriptor;
import org.jspecify.annotations.Nullable;

/// The product's version numbers.
public final class ProductVersion {

    /// The Patroni version whose API is implemented. It is reported to tools that expect Patroni.
    public static final String COMPATIBLE = "4.1.4";

    /// The Tamada version; `dev` when run from a build directory.
    public static final String OWN = own();

    private ProductVersion() {}

    private static String own() {
        String packaged = ProductVersion.class.getPackage().getImplementationVersion();
        if (packaged != null) {
            return packaged;
        }
        ModuleDescriptor descriptor = ProductVersion.class.getModule().getDescriptor();
        return descriptor == null ? "dev" : descriptor.rawVersion().orElse("dev");
    }

    /// Converts a dotted version to a number with two digits per part: `4.1.4` becomes `040104`.
    public static String padded(@Nullable String dotted) {
        StringBuilder out = new StringBuilder();
        for (String part : String.valueOf(dotted).split("\\.", -1)) {
            String digits =
                    part.chars().allMatch(Character::isDigit) && !part.isEmpty() ? part : "0";
            out.append(digits.length() < 2 ? "0" : "").append(digits);
        }
        return out.toString();
    }
}
