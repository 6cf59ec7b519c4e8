package io.tamada.testkit.cluster;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A connection between [DcsClient] and [DcsServer]. A message is a list of strings, in which an
/// empty string stands for null.
///
/// A request is a [Call], the cluster's base path and the arguments. A response is an [Answer] and
/// its values.
final class Wire {

    enum Call {
        RANGE,
        PUT,
        REMOVE,
        REMOVE_OWNED,
        REMOVE_ALL,
        OPEN_SESSION,
        RENEW_SESSION,
        /// The response has the absolute paths of the keys of all clusters.
        ALL_KEYS,
        /// The responses are change notifications, until the connection is closed.
        WATCH
    }

    enum Answer {
        YES,
        NO,
        NOT_OWNER,
        UNKNOWN
    }

    private static final int LENGTH_MAX = 16 << 20;

    private final DataInputStream in;
    private final DataOutputStream out;

    Wire(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    }

    void send(List<String> message) throws IOException {
        out.writeInt(message.size());
        for (String part : message) {
            byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
            out.writeInt(bytes.length);
            out.write(bytes);
        }
        out.flush();
    }

    List<String> receive() throws IOException {
        List<String> message = new ArrayList<>();
        for (int left = length(); left > 0; left--) {
            byte[] bytes = new byte[length()];
            in.readFully(bytes);
            message.add(new String(bytes, StandardCharsets.UTF_8));
        }
        return message;
    }

    private int length() throws IOException {
        int length = in.readInt();
        if (length < 0 || length > LENGTH_MAX) {
            throw new IOException("invalid length in a DCS message: " + length);
        }
        return length;
    }
}
