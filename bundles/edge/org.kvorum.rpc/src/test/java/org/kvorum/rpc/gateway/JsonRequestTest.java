// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import java.lang.management.ManagementFactory;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.bytes.Bytes;

final class JsonRequestTest {
    private final Descriptor txn =
            Objects.requireNonNull(new GatewayRoutes().find("/v3/kv/txn")).getInputType();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{'compare':null,'unknown':[{'a':[1,2]}],'success':[]}",
                "{'compare':[{'key':'YQ==','target':'MOD','result':1,'modRevision':'0','range_end':'Yg'}]}",
                "{'compare':[{'target':'NO_SUCH','result':77,'value':''},{'version':1e3},{'lease':'-9223372036854775808'}]}",
                "{'success':[{'requestPut':{'key':'-_8=','value':'+/8=','prev_kv':true,'ignoreLease':false,'lease':5.0}}]}",
                "{'failure':[{'request_txn':{'success':[{},{'request_range':{'limit':-1,'sortOrder':'2'}}]}}]}"
            })
    void meansWhatTheParserOfProtobufMeans(String text) throws Exception {
        var json = text.replace('\'', '"');
        var expected = DynamicMessage.newBuilder(txn);
        JsonFormat.parser().ignoringUnknownFields().merge(json, expected);

        assertThat(DynamicMessage.parseFrom(txn, encode(json).toByteArray())).isEqualTo(expected.build());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[]",
                "{'compare':{}}",
                "{'compare':[null]}",
                "{'compare':[],'compare':[]}",
                "{'compare':[{'version':1,'lease':2}]}",
                "{'compare':[{'version':1.5}]}",
                "{'compare':[{'version':'9223372036854775808'}]}",
                "{'compare':[{'version':'1e999999999'}]}",
                "{'compare':[{'version':'1e-999999999'}]}",
                "{'compare':[{'key':'*'}]}",
                "{'compare':[{'key':8080}]}",
                "{'compare':[{'key':YQ}]}",
                "{'success':[{'request_put':{'prev_kv':'true'}}]}",
                "{'compare':[{'key':'YQ=='}"
            })
    void refuses(String text) {
        assertThatThrownBy(() -> encode(text.replace('\'', '"'))).isInstanceOf(InvalidProtocolBufferException.class);
    }

    @Test
    void refusesLongNumbersAndDeepNestingInAFewWords() {
        var number = "{\"compare\":[{\"version\":\"" + "7".repeat(1_000_000) + "\"}]}";
        var nested = "{\"success\":[{\"request_txn\":".repeat(100_000);

        assertThatThrownBy(() -> encode(number)).hasMessage("a number out of range at $.compare[0].version");
        assertThatThrownBy(() -> encode(nested))
                .message()
                .contains("Nesting limit")
                .hasSizeLessThan(400);
    }

    @Test
    void makesNoTreeOfManyEmptyObjects() throws Exception {
        var json = Bytes.utf8("{\"success\":[" + "{},".repeat(2_700_000) + "{}]}");
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThat(JsonRequest.encode(txn, json).length()).isEqualTo(2 * 2_700_001);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(16L * json.length());
    }

    private Bytes encode(String json) throws InvalidProtocolBufferException {
        return JsonRequest.encode(txn, Bytes.utf8(json));
    }
}
