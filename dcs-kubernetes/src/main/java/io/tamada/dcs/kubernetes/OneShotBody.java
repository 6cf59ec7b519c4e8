package io.tamada.dcs.kubernetes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import okhttp3.MediaType;
import okhttp3.RequestBody;
import okio.BufferedSink;

/// The body of a write that OkHttp must not send again.
///
/// Even with its retries turned off, it repeats other requests after status 503 with `Retry-After:
/// 0`. A conflict with the first copy would then look like a refusal.
final class OneShotBody extends RequestBody {

    private final byte[] bytes;
    private final MediaType type;

    OneShotBody(String text, MediaType type) {
        this.bytes = text.getBytes(StandardCharsets.UTF_8);
        this.type = type;
    }

    @Override
    public MediaType contentType() {
        return type;
    }

    @Override
    public long contentLength() {
        return bytes.length;
    }

    @Override
    public boolean isOneShot() {
        return true;
    }

    @Override
    public void writeTo(BufferedSink sink) throws IOException {
        sink.write(bytes);
    }
}
