// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Boolean;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.DERIA5String;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.DERUTF8String;

/** Chains that vary one thing each. Every chain has a root of its own, so that one server can trust them all. */
final class ChainCases {
    private static final String CONSTRAINTS = "2.5.29.30";
    private static final String POLICIES = "2.5.29.32";
    private static final String MAPPINGS = "2.5.29.33";
    private static final String POLICY_LIMITS = "2.5.29.36";
    private static final String NO_ANY = "2.5.29.54";
    private static final String ANY = "2.5.29.32.0";
    private static final String RSA = "RSA/2048";

    private final Map<String, Chain> all = new LinkedHashMap<>();

    /** The certificates that one side sends, and those that the other side trusts. */
    record Chain(List<Draft> sent, List<Draft> trusted) {}

    /** A root, an intermediate authority and a leaf. */
    private record Three(Draft root, Draft middle, Draft leaf) {}

    static Map<String, Chain> all() {
        var cases = new ChainCases();
        cases.atEveryLevel();
        cases.keys();
        cases.subjects();
        cases.alternativeNames();
        cases.nameConstraints();
        cases.policies();
        cases.shapes();
        return cases.all;
    }

    /**
     * Returns chains with a random length and order, in which several things vary at once. Some CAs have a second
     * certificate, so that the search has to backtrack.
     */
    static Map<String, Chain> random(long seed, int count) {
        var random = new Random(seed);
        var cases = new ChainCases();
        var variations = variations();
        var names = List.copyOf(new TreeSet<>(variations.keySet()));
        for (int i = 0; i < count; i++) {
            var root = Draft.root("root " + i);
            var drafts = new ArrayList<>(List.of(root));
            var issuer = root;
            for (int level = random.nextInt(4); level > 0; level--) {
                if (random.nextInt(3) == 0) {
                    drafts.add(issuer.authority(i + " level " + level).serial(BigInteger.ONE));
                }
                issuer = issuer.authority(i + " level " + level);
                drafts.add(issuer);
            }
            var leaf = issuer.leaf();
            drafts.add(leaf);
            var description = new StringBuilder("chain " + i + " of " + drafts.size());
            for (int left = 1 + random.nextInt(6); left > 0; left--) {
                int position = random.nextInt(drafts.size());
                var name = names.get(random.nextInt(names.size()));
                Objects.requireNonNull(variations.get(name)).accept(drafts.get(position));
                description.append(", ").append(position).append(": ").append(name);
            }
            var sent = new ArrayList<>(drafts.subList(random.nextInt(4) == 0 ? 0 : 1, drafts.size() - 1));
            Collections.shuffle(sent, random);
            sent.add(0, leaf);
            cases.all.put(description.toString(), new Chain(sent, List.of(root)));
        }
        return cases.all;
    }

