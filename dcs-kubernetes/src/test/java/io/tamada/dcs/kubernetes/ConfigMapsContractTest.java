package io.tamada.dcs.kubernetes;

import org.junit.jupiter.api.Tag;

/// A cluster that is kept in ConfigMaps.
@Tag("full")
class ConfigMapsContractTest extends KubernetesContract {

    ConfigMapsContractTest() {
        super(TestNamespace.Mode.CONFIGMAPS);
    }
}
