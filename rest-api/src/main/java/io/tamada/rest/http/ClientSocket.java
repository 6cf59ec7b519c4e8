package io.tamada.rest.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Adapts a non-blocking channel to the [Socket] API, which TLS needs. It can wait for its client
/// without a thread. An interrupt or a timeout during a read or write closes it.
final class ClientSocket extends Socket {

    /// Each thread keeps a native buffer of the size of its largest read or write.
    private static final int PART_BYTES_MAX = 16 * 1024;

    private final SocketChannel channel;
    private final SelectionKey key;
    private final InetSocketAddress client;
    private final Runnable beforeWait;
    private final Semaphore readiness = new Semaphore(0);
    private volatile Runnable whenReady = () -> {};
    private int timeoutMillis = (int) HttpTransport.IDLE_MAX.toMillis();

    private ClientSocket(SocketChannel channel, Selector selector, Runnable beforeWait)
            throws IOException {
        super(Proxy.NO_PROXY);
        this.channel = channel;
        this.client = (InetSocketAddress) channel.getRemoteAddress();
        this.key = channel.register(selector, 0);
        this.beforeWait = beforeWait;
    }

    /// @param selector its thread must call [#ready] on the attachment of each selected key
    /// @param beforeWait runs on a thread that is about to wait for the client
    static ClientSocket of(SocketChannel channel, Selector selector, Runnable beforeWait)
            throws IOException {
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        ClientSocket socket = new ClientSocket(channel, selector, beforeWait);
        socket.key.attach(socket);
        return socket;
    }

    /// Runs the action once on the selector's thread, when the client has sent data or has left.
    void whenReadable(Runnable action) throws SocketException {
        when(SelectionKey.OP_READ, action);
    }

    private void when(int operation, Runnable action) throws SocketException {
        whenReady = action;
        try {
            key.interestOps(operation);
        } catch (CancelledKeyException | ClosedSelectorException _) {
            throw new SocketException("the socket is closed");
        }
        key.selector().wakeup();
    }

    void ready() {
        try {
            key.interestOps(0);
        } catch (CancelledKeyException _) {
            // Closed since it was selected.
            return;
        }
        whenReady.run();
    }

    private void await(int operation) throws IOException {
        beforeWait.run();
        when(operation, readiness::release);
        try {
            long millis = timeoutMillis == 0 ? Long.MAX_VALUE : timeoutMillis;
            if (!readiness.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
                close();
                throw new SocketTimeoutException("the client has stalled");
            }
        } catch (InterruptedException _) {
            close();
            Thread.currentThread().interrupt();
            throw new SocketException("the transfer was aborted");
        }
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] to, int offset, int length) throws IOException {
                ByteBuffer target = ByteBuffer.wrap(to, offset, Math.min(length, PART_BYTES_MAX));
                int count = channel.read(target);
                while (count == 0 && length > 0) {
                    await(SelectionKey.OP_READ);
                    count = channel.read(target);
                }
                return count;
            }

            @Override
            public int available() throws IOException {
                return channel.socket().getInputStream().available();
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] from, int offset, int length) throws IOException {
                int written = 0;
                while (written < length) {
                    int part = Math.min(length - written, PART_BYTES_MAX);
                    int count = channel.write(ByteBuffer.wrap(from, offset + written, part));
                    if (count == 0) {
                        await(SelectionKey.OP_WRITE);
                    }
                    written += count;
                }
            }
        };
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public InetSocketAddress getRemoteSocketAddress() {
        return client;
    }

    @Override
    public InetAddress getInetAddress() {
        return client.getAddress();
    }

    @Override
    public int getPort() {
        return client.getPort();
    }

    @Override
    public int getSoTimeout() {
        return timeoutMillis;
    }

    @Override
    public void setSoTimeout(int millis) {
        timeoutMillis = millis;
    }

    /// Sets how long a read or a write waits for the client.
    void setTimeout(Duration timeout) {
        timeoutMillis = (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
    }

    @Override
    public int getSoLinger() {
        return -1;
    }

    @Override
    public void shutdownInput() throws IOException {
        channel.shutdownInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
        channel.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        super.close();
        try {
            channel.close();
        } finally {
            readiness.release();
            // The selector releases the file descriptor.
            key.selector().wakeup();
        }
    }
}
