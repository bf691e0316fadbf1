// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import java.util.stream.StreamSupport;
import org.kvorum.itests.support.Program;
import org.openqa.selenium.By;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.firefox.FirefoxDriver;
import org.openqa.selenium.firefox.FirefoxOptions;
import org.openqa.selenium.firefox.GeckoDriverService;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.remote.RemoteWebDriver;
import org.openqa.selenium.support.ui.Select;
import org.openqa.selenium.support.ui.WebDriverWait;

/** A browser without a window: Chromium, unless a test asks for Firefox. It loads nothing from other machines. */
final class Browser implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("kvorum.timeout", 120));
    private static final Duration POLL = Duration.ofMillis(100);

    private final RemoteWebDriver driver;

    private Browser(RemoteWebDriver driver) {
        this.driver = driver;
        driver.manage().timeouts().scriptTimeout(TIMEOUT);
    }

    /** Starts a browser. */
    static Browser start() {
        return start(Map.of(), Map.of());
    }

    /**
     * Starts a browser that trusts an authority and has a client certificate. It does what the documentation tells a
     * person to do, and presents the certificate without a question.
     *
     * @param home an empty directory
     */
    static Browser withCertificate(Path home, Path authority, Path certificate, Path key) throws Exception {
        var script = """
                mkdir -p .pki/nssdb
                certutil -d sql:.pki/nssdb -N --empty-password
                certutil -d sql:.pki/nssdb -A -n authority -t C,, -i "$1"
                openssl pkcs12 -export -in "$2" -inkey "$3" -out client.p12 -passout pass:unused
                pk12util -d sql:.pki/nssdb -i client.p12 -W unused
                """;
        var tools = new ProcessBuilder("sh", "-ec", script, "sh", authority + "", certificate + "", key + "")
                .directory(home.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(tools.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(tools.waitFor()).as(output).isZero();
        var always = Map.of("*,*", Map.of("setting", Map.of("filters", List.of(Map.of()))));
        return start(
                Map.of("HOME", home.toString()),
                Map.of("profile.content_settings.exceptions.auto_select_certificate", always));
    }

    private static Browser start(Map<String, String> variables, Map<String, Object> preferences) {
        var options = new ChromeOptions()
                .setBinary(Program.CHROMIUM.path().toFile())
                .addArguments(
                        "--headless=new",
                        "--no-sandbox",
                        "--disable-gpu",
                        // Without a GPU, animations and the hidden pages of the browser's own interface are expensive.
                        "--force-prefers-reduced-motion",
                        "--disable-features=PreloadTopChromeWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup",
                        "--disable-quic",
                        "--disable-dev-shm-usage",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync");
        options.setExperimentalOption("prefs", preferences);
        options.setCapability("goog:loggingPrefs", Map.of(LogType.BROWSER, "ALL"));
        var service = new ChromeDriverService.Builder()
                .usingDriverExecutable(Program.CHROMIUM.path("chromedriver").toFile())
                .usingAnyFreePort()
                .withEnvironment(variables)
                .withTimeout(TIMEOUT)
                .build();
        var browser = new Browser(new ChromeDriver(service, options));
        browser.resize(1280, 900);
        return browser;
    }

    /** Starts Firefox. It has no {@link #errors}, {@link #resize} or {@link #downloadTo}. */
    static Browser firefox(Path downloads) {
        var options = new FirefoxOptions()
                .setBinary(Program.FIREFOX.path())
                .addArguments("--headless", "--width=1280", "--height=1000")
                .addPreference("ui.prefersReducedMotion", 1)
                .addPreference("browser.download.folderList", 2)
                .addPreference("browser.download.dir", downloads.toString());
        var service = new GeckoDriverService.Builder()
                .usingDriverExecutable(Program.FIREFOX.path("geckodriver").toFile())
                .usingAnyFreePort()
                .withTimeout(TIMEOUT)
                .build();
        return new Browser(new FirefoxDriver(service, options));
    }

    /** Chooses an option of a list. */
    void select(String selector, String value) {
        new Select(find(selector, "")).selectByValue(value);
    }

    /** Chooses a file in a field. */
    void upload(String selector, Path file) {
        await("document.querySelector(arguments[0])", selector);
        driver.findElement(By.cssSelector(selector)).sendKeys(file.toString());
    }

    /** Sets the size of the page in pixels. A window cannot be as narrow as a phone. */
    void resize(int width, int height) {
        ((ChromeDriver) driver)
                .executeCdpCommand(
                        "Emulation.setDeviceMetricsOverride",
                        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Saves downloads in a directory. */
    void downloadTo(Path directory) {
        ((ChromeDriver) driver)
                .executeCdpCommand(
                        "Browser.setDownloadBehavior",
                        Map.of("behavior", "allow", "downloadPath", directory.toString()));
    }

    /** Tells the page whether its tab is hidden. A browser without a window hides none. */
    void setHidden(boolean hidden) {
        run("""
                Object.defineProperty(document, 'hidden', {value: arguments[0], configurable: true});
                return document.dispatchEvent(new Event('visibilitychange'))
                """, hidden);
    }

    void back() {
        driver.navigate().back();
    }

    /** Types into the element that has the focus. */
    void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** Waits until a condition in JavaScript is true. */
    void await(String condition, Object... arguments) {
        new WebDriverWait(driver, TIMEOUT, POLL)
                .withMessage(() -> condition + " with " + List.of(arguments) + "; the page: " + text("body"))
                .until(page -> (Boolean) run("return Boolean(" + condition + ")", arguments));
    }

    /** Returns the rules of accessibility that the page breaks, as axe finds them, each with its elements. */
    List<?> violations() throws IOException {
        if (run("return typeof axe").equals("undefined")) {
            try (var script = Objects.requireNonNull(Browser.class.getResourceAsStream("/axe.min.js"))) {
                driver.executeScript(new String(script.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return (List<?>) runAsync("""
                axe.run({resultTypes: ['violations'], preload: false}).then(({violations}) => arguments[0](
                    violations.map(({id, nodes}) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`)));
                """);
    }

    /** Opens an address. */
    void open(String url) {
        driver.get(url);
    }

    /** Waits for an element, by a CSS selector, that contains a text. */
    @SuppressWarnings("NullAway") // the wait repeats a function that returns null
    WebElement find(String selector, String text) {
        return new WebDriverWait(driver, TIMEOUT, POLL)
                .ignoring(StaleElementReferenceException.class)
                .withMessage(() -> selector + " with \"" + text + "\"; the page begins with: "
                        + text("body").lines().limit(80).toList())
                .until(page -> page.findElements(By.cssSelector(selector)).stream()
                        .filter(element -> element.getText().contains(text))
                        .findFirst()
                        .orElse(null));
    }

    /** Waits for an element that contains a text and is not disabled, and clicks it. */
    void click(String selector, String text) {
        // In one script, because the page may draw the element again between finding and clicking it.
        await("""
                [...document.querySelectorAll(arguments[0])]
                    .filter(one => one.checkVisibility() && !one.disabled && one.innerText.includes(arguments[1]))
                    .some(one => one.click() ?? true)
                """, selector, text);
    }

    /** Replaces the content of a field. */
    void type(String selector, String text) {
        var field = find(selector, "");
        field.clear();
        field.sendKeys(text);
    }

    /** Waits until the first element of a selector does not contain the text any more, nor "none". */
    void findNot(String selector, String text) {
        new WebDriverWait(driver, TIMEOUT, Duration.ofMillis(20)).until(page -> {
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
