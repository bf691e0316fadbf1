// SPDX-License-Identifier: Apache-2.0
// The facts that all pages share. A part names those that it shows in `static follows`.
import {compare, decode, prefixEnd, successor} from './bytes.js';

export const changes = new EventTarget();

export const state = {
  /** The user and its permissions. */
  session: undefined,
  /** The members; undefined while that is not known. */
  cluster: undefined,
  /** The verdict of doctor; undefined while that is not known. */
  health: undefined,
  /** Whether the last request for these facts has failed. */
  lost: false,
  /** Edits that are not saved, by the name of their key. They outlive the page. */
  drafts: new Map(),
  /** The colours: light or dark. */
  theme: undefined,
};

export function publish(name, value) {
  state[name] = value;
  changes.dispatchEvent(new Event(name));
}

/** Returns the name of a member, by its id. */
export const memberName = id => state.cluster?.members.find(one => one.id === id)?.name || id;

/** Whether the permissions of one kind together cover a range. An end of one zero means no end. */
function covers(kind, from, end) {
  const open = bytes => bytes.length === 1 && bytes[0] === 0;
  const ranges = state.session.permissions
    .filter(permission => permission[kind])
    .map(({key, end}) => [decode(key), end ? decode(end) : successor(decode(key))])
    .sort(([left], [right]) => compare(left, right));
  let reached = from;
  for (const [first, last] of ranges) {
    if (compare(first, reached) > 0) {
      break;
    }
    if (open(last) || (!open(end) && compare(last, end) >= 0)) {
      return true;
    }
    reached = compare(last, reached) > 0 ? last : reached;
  }
  return false;
}

/** The rights of the user. They only decide what is offered: the member checks each request. */
export const may = {
  get administer() {
    return !state.session.authentication || state.session.root;
  },
  get writeSomething() {
    return this.administer || state.session.permissions.some(permission => permission.read && permission.write);
  },
  read: key => may.administer || covers('read', key, successor(key)),
  write: key => may.administer || covers('write', key, successor(key)),
  readPrefix: prefix => may.administer || covers('read', prefix.length ? prefix : successor([]), prefixEnd(prefix)),
};