    private static Map<String, Consumer<Draft>> variations() {
        var all = new LinkedHashMap<String, Consumer<Draft>>();
        all.put("expired", draft -> draft.until(new DERUTCTime("210101000000Z")));
        all.put("not a CA", draft -> draft.with(Draft.BASIC, sequence()));
        all.put("no basic constraints", draft -> draft.without(Draft.BASIC));
        all.put("unknown critical extension", draft -> draft.critical("1.2.3", DERNull.INSTANCE));
        all.put("SHA-1", draft -> draft.signedWith("SHA1withRSA"));
        all.put(
                "wrong signature",
                draft -> draft.changed(der -> {
                    der[der.length - 1] ^= 1;
                    return der;
                }));
        all.put("mapping", draft -> draft.with(MAPPINGS, sequence(oids("1.2.3", "1.2.4"))));
        for (var usage : List.of("03020204", "03020780")) {
            all.put("key usage " + usage, draft -> draft.critical(Draft.USAGE, value(usage)));
        }
        for (var purpose : List.of(ChainSearch.SERVER, ChainSearch.CLIENT, "2.5.29.37.0")) {
            all.put("purpose " + purpose, draft -> draft.with(Draft.PURPOSES, oids(purpose)));
        }
        for (var policy : List.of("1.2.3", "1.2.4", ANY)) {
            all.put("policy " + policy, draft -> draft.with(POLICIES, policy(policy)));
        }
        for (int count : new int[] {0, 1, 2}) {
            all.put(
                    "pathlen " + count,
                    draft -> draft.with(Draft.BASIC, sequence(ASN1Boolean.TRUE, new ASN1Integer(count))));
            all.put("policy required after " + count, draft -> draft.with(POLICY_LIMITS, limit(0, count)));
            all.put("any policy inhibited after " + count, draft -> draft.with(NO_ANY, new ASN1Integer(count)));
        }
        for (var name : List.of("dns:b.test", "dns:localhost", "email:b.test", "uri:b.test", "hex:7f000000ff000000")) {
            all.put("permits " + name, draft -> draft.with(CONSTRAINTS, constraint(0, name)));
            all.put("excludes " + name, draft -> draft.with(CONSTRAINTS, constraint(1, name)));
        }
        for (var name : List.of("dns:a.b.test", "dns:*.test", "email:a@b.test", "uri:a://c.b.test/", "ip:10.0.0.1")) {
            all.put("named " + name, draft -> draft.names(name));
        }
        return all;
    }

    private void arranged(String name, Function<Draft, Chain> maker) {
        assertThat(all.put(name, maker.apply(Draft.root("root " + all.size())))).isNull();
    }

    private void add(String name, Function<Draft, Draft> leafOfRoot) {
        arranged(name, root -> {
            var chain = leafOfRoot.apply(root).chain();
            return new Chain(chain.subList(0, chain.size() - 1), List.of(root));
        });
    }

    private void three(String name, Consumer<Three> change) {
        add(name, root -> {
            var middle = root.authority("middle");
            var three = new Three(root, middle, middle.leaf());
            change.accept(three);
            return three.leaf;
        });
    }

    private void everywhere(String name, Consumer<Draft> change) {
        three("root: " + name, three -> change.accept(three.root));
        three("intermediate: " + name, three -> change.accept(three.middle));
        leaf(name, change);
    }

    private void leaf(String name, Consumer<Draft> change) {
        add("leaf: " + name, root -> {
            var leaf = root.leaf();
            change.accept(leaf);
            return leaf;
        });
    }

    private static ASN1Encodable oids(String... oids) {
        return sequence(Stream.of(oids).map(Draft::oid).toArray(ASN1Encodable[]::new));
    }

    private static ASN1Encodable value(String hex) {
        return Draft.unchecked(() -> Der.first(HexFormat.of().parseHex(hex)));
    }

