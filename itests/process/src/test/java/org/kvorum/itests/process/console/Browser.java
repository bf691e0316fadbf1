// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Assumptions;
import org.kvorum.itests.process.MemberProcess;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.support.ui.WebDriverWait;

/** Chromium without a window. It loads nothing from other machines. */
final class Browser implements AutoCloseable {
    private static final List<String> PROGRAMS = List.of("/usr/bin/chromium", "/usr/bin/chromedriver");
    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("kvorum.patience", 120));

    private final ChromeDriver driver;

    private Browser(ChromeDriver driver) {
        this.driver = driver;
    }

    /** Starts a browser. Skips the test if none is installed. */
    static Browser start() {
        Assumptions.assumeTrue(
                PROGRAMS.stream().allMatch(program -> Files.isExecutable(Path.of(program))),
                "no browser: install Debian's packages chromium and chromium-driver");
        var options = new ChromeOptions()
                .setBinary(PROGRAMS.get(0))
                .addArguments(
                        "--headless=new",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-quic",
                        "--disable-dev-shm-usage",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync");
        options.setCapability("goog:loggingPrefs", Map.of(LogType.BROWSER, "ALL"));
        var service = new ChromeDriverService.Builder()
                .usingDriverExecutable(new File(PROGRAMS.get(1)))
                .usingAnyFreePort()
                .withTimeout(PATIENCE)
                .build();
        var driver = new ChromeDriver(service, options);
        driver.manage().window().setSize(new Dimension(1280, 900));
        return new Browser(driver);
    }

    /** Opens an address. */
    void open(String url) {
        driver.get(url);
    }

    /** Waits for an element, by a CSS selector, that contains a text. */
    WebElement find(String selector, String text) {
        return new WebDriverWait(driver, PATIENCE)
                .ignoring(StaleElementReferenceException.class)
                .withMessage(() -> selector + " with \"" + text + "\"; the page begins with: "
                        + text("body").lines().limit(40).toList())
                .until(page -> page.findElements(By.cssSelector(selector)).stream()
                        .filter(element -> element.getText().contains(text))
                        .findFirst()
                        .orElse(null));
    }

    void click(String selector, String text) {
        find(selector, text);
        // the page may draw the element again between finding and clicking it
        driver.executeScript(
                "[...document.querySelectorAll(arguments[0])].find(one => one.innerText.includes(arguments[1])).click()",
                selector,
                text);
    }

    /** Replaces the content of a field. */
    void type(String selector, String text) {
        var field = find(selector, "");
        field.clear();
        field.sendKeys(text);
    }

    /** Waits until the first element of a selector does not contain the text any more, nor "none". */
    void findNot(String selector, String text) {
        new WebDriverWait(driver, PATIENCE, Duration.ofMillis(20)).until(page -> {
            var now = text(selector);
            return !now.contains(text) && !now.contains("none");
        });
    }

    /** Runs a script, and returns its result. */
    Object run(String script, Object... arguments) {
        return Objects.requireNonNull(driver.executeScript(script, arguments));
    }

    /** Runs a script, and waits until it calls its last argument with the result. */
    Object runAsync(String script, Object... arguments) {
        return Objects.requireNonNull(driver.executeAsyncScript(script, arguments));
    }

    String text(String selector) {
        return driver.findElement(By.cssSelector(selector)).getText();
    }

    /** Saves a picture for the documentation, if the build is asked to write it anew. */
    void picture(String name) {
        if (Boolean.getBoolean("kvorum.rewrite")) {
            try {
                Files.write(
                        MemberProcess.program().resolveSibling("docs/images/" + name + ".png"),
                        driver.getScreenshotAs(OutputType.BYTES));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Returns the errors that the browser has logged since the last call, such as violations of the content security
     * policy.
     */
    List<String> errors() {
        return StreamSupport.stream(driver.manage().logs().get(LogType.BROWSER).spliterator(), false)
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
    }
}
