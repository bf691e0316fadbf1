// SPDX-License-Identifier: Apache-2.0
package example.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.condition.Condition;

/** A cluster singleton. It writes to the database every second, and once more when it is deactivated. */
@Component
public final class Job {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final long token;

    @Activate
    public Job(
            @Reference(name = "leadership", service = Condition.class, target = "(osgi.condition.id=kvorum.leader.job)")
                    Map<String, Object> leadership) {
        token = (Long) leadership.get("kvorum.leader.token");
    }

    /** The constructor starts nothing: if the leadership ends while it runs, the instance is never deactivated. */
    @Activate
    void start() {
        if (Files.exists(Path.of(System.getProperty("karaf.base"), "broken"))) {
            Events.add("job failed to start");
            throw new IllegalStateException("this container has the file \"broken\"");
        }
        Events.add("job activated, token " + token);
        timer.scheduleWithFixedDelay(this::write, 0, 1, TimeUnit.SECONDS);
    }

    private void write() {
        if (!Database.update(token)) {
            Events.add("write refused, token " + token);
        }
    }

    /** The work must have ended when this method returns, because the successor starts then. */
    @Deactivate
    void stop() throws InterruptedException {
        timer.execute(this::write);
        timer.shutdown();
        timer.awaitTermination(1, TimeUnit.MINUTES);
        Events.add("job deactivated, token " + token);
    }
}
