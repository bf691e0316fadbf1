// SPDX-License-Identifier: Apache-2.0
package example.changes;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.listener.WatchListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the changes of the keys below app/, and shows the latest ones in the shell. */
@Component(
        service = WatchListener.class,
        immediate = true,
        configurationPid = "example.changes",
        property = {WatchListener.KEY_PREFIX + "=app/", "osgi.command.scope=example", "osgi.command.function=changes"})
public final class RecentChanges implements WatchListener {
    private static final Logger LOG = LoggerFactory.getLogger(RecentChanges.class);

    private final Deque<String> recent = new ArrayDeque<>();
    private int limit;

    /** The properties of the configuration. */
    @interface Config {
        int limit() default 10;
    }

    @Activate
    @Modified
    synchronized void configure(Config config) {
        limit = Math.max(1, config.limit());
        LOG.info("keeping {} changes", limit);
    }

    @Override
    public synchronized void changed(long revision, List<KeyEvent> events) {
        for (var event : events) {
            LOG.atDebug().addKeyValue("key", event.entry().keyText()).log("a key has changed");
            recent.add(event.kind() + " " + event.entry().keyText());
            while (recent.size() > limit) {
                recent.remove();
            }
        }
    }

    /** The shell command. */
    public synchronized String changes() {
        return String.join("\n", recent);
    }
}
