package io.tamada.rest.internal;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// The product's version numbers.
public final class ProductVersion {

    /// The Patroni version whose API is implemented. It is reported to tools that expect Patroni.
    public static final String COMPATIBLE = "4.1.4";

    /// The Tamada version; `dev` when run from a build directory.
    public static final String OWN = own();

    private ProductVersion() {}

    /// Reads the version from the Maven metadata. The manifest is not used, because in an
    /// application's self-contained jar it has the version of that application.
    private static String own() {
        Properties artifact = new Properties();
        try (InputStream file =
                ProductVersion.class.getResourceAsStream(
                        "/META-INF/maven/io.tamada/tamada-rest-api/pom.properties")) {
            if (file != null) {
                artifact.load(file);
            }
        } catch (IOException _) {
            // The version is only reported.
        }
        return artifact.getProperty("version", "dev");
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
