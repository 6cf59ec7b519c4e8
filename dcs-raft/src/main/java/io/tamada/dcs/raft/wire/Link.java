package io.tamada.dcs.raft.wire;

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
import org.jspecify.annotations.Nullable;

/// One authenticated connection: frames out through a bounded queue, frames in to a [Receiver], in
/// order.
///
/// [#offer] never blocks: who sends may hold locks of the consensus, and the other side may be
/// frozen.
final class Link implements Closeable {

    private static final int QUEUE_MAX = 4096;
    private static final long STACK_BYTES = 256 * 1024;

    private final Socket plain;
    private final Socket socket;
    private final String name;
    private final GroupId peerGroup;
    private final FrameCipher opening;
    private final FrameCipher sealing;
    private final BlockingQueue<Frame> outgoing = new LinkedBlockingQueue<>(QUEUE_MAX);
    private final InOrder received = new InOrder("raft-link-work");
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile @Nullable Thread writer;
    private volatile long heardNanos = System.nanoTime();

    /// Gets what comes in, on the link's reading thread.
    interface Receiver {
        void received(Frame frame) throws IOException;

        /// Called once, when the link is closed for whatever reason.
        void closed();
    }

    /// @param plain what `socket` runs over; the same without TLS
    Link(Socket plain, Socket socket, Handshake.Keys keys) {
        this.plain = plain;
        this.socket = socket;
        this.name = socket.getInetAddress().getHostAddress() + ":" + socket.getPort();
        this.peerGroup = keys.peerGroup();
        this.opening = FrameCipher.opening(keys.receiving());
        this.sealing = FrameCipher.sealing(keys.sending());
    }

    void start(Receiver receiver) {
        // Two small threads that wait inside the kernel: a virtual one takes three more to be
        // woken.
        Thread writing = thread("raft-link-writer", this::write);
        writer = writing;
        writing.start();
        thread("raft-link-reader", () -> read(receiver)).start();
    }

    private static Thread thread(String name, Runnable work) {
        return Thread.ofPlatform().daemon().name(name).stackSize(STACK_BYTES).unstarted(work);
    }

    /// Queues a frame.
    ///
    /// @return false when the link is closed, or so far behind that it is given up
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

    private void write() {
        try (DataOutputStream out =
                new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 4096))) {
            while (!closed.get()) {
                Frame frame = outgoing.take();
                byte[] sealed = sealing.next(frame.bytes());
                out.writeInt(sealed.length);
                out.write(sealed);
                if (outgoing.isEmpty()) {
                    out.flush();
                }
            }
        } catch (IOException | InterruptedException _) {
            // The reading side tells who waits.
        } finally {
            close();
        }
    }

    private void read(Receiver receiver) {
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(socket.getInputStream(), 4096))) {
            while (!closed.get()) {
                Frame frame = Frame.read(in, opening);
                heardNanos = System.nanoTime();
                receiver.received(frame);
            }
        } catch (IOException _) {
            // A connection that is gone or garbled is closed; both sides know how to begin anew.
        } finally {
            close();
            receiver.closed();
        }
    }

    GroupId peerGroup() {
        return peerGroup;
    }

    boolean isOpen() {
        return !closed.get();
    }

    /// How long nothing has come in.
    long silentNanos() {
        return System.nanoTime() - heardNanos;
    }

    /// For what has to be done in the order in which it came in, and takes a while.
    InOrder inOrder() {
        return received;
    }

    @Override
    public String toString() {
        return name;
    }

    /// Never blocks: a TLS socket would say goodbye first, and wait for a write that hangs.
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            try {
                plain.close();
            } catch (IOException _) {
                // Nothing can be done about it.
            }
            Thread writing = writer;
            if (writing != null) {
                writing.interrupt();
            }
        }
    }
}
