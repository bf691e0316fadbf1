// SPDX-License-Identifier: Apache-2.0
// The one way to follow changes: from a position, which outlasts each connection.
import {decode, member, nameOf, prefixRange, read, refusal, stream} from './api.js';
import {state} from './state.js';
import {preview} from './value.js';

/** The member sends its progress each second, but only to a watch that has caught up. */
const SILENCE_MILLIS = 8000;
const CATCHING_UP_MILLIS = 120_000;
/** The changes that a feed keeps, unless one revision has more. */
const ROWS_MAX = 10_000;
/** A change that arrives later than this after the last message may be old. */
const FRESH_MILLIS = 2000;

/** @typedef {{type?: string, kv: {key: string, value?: string, mod_revision: string, version?: string}}} KeyEvent */

/** A position in the history of some keys. */
export class Cursor {
  /** Whether the member has confirmed on this connection that no change is missing. */
  live = false;
  /** @type {string[]} Why changes are missing. */
  gaps = [];
  #compacted = 1;
  /** The highest revision that a member has reported. */
  #seen = 0;
  /** @type {string | undefined} */
  #cluster;

  /**
   * @param {{key: string}} request The fields of the watch.
   * @param {number} [next] The first revision; without one, the next change.
   */
  constructor(request, next) {
    this.request = request;
    this.next = next;
  }

  /**
   * Yields the new events of each message, until the connection fails. Passes over revisions that are compacted.
   * @param {AbortSignal} signal
   * @returns {AsyncGenerator<KeyEvent[]>}
   */
  async *read(signal) {
    try {
      while (true) {
        yield* this.#connect(signal);
      }
    } finally {
      this.live = false;
    }
  }

  /**
   * @param {AbortSignal} signal
   * @returns {AsyncGenerator<KeyEvent[]>}
   */
  async *#connect(signal) {
    // A watch that starts at a future revision gets no progress.
    const current = /** @type {{revision: number} | undefined} */ (state.cluster)?.revision ?? Infinity;
    const start = this.next && Math.max(this.#compacted, Math.min(this.next - 1, current));
    let created = false;
    const silence = () => (created && !this.live ? CATCHING_UP_MILLIS : SILENCE_MILLIS);
    const body = {create_request: {...this.request, start_revision: start}};
    this.live = false;
    for await (const answer of stream('watch', body, signal, {headers: {'Kvorum-Progress': '1'}, silence})) {
      if (answer.compact_revision) {
        this.#passOver(Number(answer.compact_revision));
        return;
      }
      if (answer.canceled) {
        throw refusal(answer.cancel_reason ?? '', 400);
      }
      if (answer.created && (await this.#isAnotherHistory(answer.header, signal))) {
        this.gaps.push('The cluster was restored or replaced. The watch continues with its current data.');
        this.#cluster = this.next = undefined;
        this.#compacted = 1;
        this.#seen = 0;
        return;
      }
      this.#seen = Math.max(this.#seen, Number(answer.header.revision));
      created = true;
      const next = this.next ?? 0;
      /** @type {KeyEvent[]} */
      const events = answer.events ?? [];
      const progress = !events.length && !(answer.created && start);
      const last = progress ? answer.header.revision : (events.at(-1)?.kv.mod_revision ?? 0);
      this.next = Math.max(next, Number(last) + 1);
      this.live ||= progress;
      yield events.filter(({kv}) => Number(kv.mod_revision) >= next);
    }
    throw refusal('The member has ended the watch.', 0);
  }

  /**
   * A cluster that is set up again with the same flags has the same ID, but a lower revision. So has a member that
   * lags, until a linearizable read returns.
   * @param {{cluster_id: string, revision: string}} header
   * @param {AbortSignal} signal
   */
  async #isAnotherHistory({cluster_id: cluster, revision}, signal) {
    const current = async () => (await member('kv/range', {key: this.request.key, count_only: true}, signal)).header;
    return (
      (this.#cluster ??= cluster) !== cluster ||
      (Number(revision) < this.#seen && Number((await current()).revision) < this.#seen)
    );
  }

  /** @param {number} compacted */
  #passOver(compacted) {
    if (this.next && this.next < compacted) {
      this.gaps.push(`Revisions ${this.next} to ${compacted - 1} are compacted, so any changes in them are missing.`);
      this.next = compacted;
    }
    this.#compacted = compacted;
  }
}

/**
 * @typedef {object} Row
 * @property {number} revision
 * @property {'created' | 'changed' | 'deleted'} change
 * @property {string} name
 * @property {string} value One line about it.
 * @property {number} [arrived] When it has arrived, if that was when it happened.
 */

/** The changes below a prefix, as far as they have been received. */
export class Feed {
  /** @type {Row[]} The oldest one is the first. */
  rows = [];
  total = 0;
  /** @type {{from: number, until: number} | undefined} The revisions whose rows are no longer kept. */
  dropped;

  /**
   * @param {string} prefix As people type it.
   * @param {number} [from]
   * @param {number} [until] The last revision.
   */
  constructor(prefix, from, until = Infinity) {
    this.cursor = new Cursor(prefixRange(read(prefix)), from);
    this.until = until;
  }

  get complete() {
    return (this.cursor.next ?? 0) > this.until;
  }

  /**
   * Receives changes until the feed is complete, or the connection fails.
   * @param {AbortSignal} signal
   * @param {() => void} received Called after each message.
   */
  async follow(signal, received) {
    let heard = 0;
    for await (const events of this.cursor.read(signal)) {
      const arrived = this.cursor.live && Date.now() - heard < FRESH_MILLIS ? Date.now() : undefined;
      heard = Date.now();
      for (const {type, kv} of events.filter(event => Number(event.kv.mod_revision) <= this.until)) {
        const change = type === 'DELETE' ? 'deleted' : kv.version === '1' ? 'created' : 'changed';
        const value = type === 'DELETE' ? '' : await preview(decode(kv.value), decode(kv.key));
        this.rows.push({revision: Number(kv.mod_revision), change, name: nameOf(kv.key), value, arrived});
        this.total++;
      }
      this.#trim();
      received();
      if (this.complete) {
        return;
      }
    }
  }

  /** Drops whole revisions, so that an address can name them. */
  #trim() {
    const first = this.rows.at(-ROWS_MAX)?.revision ?? 0;
    const surplus = this.rows.splice(0, this.rows.findIndex(({revision}) => revision >= first));
    if (surplus.length) {
      this.dropped = {from: this.dropped?.from ?? surplus[0].revision, until: first - 1};
    }
  }
}
