// SPDX-License-Identifier: Apache-2.0
// The facts that all pages share. A part names those that it shows in `static follows`.
import {compare, decode, prefixEnd, successor} from './bytes.js';

export const changes = new EventTarget();

/** All that is kept for a user beyond a page. It outlasts the end of a login, but no other user gets it. */
const personal = () => ({
  /** The name of that user; undefined until one has logged in. */
  owner: undefined,
  /** Edits that are not saved, by the name of their key. */
  drafts: new Map(),
  /** The changes that the last watch has received. */
  feed: undefined,
  /** The measurements of each member. */
  samples: new Map(),
  /** The running downloads, and other work that continues on other pages. */
  jobs: new Set(),
  /** The messages about work that has ended. */
  messages: [],
});

export const state = {
  ...personal(),
  /** Aborted when the current login ends. */
  login: new AbortController(),
  /** The user and its permissions. */
  session: undefined,
  /** The members; undefined while that is not known. */
  cluster: undefined,
  /** The verdict of doctor; undefined while that is not known. */
  health: undefined,
  /** Whether the last request for these facts has failed. */
  lost: false,
  /** The colours: light or dark. */
  theme: undefined,
};

export function publish(name, value) {
  state[name] = value;
  changes.dispatchEvent(new Event(name));
}

/** Closes the dialogs, and cancels the downloads. */
export function endLogin() {
  state.login.abort();
  state.login = new AbortController();
  publish('cluster', undefined);
  publish('health', undefined);
}

/** Removes all that the last user has left. */
export function forgetUser() {
  endLogin();
  Object.entries(personal()).forEach(([name, value]) => publish(name, value));
}

/** Keeps the unsaved edit of a key; without one, forgets it. */
export function keepDraft(name, draft) {
  draft ? state.drafts.set(name, draft) : state.drafts.delete(name);
  publish('drafts', state.drafts);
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
  /** The console of a learner changes nothing. */
  get change() {
    return !state.session.member.learner;
  },
  get act() {
    return this.administer && this.change;
  },
  get writeSomething() {
    return this.change && (this.administer || state.session.permissions.some(({read, write}) => read && write));
  },
  read: key => may.administer || covers('read', key, successor(key)),
  write: key => may.change && (may.administer || covers('write', key, successor(key))),
  readPrefix: prefix => may.administer || covers('read', prefix.length ? prefix : successor([]), prefixEnd(prefix)),
};
