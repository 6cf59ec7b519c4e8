package io.tamada.dcs.etcd;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of an etcd v2 API request.
sealed interface Etcd2Reply {

    /// The etcd error code for a missing key.
    int NO_SUCH_KEY = 100;

    /// A response from a server.
    ///
    /// @param tree the body; empty if it is not a JSON object
    /// @param index the index of the latest change known to the server; 0 if not reported
    record Answered(Endpoint server, int status, Map<String, @Nullable Object> tree, long index)
            implements Etcd2Reply {

        boolean isOk() {
            return status == 200 || status == 201;
        }

        /// True if the precondition failed and nothing was changed.
        boolean isRefusal() {
            return status == 412 || error() == NO_SUCH_KEY;
        }

        /// True for a server error or overload. The request may still have been applied.
        boolean isServerError() {
            return status >= 500 || status == 429;
        }

        /// True if the server rejects the credentials, or their permissions do not suffice.
        boolean isDenial() {
            return status == 401 || status == 403;
        }

        /// The entries of the directory in the response; null if it has none.
        @Nullable List<Node> children() {
            if (!isOk() || !(tree.get("node") instanceof Map<?, ?> directory)) {
                return null;
            }
            return Node.childrenOf(directory);
        }

        /// True if the server does not know the v2 API.
        boolean lacksApi() {
            return status == 404 && tree.isEmpty();
        }

        /// The etcd error code; 0 for none.
        int error() {
            return tree.get("errorCode") instanceof Long code ? code.intValue() : 0;
        }

        /// The key or directory in the response; null for none.
        @Nullable Node node() {
            return Node.of(tree.get("node"));
        }

        /// Describes the error in one line.
        String problem() {
            if (lacksApi()) {
                return server
                        + " does not serve the etcd v2 API; start etcd (before 3.6) with --enable-v2, or use the etcd3 section";
            }
            Object message = tree.get("message");
            Object cause = tree.get("cause");
            return server
                    + " returned HTTP "
                    + status
                    + (message == null ? "" : ": " + message)
                    + (cause == null || cause.equals("") ? "" : " (" + cause + ")");
        }

        /// The client URLs in a member list response.
        List<String> clientUrls() {
            List<String> urls = new ArrayList<>();
            if (tree.get("members") instanceof List<?> members) {
                for (Object member : members) {
                    if (member instanceof Map<?, ?> one
                            && one.get("clientURLs") instanceof List<?> own) {
                        own.forEach(url -> urls.add(String.valueOf(url)));
                    }
                }
            }
            return urls;
        }
    }

    /// No response arrived before the deadline, or the connection failed.
    ///
    /// @param sent false if it is certain that no server received the request
    record NoResponse(String problem, boolean sent) implements Etcd2Reply {}

    /// A key or a directory.
    ///
    /// @param modified the index that changes with every write, including renewals
    /// @param created the index that changes when the key is created or overwritten
    ///   unconditionally, but not on a renewal or compare-and-swap
    /// @param expires whether the key has a TTL. The field `ttl` does not show this, because etcd
    ///   omits it between the expiry and the removal
    record Node(
            String path,
            @Nullable String value,
            long modified,
            long created,
            boolean expires,
            List<Node> children) {

        static @Nullable Node of(@Nullable Object tree) {
            if (!(tree instanceof Map<?, ?> map) || !(map.get("key") instanceof String path)) {
                return null;
            }
            return new Node(
                    path,
                    map.get("value") instanceof String value ? value : null,
                    map.get("modifiedIndex") instanceof Long index ? index : 0,
                    map.get("createdIndex") instanceof Long index ? index : 0,
                    map.containsKey("expiration"),
                    childrenOf(map));
        }

        private static List<Node> childrenOf(Map<?, ?> directory) {
            List<Node> children = new ArrayList<>();
            if (directory.get("nodes") instanceof List<?> nodes) {
                for (Object one : nodes) {
                    Node child = of(one);
                    if (child != null) {
                        children.add(child);
                    }
                }
            }
            return children;
        }
    }
}
