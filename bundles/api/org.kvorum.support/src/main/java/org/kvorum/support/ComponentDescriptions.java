// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import javax.xml.XMLConstants;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import org.osgi.framework.Bundle;
import org.xml.sax.Attributes;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.helpers.DefaultHandler;

/** Finds the component descriptions that Declarative Services has ignored. Their bundle is active nevertheless. */
public final class ComponentDescriptions {
    private ComponentDescriptions() {}

    /**
     * Returns a text for each file that is missing or malformed, and for each component that was rejected.
     *
     * @param loaded the names of the bundle's components that the runtime knows
     */
    public static List<String> problems(Bundle bundle, Collection<String> loaded) {
        var problems = new ArrayList<String>();
        var unclaimed = new HashSet<>(loaded);
        var header = bundle.getHeaders("").get("Service-Component");
        for (var entry : header == null ? new String[0] : header.split(",", -1)) {
            var path = entry.strip();
            // A wildcard may match no file, or files of another kind.
            boolean required = !path.contains("*") || loaded.isEmpty();
            int slash = path.lastIndexOf('/');
            var files =
                    bundle.findEntries(slash <= 0 ? "/" : path.substring(0, slash), path.substring(slash + 1), false);
            if (files != null) {
                Collections.list(files).forEach(file -> check(file, required, unclaimed, problems));
            } else if (required && !path.isEmpty()) {
                problems.add("the component description " + path + " is missing");
            }
        }
        return problems;
    }

    private static void check(URL file, boolean required, Collection<String> unclaimed, List<String> problems) {
        var names = new ArrayList<String>();
        var subject = "the component description " + file.getPath().replaceFirst("^/", "");
        try (var in = file.openStream()) {
            var factory = SAXParserFactory.newDefaultNSInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.newSAXParser().parse(in, new DefaultHandler() {
                private boolean root = true;

                @Override
                public void startElement(String namespace, String element, String qualified, Attributes attributes) {
                    boolean own =
                            namespace.startsWith("http://www.osgi.org/xmlns/scr/") || (root && namespace.isEmpty());
                    root = false;
                    if (own && element.equals("component")) {
                        names.add(attributes.getValue("name"));
                    } else if (element.equals("implementation") && names.remove(null)) {
                        // the default name of a component
                        names.add(attributes.getValue("class"));
                    }
                }
            });
            // A second component with the same name is rejected.
            if ((required && names.isEmpty()) || !names.stream().allMatch(unclaimed::remove)) {
                problems.add(subject + " is invalid: see the log");
            }
        } catch (SAXParseException e) {
            problems.add(subject + " is malformed in line " + e.getLineNumber() + ": " + e.getMessage());
        } catch (IOException | SAXException | ParserConfigurationException e) {
            problems.add(subject + " cannot be read: " + e.getMessage());
        }
    }
}
