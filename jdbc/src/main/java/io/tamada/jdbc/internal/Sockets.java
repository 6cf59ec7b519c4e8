package io.tamada.jdbc.internal;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/// The TCP sockets of one connection, including those of its cancel requests.
///
/// `Connection.abort` alone is not enough. There is no connection during the login, and closing a
/// TLS socket waits for a thread that is blocked in a write to a frozen host.
final class Sockets {

    private final List<Socket> open = new ArrayList<>();
    private boolean reset;

    synchronized Socket create() throws IOException {
        if (reset) {
            throw new SocketException("The connection was aborted");
        }
        open.removeIf(Socket::isClosed);
        Socket socket = new Socket();
        open.add(socket);
        return socket;
    }

    /// Closes the sockets without blocking, and discards the data that has not been sent.
    synchronized void reset() {
        reset = true;
        for (Socket socket : open) {
            try (socket) {
                socket.setSoLinger(true, 0);
            } catch (IOException e) {
                // It is closed already.
            }
        }
    }
}
