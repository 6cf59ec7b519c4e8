package io.tamada.dcs.raft.wire;

import io.tamada.ha.port.PlatformThreads;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// One authenticated connection. Outgoing frames pass through a bounded queue, and incoming frames
/// go to a [Receiver] in order.
///
/// [#offer] never blocks, because the sender may hold consensus locks and the peer may be frozen.
final class Link implements Closeable {

    private static final int QUEUE_MAX = 4096;

    private final Socket plain;
    private final Socket socket;
    private final String name;
    private final GroupId peerGroup;
    private final ConnectionSecurity.SecurityMode securityMode;
    private final FrameCipher decrypting;
    private final FrameCipher encrypting;
    private final BlockingQueue<Frame> outgoing = new LinkedBlockingQueue<>(QUEUE_MAX);
    private final SerialExecutor received = new SerialExecutor("raft-link-work");
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile @Nullable Thread writer;
    private volatile long lastReceivedNanos = System.nanoTime();

    /// Receives incoming frames on the link's reader thread.
    interface Receiver {
        /// Called before a frame is read.
        ///
        /// @return false to close the link
        default boolean arriving(int bodyBytes) {
            return true;
        }

        /// Called on the writer thread when an offered frame has left the queue.
        default void written(Frame frame) {}

        void received(Frame frame) throws IOException;

        /// Called once, when the link is closed for whatever reason.
        void closed();
    }

    /// @param plain the TCP socket under `socket`; the same object without TLS
    Link(Socket plain, Socket socket, Handshake.Keys keys) {
        this.plain = plain;
        this.socket = socket;
        this.name = socket.getInetAddress().getHostAddress() + ":" + socket.getPort();
        this.peerGroup = keys.peerGroup();
        this.securityMode =
                new ConnectionSecurity.SecurityMode(keys.secret(), socket instanceof SSLSocket);
        this.decrypting = FrameCipher.forDecryption(keys.receiving());
        this.encrypting = FrameCipher.forEncryption(keys.sending());
    }

    void start(Receiver receiver) {
        Thread writing =
                PlatformThreads.factory("raft-link-writer").newThread(() -> write(receiver));
        writer = writing;
        writing.start();
        PlatformThreads.start("raft-link-reader", () -> read(receiver));
    }

    /// Queues a frame.
    ///
    /// @return false if the link is closed, or was just closed because its queue is full
    boolean offer(Frame frame) {
        if (closed.get()) {
            return false;
        }
        if (!outgoing.offer(frame)) {
            close();
            return false;
        }
        return true;
    }

    private void write(Receiver receiver) {
        try (DataOutputStream out =
                new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 4096))) {
            while (!closed.get()) {
                Frame frame = outgoing.take();
                byte[] sealed = encrypting.next(frame.bytes());
                out.writeInt(sealed.length);
                out.write(sealed);
                receiver.written(frame);
                if (outgoing.isEmpty()) {
                    out.flush();
                }
            }
        } catch (IOException | InterruptedException _) {
            // The reader notifies the waiting callers.
        } finally {
            close();
        }
    }

    private void read(Receiver receiver) {
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(socket.getInputStream(), 4096))) {
            while (!closed.get()) {
                Frame frame = Frame.read(in, decrypting, receiver::arriving);
                lastReceivedNanos = System.nanoTime();
                receiver.received(frame);
            }
        } catch (IOException _) {
            // Close a lost or corrupt connection. Both sides can reconnect.
        } finally {
            close();
            receiver.closed();
        }
    }

    ConnectionSecurity.SecurityMode securityMode() {
        return securityMode;
    }

    GroupId peerGroup() {
        return peerGroup;
    }

    boolean isOpen() {
        return !closed.get();
    }

    /// Returns the time since the last received frame.
    long idleNanos() {
        return System.nanoTime() - lastReceivedNanos;
    }

    /// Returns the executor for slow work that must keep the order of arrival.
    SerialExecutor inOrder() {
        return received;
    }

    @Override
    public String toString() {
        return name;
    }

    /// Closes the TCP socket, which never blocks. A TLS socket would send close_notify first, and
    /// wait for a hung write.
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            try {
                plain.close();
            } catch (IOException _) {
                // There is no way to recover.
            }
            Thread writing = writer;
            if (writing != null) {
                writing.interrupt();
            }
        }
    }
}
