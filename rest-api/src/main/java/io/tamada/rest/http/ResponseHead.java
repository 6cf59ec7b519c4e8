package io.tamada.rest.http;

import io.tamada.rest.RestSettings;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Writes the status line and the headers of a response.
final class ResponseHead {

    private record Date(long second, String text) {}

    private static volatile Date lastDate = new Date(Long.MIN_VALUE, "");

    private ResponseHead() {}

    /// @param withLength false for a stream and for a response to HEAD
    /// @param keepAlive whether the connection stays open
    static byte[] of(
            Response response,
            RestSettings settings,
            Instant now,
            boolean withLength,
            boolean keepAlive) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.put("Server", settings.serverTokens().header());
        headers.put("Date", date(now));
        if (response.length() > 0 || response.stream() != null) {
            headers.put("Content-Type", response.contentType());
        }
        headers.putAll(settings.extraHeaders());
        headers.putAll(response.headers());
        headers.remove("Transfer-Encoding");
        headers.remove("Content-Length");
        if (withLength) {
            headers.put("Content-Length", Integer.toString(response.length()));
        }
        headers.put("Connection", keepAlive ? "keep-alive" : "close");
        StringBuilder head = new StringBuilder(256).append("HTTP/1.1 ").append(response.status());
        head.append(' ').append(reason(response.status())).append("\r\n");
        headers.forEach((name, value) ->
                head.append(name)
                        .append(": ")
                        .append(value.replace('\r', ' ').replace('\n', ' '))
                        .append("\r\n"));
        return head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String date(Instant now) {
        Date date = lastDate;
        if (date.second() != now.getEpochSecond()) {
            // Format the date by hand, because a `DateTimeFormatter` would load the locale data for
            // the names.
            OffsetDateTime utc = now.atOffset(ZoneOffset.UTC);
            String text =
                    String.format(
                            Locale.ROOT,
                            "%s, %02d %s %d %02d:%02d:%02d GMT",
                            abbreviated(utc.getDayOfWeek().name()),
                            utc.getDayOfMonth(),
                            abbreviated(utc.getMonth().name()),
                            utc.getYear(),
                            utc.getHour(),
                            utc.getMinute(),
                            utc.getSecond());
            date = new Date(now.getEpochSecond(), text);
            lastDate = date;
        }
        return date.text();
    }

    private static String abbreviated(String name) {
        return name.charAt(0) + name.substring(1, 3).toLowerCase(Locale.ROOT);
    }

    private static String reason(int status) {
        return switch (status) {
            case 200 -> "OK";
            case 202 -> "Accepted";
            case 308 -> "Permanent Redirect";
            case 400 -> "Bad Request";
            case 401 -> "Unauthorized";
            case 403 -> "Forbidden";
            case 404 -> "Not Found";
            case 405 -> "Method Not Allowed";
            case 409 -> "Conflict";
            case 410 -> "Gone";
            case 411 -> "Length Required";
            case 412 -> "Precondition Failed";
            case 413 -> "Request Entity Too Large";
            case 414 -> "URI Too Long";
            case 422 -> "Unprocessable Entity";
            case 429 -> "Too Many Requests";
            case 500 -> "Internal Server Error";
            case 501 -> "Not Implemented";
            case 502 -> "Bad Gateway";
            case 503 -> "Service Unavailable";
            case 504 -> "Gateway Timeout";
            default -> "";
        };
    }
}
