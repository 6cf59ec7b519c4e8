package io.tamada.io.tls;

import java.security.KeyManagementException;
import java.security.Provider;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// A TLS context that delegates every call to the context built from the latest files.
///
/// The whole context is replaced, not only its key and trust managers. A session resumed from the
/// old cache would bypass both, and keep the old certificate and CAs in effect.
final class RenewingContext extends SSLContext {

    /// @param identification the endpoint identification algorithm of its sockets; null for none
    RenewingContext(RenewingFiles<SSLContext> contexts, @Nullable String identification) {
        this(contexts::get, contexts.get().getProvider(), identification);
    }

    RenewingContext(
            Supplier<SSLContext> contexts,
            @Nullable Provider provider,
            @Nullable String identification) {
        super(
                new Delegate(contexts, new RenewingSockets(contexts, identification)),
                provider,
                "TLS");
    }

    private static final class Delegate extends SSLContextSpi {

        private final Supplier<SSLContext> contexts;
        private final SSLSocketFactory sockets;

        Delegate(Supplier<SSLContext> contexts, SSLSocketFactory sockets) {
            this.contexts = contexts;
            this.sockets = sockets;
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
                throws KeyManagementException {
            throw new KeyManagementException(
                    "this context is initialized from PEM files and cannot be reinitialized");
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return sockets;
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return contexts.get().getServerSocketFactory();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return contexts.get().createSSLEngine();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return contexts.get().createSSLEngine(host, port);
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return contexts.get().getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return contexts.get().getClientSessionContext();
        }

        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            return contexts.get().getDefaultSSLParameters();
        }

        @Override
        protected SSLParameters engineGetSupportedSSLParameters() {
            return contexts.get().getSupportedSSLParameters();
        }
    }
}
