package io.tamada.dcs.raft.wire;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;

/// Mutual challenge-response authentication with the group's secret. It yields two keys that are
/// unique to the connection.
///
/// All data read before authentication has a fixed length: 36 bytes of magic and nonce, and 32
/// bytes of proof. The client proves first, so an unauthenticated client receives nothing that
/// would help to guess the password.
///
/// The nonce starts with a marker and the sender's [GroupId]; 16 bytes remain random. The proofs
/// cover the whole nonce, and a version without group IDs treats all of it as random.
final class Handshake {

    private static final byte[] MAGIC = {'T', 'R', 'F', 1};
    private static final long GROUP_MARKER = 0x5452_4647_524f_5550L;
    private static final int NONCE = 32;
    private static final int PROOF = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Handshake() {}

    /// The keys of one connection, from one side's point of view.
    ///
    /// @param peerGroup the group ID that the peer presented
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Keys(byte[] sending, byte[] receiving, GroupId peerGroup, GroupSecret secret) {}

    /// Runs the client side of the handshake.
    ///
    /// @throws WrongPasswordException if either side rejects the other
    static Keys connect(InputStream in, OutputStream out, GroupSecret secret, GroupId group)
            throws IOException {
        byte[] mine = sendHello(out, group);
        DataInputStream data = new DataInputStream(in);
        byte[] theirs = readHello(data);
        out.write(secret.derive("client proof", mine, theirs));
        out.flush();
        byte[] proof = new byte[PROOF];
        int verdict = data.read();
        if (verdict < 0) {
            throw new EOFException();
        }
        if (verdict != 1) {
            throw new WrongPasswordException(
                    "authentication failed: the peer rejected this node's raft.password");
        }
        data.readFully(proof);
        if (!MessageDigest.isEqual(proof, secret.derive("server proof", mine, theirs))) {
            throw new WrongPasswordException(
                    "authentication failed: the peer uses a different raft.password");
        }
        return new Keys(
                secret.derive("client to server", mine, theirs),
                secret.derive("server to client", mine, theirs),
                groupIn(theirs),
                secret);
    }

    /// Runs the server side of the handshake.
    ///
    /// @throws WrongPasswordException if the client fails to authenticate
    static Keys accept(InputStream in, OutputStream out, List<GroupSecret> secrets, GroupId group)
            throws IOException {
        DataInputStream data = new DataInputStream(in);
        byte[] theirs = readHello(data);
        byte[] mine = sendHello(out, group);
        byte[] proof = new byte[PROOF];
        data.readFully(proof);
        GroupSecret secret =
                secrets.stream()
                        .filter(each ->
                                MessageDigest.isEqual(
                                        proof, each.derive("client proof", theirs, mine)))
                        .findFirst()
                        .orElse(null);
        if (secret == null) {
            out.write(0);
            out.flush();
            throw new WrongPasswordException(
                    "authentication failed: the peer uses a different raft.password");
        }
        out.write(1);
        out.write(secret.derive("server proof", theirs, mine));
        out.flush();
        return new Keys(
                secret.derive("server to client", theirs, mine),
                secret.derive("client to server", theirs, mine),
                groupIn(theirs),
                secret);
    }

    private static byte[] sendHello(OutputStream out, GroupId group) throws IOException {
        byte[] nonce = new byte[NONCE];
        RANDOM.nextBytes(nonce);
        ByteBuffer.wrap(nonce).putLong(GROUP_MARKER).putLong(group.value());
        out.write(MAGIC);
        out.write(nonce);
        out.flush();
        return nonce;
    }

    private static GroupId groupIn(byte[] nonce) {
        ByteBuffer in = ByteBuffer.wrap(nonce);
        return in.getLong() == GROUP_MARKER ? new GroupId(in.getLong()) : GroupId.NONE;
    }

    private static byte[] readHello(DataInputStream in) throws IOException {
        byte[] magic = new byte[MAGIC.length];
        in.readFully(magic);
        if (!Arrays.equals(magic, MAGIC)) {
            throw new WrongPasswordException(
                    "the peer does not use the Tamada Raft protocol, or only one side uses TLS");
        }
        byte[] nonce = new byte[NONCE];
        in.readFully(nonce);
        return nonce;
    }
}
