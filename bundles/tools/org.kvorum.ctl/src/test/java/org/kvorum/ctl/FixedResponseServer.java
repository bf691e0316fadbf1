// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.HexFormat;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.TrustManagerFactory;
import org.kvorum.frames.FrameOutput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Hpack;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.ResponseHeader;
import org.kvorum.proto.mvccpb.KeyValue;

/** A server on loopback that responds to each gRPC call with the same message. It serves one connection at a time. */
final class FixedResponseServer implements AutoCloseable {
    /** The type of the signature, ECDSA with SHA-256, in DER. */
    private static final String ALGORITHM = "300a06082a8648ce3d040302";

    /** CN=a. */
    private static final String NAME = "300c310a300806035504030c0161";

    /** From 2000 to the end of 9999. */
    private static final String VALIDITY = "3020170d3030303130313030303030305a180f39393939313233313233353935395a";

    /** The alternative name 127.0.0.1. */
    private static final String EXTENSIONS = "a3133011300f0603551d110408300687047f000001";

    private final ServerSocket listener;

    private FixedResponseServer(ServerSocket listener) throws IOException {
        this.listener = listener;
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        var thread = new Thread(this::accept, "fixed-response");
        thread.setDaemon(true);
        thread.start();
    }

    static FixedResponseServer plain() throws IOException {
        return new FixedResponseServer(new ServerSocket());
    }

    /** Starts a server with TLS that asks for a certificate. Writes its new certificate and its key to the files. */
    static FixedResponseServer secure(Path certificateFile, Path keyFile) throws IOException, GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        var pair = generator.generateKeyPair();
        var certificate = CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(certificate(pair)));
        Files.writeString(certificateFile, pem("CERTIFICATE", certificate.getEncoded()));
        Files.writeString(keyFile, pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("own", pair.getPrivate(), new char[0], new Certificate[] {certificate});
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        var listener = (SSLServerSocket) context.getServerSocketFactory().createServerSocket();
        var parameters = listener.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        parameters.setNeedClientAuth(true);
        listener.setSSLParameters(parameters);
        return new FixedResponseServer(listener);
    }

    /** Encodes a certificate by hand: the JDK has no API for it, and Bouncy Castle is too large for this executable. */
    private static byte[] certificate(KeyPair pair) throws GeneralSecurityException {
        var hex = HexFormat.of();
        // version 3, serial number 1
        var signed = der(
                "30",
                "a003020102020101" + ALGORITHM + NAME + VALIDITY + NAME
                        + hex.formatHex(pair.getPublic().getEncoded()) + EXTENSIONS);
        var signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(pair.getPrivate());
        signer.update(hex.parseHex(signed));
        return hex.parseHex(der("30", signed + ALGORITHM + der("03", "00" + hex.formatHex(signer.sign()))));
    }

    private static String der(String tag, String content) {
        int bytes = content.length() / 2;
        return tag + String.format(bytes < 0x80 ? "%02x" : bytes < 0x100 ? "81%02x" : "82%04x", bytes) + content;
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + type
                + "-----\n";
    }

    String endpoint() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try (var socket = listener.accept()) {
                serve(new DataInputStream(socket.getInputStream()), socket.getOutputStream());
            } catch (IOException closed) {
                // Each connection ends like this, and so does the listener.
            }
        }
    }

    private static void serve(DataInputStream in, OutputStream output) throws IOException {
        var out = new FrameOutput(256);
        out.frame(0, Frames.SETTINGS, 0, 0);
        Frames.windowUpdate(out, 0, 1);
        in.skipNBytes(Frames.PREFACE.length);
        while (true) {
            output.write(out.array(), 0, out.length());
            out.clear();
            int lengthAndType = in.readInt();
            int flags = in.readUnsignedByte();
            int stream = in.readInt();
            in.skipNBytes(lengthAndType >>> 8);
            if ((lengthAndType & 0xff) == Frames.DATA && (flags & Frames.END_STREAM) != 0) {
                respond(out, stream);
            }
        }
    }

    /** The other responses read the pair as a field of their own, or as an unknown one. */
    private static void respond(FrameOutput out, int stream) {
        var message = RangeResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(2))
                .addKvs(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("key")))
                .build()
                .toByteArray();
        int start = out.beginFrame();
        Hpack.literal(out, ":status", "200");
        Hpack.literal(out, "content-type", "application/grpc");
        out.endFrame(start, Frames.HEADERS, Frames.END_HEADERS, stream);
        start = out.beginFrame();
        out.u8(0);
        out.i32(message.length);
        out.bytes(message, 0, message.length);
        out.endFrame(start, Frames.DATA, 0, stream);
        start = out.beginFrame();
        // HPACK: grpc-status: 0, in Huffman code as Go sends it
        var status = HexFormat.of().parseHex("00889acac8b21234da8f0130");
        out.bytes(status, 0, status.length);
        out.endFrame(start, Frames.HEADERS, Frames.END_HEADERS | Frames.END_STREAM, stream);
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
