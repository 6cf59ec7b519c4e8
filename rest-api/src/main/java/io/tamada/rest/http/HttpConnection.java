package io.tamada.rest.http;

import io.tamada.ha.model.internal.Errors;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// One client connection. Each run serves one request.
///
/// Between requests it is idle, has no thread, and can be closed from any thread. Every transfer
/// runs under the [TransferGuard].
final class HttpConnection implements Runnable {

    private static final Logger LOG = System.getLogger(HttpConnection.class.getName());

    private static final long BUSY = Long.MAX_VALUE;

    private static final long CLOSED = -1;

    /// The maximum number of bytes of a rejected request to discard before closing the connection.
    private static final int DISCARD_BYTES_MAX = 4 << 20;

    /// A body up to this size is sent with the headers in a single write.
    private static final int ONE_WRITE_MAX = 16 * 1024;

    /// The first byte of a TLS handshake.
    private static final int TLS_RECORD = 0x16;

    private static final byte[] CONTINUE =
            "HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final HttpTransport listener;
    private final TransferGuard guard;
    private final Workers workers;
    private final ClientSocket tcp;
    private final InetSocketAddress client;
    private final AtomicLong idleSince;

    /// The socket that carries requests: [#tcp], or a TLS socket on top of it.
    private Socket socket;

    /// Null until the client has sent data.
    private @Nullable HttpInput input;

    private boolean hasClientCertificate;

    /// Whether the client has sent anything. Used only by the selecting thread.
    private boolean begun;

    HttpConnection(HttpTransport listener, TransferGuard guard, Workers workers, ClientSocket tcp) {
        this.listener = listener;
        this.guard = guard;
        this.workers = workers;
        this.tcp = tcp;
        this.socket = tcp;
        this.client = tcp.getRemoteSocketAddress();
        this.idleSince = new AtomicLong(listener.uptimeNanos());
    }

    /// Returns the listener's uptime at which the connection became idle; `Long.MAX_VALUE` during a
    /// request.
    long idleSince() {
        return idleSince.get();
    }

    /// Returns how long the connection may be idle. Only the selecting thread may call this.
    Duration idleMax() {
        return begun ? HttpTransport.IDLE_MAX : firstTimeout();
    }

    private Duration firstTimeout() {
        RestSettings.Limits limits = listener.settings().limits();
        return listener.tls() == null ? limits.requestTimeout() : limits.handshakeTimeout();
    }

    /// Closes the connection unless a request is in progress. May be called from any thread.
    boolean closeIfIdle() {
        long since = idleSince.get();
        if (since == BUSY || !idleSince.compareAndSet(since, CLOSED)) {
            return false;
        }
        abort();
        return true;
    }