    private void atEveryLevel() {
        add("ordinary", Draft::leaf);
        everywhere("expired", draft -> draft.until(new DERUTCTime("210101000000Z")));
        everywhere("not yet valid", draft -> draft.from(new DERGeneralizedTime("21100101000000Z")));
        everywhere("serverAuth", draft -> draft.with(Draft.PURPOSES, oids(ChainSearch.SERVER)));
        everywhere("clientAuth", draft -> draft.with(Draft.PURPOSES, oids(ChainSearch.CLIENT)));
        everywhere("any purpose", draft -> draft.with(Draft.PURPOSES, oids("2.5.29.37.0")));
        everywhere("unknown purpose", draft -> draft.with(Draft.PURPOSES, oids("1.2.3")));
        leaf("no purposes", draft -> draft.with(Draft.PURPOSES, oids()));
        leaf("server gated crypto", draft -> draft.with(Draft.PURPOSES, oids("2.16.840.1.113730.4.1")));
        leaf(
                "both purposes, critical",
                draft -> draft.critical(Draft.PURPOSES, oids(ChainSearch.SERVER, ChainSearch.CLIENT)));
        everywhere("keyEncipherment, dataEncipherment", draft -> draft.critical(Draft.USAGE, value("03020430")));
        everywhere("keyCertSign", draft -> draft.critical(Draft.USAGE, value("03020204")));
        everywhere("digitalSignature", draft -> draft.with(Draft.USAGE, value("03020780")));
        everywhere("empty key usage", draft -> draft.with(Draft.USAGE, value("030100")));
        leaf("ECDSA, keyEncipherment", draft -> draft.key("secp256r1").with(Draft.USAGE, value("03020520")));
        everywhere("no basic constraints", draft -> draft.without(Draft.BASIC));
        everywhere("CA:false", draft -> draft.with(Draft.BASIC, sequence()));
        everywhere("pathlen 0", draft -> draft.with(Draft.BASIC, sequence(ASN1Boolean.TRUE, new ASN1Integer(0))));
        everywhere("pathlen 1", draft -> draft.with(Draft.BASIC, sequence(ASN1Boolean.TRUE, new ASN1Integer(1))));
        leaf("negative pathlen", draft -> draft.with(Draft.BASIC, sequence(ASN1Boolean.TRUE, new ASN1Integer(-1))));
        everywhere("version 1", draft -> draft.version(1));
        everywhere("version 2", draft -> draft.version(2));
        leaf("version 2 with names", draft -> draft.version(2).names("ip:127.0.0.1"));
        leaf("version 4", draft -> draft.version(4));
        everywhere("unknown critical extension", draft -> draft.critical("1.2.3", DERNull.INSTANCE));
        leaf("unknown extension", draft -> draft.raw("1.2.3", false, new byte[] {1}));
        everywhere("Netscape type: e-mail", draft -> draft.with("2.16.840.1.113730.1.1", value("03020520")));
        leaf("Netscape type, critical", draft -> draft.critical("2.16.840.1.113730.1.1", value("030206c0")));
        everywhere("SHA-1", draft -> draft.signedWith("SHA1withRSA"));
        leaf("extension twice", draft -> draft.with(Draft.NAMES + " ", Draft.generalNames("dns:a")));
        for (var oid : List.of(
                Draft.KEY_ID,
                Draft.USAGE,
                Draft.NAMES,
                "2.5.29.18",
                Draft.BASIC,
                CONSTRAINTS,
                "2.5.29.31",
                POLICIES,
                MAPPINGS,
                "2.5.29.35",
                POLICY_LIMITS,
                Draft.PURPOSES,
                NO_ANY,
                "1.3.6.1.5.5.7.1.1")) {
            leaf("NULL as " + oid, draft -> draft.with(oid, DERNull.INSTANCE));
            leaf("empty critical " + oid, draft -> draft.critical(oid, sequence()));
        }
        leaf("critical key id", draft -> draft.critical(Draft.KEY_ID, value("040101")));
        leaf("data after an extension", draft -> draft.raw(Draft.BASIC, true, new byte[] {0x30, 0, 5, 0}));
        leaf("long form of a length", draft -> draft.raw(Draft.BASIC, false, new byte[] {0x30, (byte) 0x81, 0}));
        leaf("true as 1", draft -> draft.raw(Draft.BASIC, false, new byte[] {0x30, 3, 1, 1, 1}));
        leaf("distribution point", draft -> draft.with("2.5.29.31", value("30093007a005a003860161")));
        leaf("relative distribution point", draft -> draft.with("2.5.29.31", value("30063004a002a100")));
        add(
                "key ids differ",
                root -> root.with(Draft.KEY_ID, value("040101")).leaf().with("2.5.29.35", value("3003800102")));
        leaf("serial 0", draft -> draft.serial(BigInteger.ZERO));
        leaf("negative serial", draft -> draft.serial(BigInteger.TEN.negate()));
        leaf("long serial", draft -> draft.serial(BigInteger.TEN.pow(80)));
        leaf("time without seconds", draft -> draft.from(new DERUTCTime("2001010000Z")));
        leaf("time with a zone", draft -> draft.from(new DERUTCTime("200101000000+0100")));
        leaf("time with a fraction", draft -> draft.from(new DERGeneralizedTime("20200101000000.5Z")));
        leaf("from 1950", draft -> draft.from(new DERUTCTime("500101000000Z")));
        leaf("until 9999", draft -> draft.until(new DERGeneralizedTime("99991231235959Z")));
        leaf(
                "wrong signature",
                draft -> draft.changed(bytes -> {
                    bytes[bytes.length - 1] ^= 1;
                    return bytes;
                }));
        leaf("data after it", draft -> draft.changed(bytes -> Arrays.copyOf(bytes, bytes.length + 1)));
    }

