package io.tamada.dcs.kubernetes;

import io.kubernetes.client.openapi.ApiClient;
import java.util.HashMap;

/// The official client without its seven hundred object models. This backend needs parts of three,
/// and loading all of them takes 150 ms of CPU time and 6 MB.
final class LeanClient extends ApiClient {

    @Override
    protected void init() {
        verifyingSsl = true;
        authentications = new HashMap<>();
    }
}
