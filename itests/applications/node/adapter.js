// SPDX-License-Identifier: Apache-2.0
// The adapter for etcd3. libraries.py describes the commands.
const { readFileSync } = require('node:fs');
const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const { Etcd3, EtcdLockFailedError } = require('etcd3');

const { PASSWORD, CA, CERTIFICATE } = process.env;
const client = new Etcd3({
  // grpc-js sends the host as the TLS server name, for which Node.js 26 refuses an IP address.
  hosts: process.argv.slice(2).map(url => url.replace('https://127.0.0.1:', 'https://localhost:')),
  auth: PASSWORD && { username: 'root', password: PASSWORD },
  credentials: CERTIFICATE && {
    rootCertificate: readFileSync(CA),
    certChain: readFileSync(`${CERTIFICATE}.crt`),
    privateKey: readFileSync(`${CERTIFICATE}.key`),
  },
});
const report = kind => error => console.log(kind, String(error).replaceAll('\n', ' '));
let lease, lock;

const commands = {
  put: (key, value) => client.put(key).value(value),
  get: async prefix => Object.values(await client.getAll().prefix(prefix).strings()).join(' '),
  delete: prefix => client.delete().prefix(prefix),
  watch(prefix, revision, previous) {
    const builder = client.watch().prefix(prefix).startRevision(revision);
    const watcher = (previous === '1' ? builder.withPreviousKV() : builder).watcher();
    for (const type of ['PUT', 'DELETE']) {
      watcher.on(type.toLowerCase(), (pair, old) =>
        console.log(`event ${pair.mod_revision} ${type} ${pair.key} ${pair.value} ${old?.value ?? ''}`));
    }
    watcher.on('disconnected', report('interrupted'));
    return new Promise(created => watcher.once('connected', created));
  },
  lease(key, ttl) {
    lease = client.lease(Number(ttl));
    lease.on('lost', console.error);
    return lease.put(key).value(key);
  },
  revoke: () => lease.revoke(),
  async lock(name) {
    for (;;) {
      try {
        lock = await client.lock(name).acquire();
        return;
      } catch (error) {
        if (!(error instanceof EtcdLockFailedError)) throw error;
        await sleep(200);
      }
    }
  },
  unlock: () => lock.release(),
};

createInterface({ input: process.stdin }).on('line', line => {
  const [command, ...words] = line.split(' ');
  Promise.resolve(commands[command](...words))
    .then(result => console.log('ok', command === 'get' ? result : ''), report('error'));
});