    private void keys() {
        for (var kind : List.of(RSA, "secp256r1", "secp384r1", "secp521r1", "Ed25519")) {
            leaf("key " + kind, draft -> draft.key(kind));
        }
        for (var kind :
                List.of("RSA/768", RSA, "secp256r1", "secp384r1", "secp521r1", "Ed25519", "Ed448", "DSA/2048")) {
            add("root: key " + kind, root -> root.key(kind).leaf());
        }
        for (var name : List.of(
                "MD5withRSA",
                "SHA1withRSA",
                "SHA224withRSA",
                "SHA384withRSA",
                "SHA512withRSA",
                "SHA3-256withRSA",
                "PSS SHA-256 SHA-256 32",
                "PSS SHA-384 SHA-384 48",
                "PSS SHA-512 SHA-512 64",
                "PSS SHA-256 SHA-256 222",
                "PSS SHA-256 SHA-1 32",
                "PSS SHA-1 SHA-1 20",
                "SHA1withECDSA",
                "SHA224withECDSA",
                "SHA384withECDSA",
                "SHA512withECDSA")) {
            add(
                    "signed with " + name,
                    root -> root.key(name.endsWith("ECDSA") ? "secp256r1" : RSA)
                            .leaf()
                            .signedWith(name));
        }
    }

    private void subjects() {
        leaf("no subject", draft -> draft.subject(sequence()));
        leaf("no subject, no names", draft -> draft.subject(sequence()).without(Draft.NAMES));
        leaf(
                "no subject, critical names",
                draft -> draft.subject(sequence()).critical(Draft.NAMES, Draft.generalNames("ip:127.0.0.1")));
        add("root: no subject", root -> root.subject(sequence()).leaf());
        leaf("no common name", draft -> draft.subject(Draft.name("2.5.4.10", new DERUTF8String("o"))));
        for (var host : List.of("localhost", "127.0.0.1", Verdicts.ALLOWED_HOST)) {
            leaf(
                    "only the common name " + host,
                    draft -> draft.without(Draft.NAMES).subject(Draft.name(Draft.CN, new DERUTF8String(host))));
        }
        for (var hex : List.of(
                "130161",
                "13012a",
                "13015f",
                "130140",
                "1401e4",
                "160161",
                "1601e4",
                "1e020061",
                "1e02d800",
                "120131",
                "120161",
                "0c02c3a4",
                "0c01e4",
                "0c00",
                "1c0400000061",
                "1a0161",
                "020101")) {
            leaf("common name " + hex, draft -> draft.subject(Draft.name(Draft.CN, value(hex))));
        }
        var name = Draft.name(Draft.CN, new DERUTF8String("Some Root"));
        add(
                "issuer in other case",
                root -> root.subject(name).leaf().issuer(Draft.name(Draft.CN, new DERUTF8String("some root"))));
        add(
                "issuer as other string",
                root -> root.subject(name).leaf().issuer(Draft.name(Draft.CN, new DERPrintableString("Some Root"))));
    }