    /// Closes the connection at once. May be called from any thread.
    void abort() {
        listener.forget(this);
        try {
            tcp.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "could not close the connection from {0}: {1}", client, e);
        }
    }

    /// Queues this connection for a thread as soon as the client has sent more.
    void awaitRequest() throws IOException {
        if ((input != null && input.hasBuffered())
                || (socket instanceof SSLSocket && socket.getInputStream().available() > 0)) {
            listener.queue(this);
        } else {
            tcp.whenReadable(this::requestArrived);
        }
    }

    /// Queues the connection for a thread. Its idle time is reset, so that it is not closed while
    /// it waits.
    private void requestArrived() {
        begun = true;
        idleSince.updateAndGet(since -> since == CLOSED ? CLOSED : listener.uptimeNanos());
        workers.execute(this);
    }

    @Override
    public void run() {
        boolean open = false;
        try {
            if (becomeBusy() && guard.guarded(this::serve) && becomeIdle()) {
                awaitRequest();
                open = true;
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "connection from {0} ended: {1}", client, e);
        } finally {
            if (!open) {
                abort();
            }
        }
    }

    private boolean becomeIdle() {
        idleSince.set(listener.uptimeNanos());
        return !listener.isClosing();
    }

    private boolean becomeBusy() {
        return idleSince.getAndSet(BUSY) != CLOSED;
    }

    /// Serves one request. The TLS handshake and the first request are guarded as one transfer,
    /// which limits clients that send nothing.
    ///
    /// @return whether another request may follow
    private boolean serve() throws IOException {
        if (input == null) {
            tcp.setTimeout(firstTimeout());
            input = open();
        }
        tcp.setTimeout(listener.settings().limits().requestTimeout());
        HttpInput in = input;
        return in != null
                && in.await()
                && (socket instanceof SSLSocket || listener.acceptsPlain())
                && exchange(in);
    }

    /// TLS needs large buffers, so it starts only after the client has sent data.
    ///
    /// @return null if the client has left or is refused
    private @Nullable HttpInput open() throws IOException {
        SSLContext context = listener.tls();
        if (context == null) {
            return new HttpInput(tcp.getInputStream());
        }
        PushbackInputStream raw = new PushbackInputStream(tcp.getInputStream());
        int first = raw.read();
        if (first < 0) {
            return null;
        }
        raw.unread(first);
        if (first != TLS_RECORD && listener.acceptsPlain()) {
            return new HttpInput(raw);
        }
        // TLS reads this stream to its end before it would read from the socket itself.
        HandshakeInput records = new HandshakeInput(raw, listener.handshakeLimiter());
        SSLSocket secure = (SSLSocket) context.getSocketFactory().createSocket(tcp, records, true);
        socket = secure;
        return handshake(secure, records) ? new HttpInput(secure.getInputStream()) : null;
    }

    private boolean handshake(SSLSocket secure, HandshakeInput records) throws IOException {
        RestSettings.Tls settings = listener.settings().tls();
        if (settings == null) {
            return false;
        }
        SSLParameters parameters = secure.getSSLParameters();
        if (!settings.ciphers().isEmpty()) {
            parameters.setCipherSuites(settings.ciphers().toArray(String[]::new));
        }
        // Without cafile no CA is trusted, as in Patroni. The JDK would trust public CAs.
        boolean trusts = settings.cafile() != null;
        switch (settings.verifyClient()) {
            case NONE -> {}
            case OPTIONAL -> parameters.setWantClientAuth(trusts);
            case REQUIRED -> {
                if (!trusts) {
                    return false;
                }
                parameters.setNeedClientAuth(true);
            }
        }
        secure.setSSLParameters(parameters);
        try {
            secure.startHandshake();
        } finally {
            records.endHandshake();
        }
        try {
            hasClientCertificate = secure.getSession().getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException _) {
            hasClientCertificate = false;
        }
        return true;
    }

    /// Reads one request and sends the response.
    ///
    /// @return whether another request may follow
    private boolean exchange(HttpInput in) throws IOException {
        RequestHead head;
        try {
            head = RequestHead.read(in);
        } catch (ProtocolException e) {
            int status = e instanceof RequestHead.UriTooLongException ? 414 : 400;
            send(Response.text(status, "Malformed request: " + Errors.text(e)), false, false);
            return finish(in, true);
        }
        if (!guard.end()) {
            return false;
        }
        RequestBody body = new RequestBody(head, in);
        Response response = listener.handle(request(head, body));
        guard.begin();
        boolean keepAlive =
                head.keepsAlive()
                        && body.isConsumed()
                        && response.stream() == null
                        && listener.keepsAlive(client);
        try (MemoryPool.Share share = listener.responses().share()) {
            if (response.length() > ONE_WRITE_MAX && !share.growTo(response.length())) {
                // There is no memory for the body. A command still gets its status code, because it
                // has been executed.
                response = Request.isRead(head.method()) ? Response.busy() : response.withoutBody();
            }
            send(response, head.method().equals("HEAD"), keepAlive);
        }
        return keepAlive || finish(in, !body.isConsumed());
    }

    private Request request(RequestHead head, RequestBody body) {
        Map<String, String> query;
        Set<String> flags;
        try {
            query = Request.query(head.query());
            flags = Request.flags(head.query());
        } catch (IllegalArgumentException _) {
            query = Map.of();
            flags = Set.of();
        }
        return new Request(
                head.method(),
                head.path(),
                query,
                flags,
                client.getAddress(),
                head.header("authorization"),
                head.header("tamada-recipient"),
                hasClientCertificate,
                new BrowserHeaders(
                        head.header("sec-fetch-site"), head.header("origin"), head.header("host")),
                (bytesMax, room) -> read(head, body, bytesMax, room));
    }

    private Request.Read read(
            RequestHead head, RequestBody body, int bytesMax, LongPredicate room) {
        guard.begin();
        try {
            if (head.expectsContinue()
                    && head.contentLength() <= bytesMax
                    && room.test(head.contentLength())) {
                socket.getOutputStream().write(CONTINUE);
            }
            return body.read(bytesMax, room);
        } catch (IOException e) {
            return new Request.Read.Broken(Errors.text(e));
        } finally {
            if (!guard.end()) {
                abort();
            }
        }
    }

    private void send(Response response, boolean headOnly, boolean keepAlive) throws IOException {
        Response.Stream stream = response.stream();
        byte[] head =
                ResponseHead.of(
                        response,
                        listener.settings(),
                        listener.now(),
                        stream == null && !headOnly,
                        keepAlive);
        byte[] body = response.body();
        OutputStream out = socket.getOutputStream();
        if (stream != null) {
            stream(head, stream);
        } else if (headOnly) {
            out.write(head);
        } else if (body.length > ONE_WRITE_MAX) {
            out.write(head);
            out.write(body);
        } else {
            byte[] both = Arrays.copyOf(head, head.length + body.length);
            System.arraycopy(body, 0, both, head.length, body.length);
            out.write(both);
        }
    }

    /// Sends a stream in parts, each with its own timeout. The body ends when the connection
    /// closes.
    private void stream(byte[] head, Response.Stream stream) throws IOException {
        OutputStream out = socket.getOutputStream();
        try {
            out.write(head);
        } catch (IOException _) {
            // The stream must still run, and fail, to release its resources.
            abort();
        }
        try {
            stream.writeTo(text -> {
                guard.begin();
                out.write(text.getBytes(StandardCharsets.UTF_8));
                if (!guard.end()) {
                    throw new IOException("the client is reading too slowly");
                }
            });
        } catch (InterruptedException e) {
            throw new IOException("the stream was interrupted", e);
        } finally {
            guard.begin();
        }
    }

    /// Shuts the connection down after its last response.
    ///
    /// @param unread true if the client may still be sending. Closing immediately would reset the
    ///   connection, which can discard the response before the client has read it.
    /// @return false
    private boolean finish(HttpInput in, boolean unread) throws IOException {
        socket.shutdownOutput();
        if (unread) {
            in.copy(DISCARD_BYTES_MAX, OutputStream.nullOutputStream());
        }
        return false;
    }
}
