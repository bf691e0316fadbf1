// SPDX-License-Identifier: Apache-2.0
package example.modular;

import java.nio.file.Path;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;

/** Starts a member in the directory of the first argument, and writes and reads a key. */
public final class Greeter {
    public static void main(String[] args) throws InterruptedException {
        try (var server = KvorumServer.start(KvorumConfig.in(Path.of(args[0])))) {
            var keys = server.client().sync();
            keys.put("greeting", "hello");
            System.out.println(keys.get("greeting").orElseThrow().text());
        }
    }
}
