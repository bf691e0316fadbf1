// SPDX-License-Identifier: Apache-2.0
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;
import org.kvorum.embed.KvorumServerException;

/** Embeds a server, and prints what each of its sides answers, or why it does not start. */
public final class Application {
    public static void main(String[] arguments) throws Exception {
        var config = KvorumConfig.in(Path.of(arguments[0]))
                .engine(arguments[1])
                .peerUrls("https://127.0.0.1:0")
                .flag("peer-auto-tls", "true");
        try (var server = KvorumServer.start(config);
                var client = Client.builder().endpoints(server.clientEndpoint()).build()) {
            client.getKVClient()
                    .put(ByteSequence.from(new byte[] {'a'}), ByteSequence.from(new byte[] {'b'}))
                    .get();
            var url = server.clientEndpoint().toString();
            print(HttpRequest.newBuilder(URI.create(url + "/health")));
            print(HttpRequest.newBuilder(URI.create(url + "/metrics")));
            print(HttpRequest.newBuilder(URI.create(url + "/v3/kv/range"))
                    .POST(HttpRequest.BodyPublishers.ofString("{\"key\": \"YQ==\"}")));
            print(HttpRequest.newBuilder(URI.create(url + "/v3/auth/user/add"))
                    .POST(HttpRequest.BodyPublishers.ofString("{\"name\": \"u\", \"password\": \"p\"}")));
            print(HttpRequest.newBuilder(URI.create(url + "/v3/auth/user/list"))
                    .POST(HttpRequest.BodyPublishers.ofString("{}")));
        } catch (KvorumServerException refusal) {
            System.out.println(refusal.getMessage());
        }
    }

    private static void print(HttpRequest.Builder request) throws Exception {
        var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        System.out.println(client.send(request.build(), HttpResponse.BodyHandlers.ofString())
                .body());
    }
}