    private void alternativeNames() {
        for (var name : List.of(
                "dns:localhost",
                "dns:LOCALHOST",
                "dns:localhost.",
                "dns:*",
                "dns:local*",
                "dns:",
                "dns:127.0.0.1",
                "dns:2130706433",
                "ip:127.0.0.1",
                "ip:127.0.0.2",
                "ip:::1",
                "hex:00000000000000000000ffff7f000001",
                "hex:7f0000",
                "hex:7f000001ffffffff",
                "email:a@localhost",
                "uri:spiffe://localhost/a",
                "dir:localhost")) {
            leaf("only " + name, draft -> draft.names(name));
        }
        for (var name : List.of(
                "dns:a.b.test",
                "dns:A.B.test",
                "dns:a.b.test.",
                "dns:*.b.test",
                "dns:*.test",
                "dns:*.*.test",
                "dns:a.*.test",
                "dns:a*.b.test",
                "dns:.b.test",
                "dns:a_b",
                "dns:a b",
                "dns:ä",
                "email:no mailbox",
                "email:ä@b",
                "uri:relative",
                "uri:a://b../",
                "uri:a://b c/",
                "uri:a://b/c d",
                "uri:a://b:x/",
                "uri:a://b/%zz",
                "uri:a://[::1]:1/",
                "uri::a",
                "uri:urn:a:b",
                "uri:")) {
            leaf("also " + name, draft -> draft.critical(Draft.NAMES, Draft.generalNames("ip:127.0.0.1", name)));
        }
        leaf("critical names of another kind", draft -> draft.critical(Draft.NAMES, Draft.generalNames("dir:a")));
    }

    private static ASN1Encodable constraint(int side, String name) {
        return sequence(Draft.tagged(side, sequence(sequence(Draft.generalName(name)))));
    }

    private void nameConstraints() {
        for (var pair : List.of(
                "dns:b.test dns:a.b.test",
                "dns:b.test dns:b.test",
                "dns:b.test dns:ab.test",
                "dns:.b.test dns:b.test",
                "dns:.b.test dns:A.B.test",
                "dns:b.test dns:*.b.test",
                "dns:a.b.test dns:*.b.test",
                "dns: dns:a",
                "dns:b.test dns:a..b.test",
                "dns:b.test email:a@c",
                "hex:0a000000ff000000 ip:10.1.1.1",
                "hex:7f000000ff000000 ip:::1",
                "hex:7f000000ff000000 dns:a",
                "email:b.test email:a@b.test",
                "email:b.test email:a@c.b.test",
                "email:a@b.test email:a@B.test",
                "email:a@b.test email:A@b.test",
                "email:b.test email:a",
                "uri:b.test uri:a://c.b.test:1/",
                "uri:.b.test uri:a://b.test/",
                "uri:b.test uri:urn:a",
                "dns:b.test uri:a://10.0.0.1/",
                "dir:other dns:a")) {
            var words = pair.split(" ", -1);
            for (int side : new int[] {0, 1}) {
                add(
                        (side == 0 ? "permitted " : "excluded ") + words[0] + " for " + words[1],
                        root -> root.critical(CONSTRAINTS, constraint(side, words[0]))
                                .leaf()
                                .names("ip:127.0.0.1", words[1]));
            }
        }
        add(
                "permitted dir:other, not critical",
                root -> root.with(CONSTRAINTS, constraint(0, "dir:other")).leaf());
        three("intermediate permits other hosts", three -> three.middle.with(CONSTRAINTS, constraint(0, "dns:b.test")));
        three("root excludes the name of the intermediate", three -> {
            three.root.with(CONSTRAINTS, constraint(1, "dns:b.test"));
            three.middle.names("dns:b.test");
        });
        for (var name : List.of(
                "dns:b..test", "dns:b.test.", "hex:7f000000ff00ff00", "hex:7f000000", "uri:10.0.0.1", "email:@")) {
            leaf("constraint " + name, draft -> draft.with(CONSTRAINTS, constraint(0, name)));
        }
    }

    private static ASN1Encodable policy(String oid) {
        return sequence(oids(oid));
    }

    private static ASN1Encodable limit(int tag, int certificates) {
        return sequence(Draft.tagged(tag, new ASN1Integer(certificates)));
    }

