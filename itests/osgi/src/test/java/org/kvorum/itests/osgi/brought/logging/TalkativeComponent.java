// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.logging;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.log.FormatterLogger;
import org.osgi.service.log.LogService;
import org.osgi.service.log.Logger;
import org.osgi.service.log.LoggerFactory;

/** Logs in each way that the Log Service offers. */
@Component(
        service = {},
        immediate = true)
public final class TalkativeComponent {
    /** Logs. */
    @Activate
    @SuppressWarnings("deprecation")
    public TalkativeComponent(@Reference(service = LoggerFactory.class) Logger log, @Reference LogService service) {
        log.info("placeholders {} {} {}", 1, 2, 3, new IllegalStateException("the cause"));
        log.debug("a hidden line");
        service.getLogger("example.verbose.Part").debug(verbose -> verbose.debug("a debug line"));
        service.getLogger("example", FormatterLogger.class).warn("formatted %03d", 7);
        service.log(LogService.LOG_INFO, "the old method {}");
    }
}
