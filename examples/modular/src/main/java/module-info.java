// SPDX-License-Identifier: Apache-2.0
module example.modular {
    requires org.kvorum.embed;
}