    private void policies() {
        for (var upper : List.of("1.2.3", ANY)) {
            for (var lower : List.of("1.2.3", "1.2.4", ANY)) {
                for (var more : List.of("", ", any inhibited", ", mapped to 1.2.4")) {
                    three("required policy " + upper + " for " + lower + more, three -> {
                        three.middle.with(POLICIES, policy(upper)).critical(POLICY_LIMITS, limit(0, 0));
                        three.leaf.critical(POLICIES, policy(lower));
                        if (more.contains("inhibited")) {
                            three.middle.critical(NO_ANY, new ASN1Integer(0));
                        } else if (more.contains("mapped")) {
                            three.middle.critical(MAPPINGS, sequence(oids("1.2.3", "1.2.4")));
                        }
                    });
                }
            }
        }
        for (int after : new int[] {0, 1, 2}) {
            everywhere("policy required after " + after, draft -> draft.with(POLICY_LIMITS, limit(0, after)));
        }
        three(
                "mapping to any policy",
                three -> three.middle.with(POLICIES, policy("1.2.3")).with(MAPPINGS, sequence(oids("1.2.3", ANY))));
        add(
                "mapping inhibited",
                root -> root.authority("upper")
                        .with(POLICIES, policy(ANY))
                        .with(POLICY_LIMITS, value("3006800100810100"))
                        .authority("middle")
                        .with(POLICIES, policy("1.2.3"))
                        .with(MAPPINGS, sequence(oids("1.2.3", "1.2.4")))
                        .leaf()
                        .with(POLICIES, policy("1.2.4")));
        leaf("policy twice", draft -> draft.with(POLICIES, sequence(oids("1.2.3"), oids("1.2.3"))));
        leaf(
                "critical policy with a qualifier",
                draft -> draft.critical(
                        POLICIES,
                        sequence(sequence(
                                Draft.oid("1.2.3"),
                                sequence(sequence(Draft.oid("1.3.6.1.5.5.7.2.1"), new DERIA5String("a")))))));
    }

    /**
     * Adds a chain whose letters stand for the leaf, the middle and the upper authority, the root, an expired middle
     * one, an unrelated one, and a malformed one.
     */
    private void shape(String sent, String trusted) {
        arranged("sent " + sent + ", trusted " + trusted, root -> {
            var upper = root.authority("upper").subject(Draft.name(Draft.CN, new DERUTF8String("upper " + all.size())));
            var name = Draft.name(Draft.CN, new DERUTF8String("middle " + all.size()));
            var middle = upper.authority("middle").subject(name);
            var drafts = Map.of(
                    'L',
                    middle.leaf(),
                    'M',
                    middle,
                    'U',
                    upper,
                    'R',
                    root,
                    'e',
                    upper.authority("middle").subject(name).until(new DERUTCTime("210101000000Z")),
                    's',
                    Draft.root("stranger").key("Ed448"),
                    'm',
                    Draft.root("malformed").serial(BigInteger.TEN.negate()));
            Function<String, List<Draft>> named = letters -> letters.chars()
                    .mapToObj(letter -> Objects.requireNonNull(drafts.get((char) letter)))
                    .toList();
            return new Chain(named.apply(sent), named.apply(trusted));
        });
    }

    private void shapes() {
        for (var sent : List.of("LMU", "LUM", "LMUR", "LM", "L", "LMMUU", "LeMU", "LeU", "LsMU", "LMUm", "MLU")) {
            shape(sent, "R");
        }
        for (var trusted : List.of("L", "M", "U", "MUR", "eM", "e", "s")) {
            shape("L", trusted);
        }
        shape("LMUR", "s");
        arranged(
                "self-signed leaf",
                root -> new Chain(List.of(root.without(Draft.BASIC).names("ip:127.0.0.1")), List.of(root)));
        arranged("root as leaf", root -> new Chain(List.of(root.names("ip:127.0.0.1")), List.of(root)));
        add("seven certificates", root -> {
            var last = root;
            for (int i = 0; i < 6; i++) {
                last = last.authority("level " + i);
            }
            return last.leaf();
        });
    }

    private static ASN1Encodable sequence(ASN1Encodable... elements) {
        return Draft.sequence(elements);
    }
}
