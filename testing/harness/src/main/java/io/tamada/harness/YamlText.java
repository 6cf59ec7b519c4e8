package io.tamada.harness;

import io.tamada.ha.model.ConfigDocument;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

/// Converts configurations from and to YAML.
public final class YamlText {

    private YamlText() {}

    public static ConfigDocument parse(String yaml) {
        Map<String, @Nullable Object> root = new Yaml().load(yaml);
        return ConfigDocument.of(root);
    }

    public static String format(ConfigDocument settings) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setSplitLines(false);
        return new Yaml(options).dump(settings.root());
    }
}
