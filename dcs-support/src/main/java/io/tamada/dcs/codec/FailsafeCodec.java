package io.tamada.dcs.codec;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.Errors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Codec for the `failsafe` key, which maps members to their REST API URLs.
final class FailsafeCodec {

    /// A reserved name that no member can have. Its value is the duration of a failsafe promise in
    /// seconds. A version that does not know it treats it as a member that never responds.
    static final String MAJORITY = "/majority";

    private static final long SECONDS_MAX = 1_000_000_000;

    private FailsafeCodec() {}

    static Map<String, String> encode(FailsafeList list) {
        Map<String, String> out = new TreeMap<>();
        list.members().forEach((name, url) -> out.put(name.value(), url));
        Duration promise = list.promise();
        if (promise != null) {
            out.put(MAJORITY, Long.toString(promise.toSeconds()));
        }
        return out;
    }

    static FailsafeList decode(String text, List<String> problems) {
        Map<MemberName, String> members = new TreeMap<>();
        Duration promise = null;
        try {
            for (var entry : Json.parseObject(text, Input.KEY_VALUES_MAX).entrySet()) {
                MemberName name = ClusterCodec.name(entry.getKey());
                if (entry.getKey().equals(MAJORITY)) {
                    promise = promise(entry.getValue());
                } else if (name != null && entry.getValue() instanceof String url) {
                    members.put(name, url);
                } else {
                    problems.add(
                            "failsafe: '"
                                    + entry.getKey()
                                    + "' is not a member name with a REST API URL");
                }
            }
        } catch (JsonException e) {
            problems.add("failsafe: " + Errors.text(e));
        }
        return new FailsafeList(members, promise);
    }

    /// An invalid value is read as the longest duration, so that votes are still required.
    private static Duration promise(@Nullable Object value) {
        return value instanceof String text && text.matches("[1-9]\\d{0,8}")
                ? Duration.ofSeconds(Long.parseLong(text))
                : Duration.ofSeconds(SECONDS_MAX);
    }
}
