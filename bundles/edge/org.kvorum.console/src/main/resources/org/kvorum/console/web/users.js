// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {data, decode, encode, member, nameOf, prefixEnd, prefixRange, read} from './api.js';
import {may, state} from './state.js';
import {Part, ask, badge, empty, heading, icon, iconButton, notice, panel, table, tell} from './ui.js';

const RENEWAL = 2000;
const NUL = 'AA==';
const PASSWORD_BYTES_MAX = 72;
const RIGHTS = {READ: 'Read', WRITE: 'Write', READWRITE: 'Read and write'};
const SCOPES = {prefix: 'Keys with a prefix', key: 'One key', all: 'All keys'};
const AT_ONCE = 'This takes effect at once, also for clients that are connected.';

const NAME = html`<label>Name <input name="name" required autofocus pattern=".*\\S.*"></label>`;
const PASSWORD = html`<label>Password
  <input name="password" type="password" required autocomplete="new-password"></label>
  <label>Repeat the password <input name="again" type="password" required autocomplete="new-password"></label>`;

function range({key, range_end: end}) {
  if (!end) {
    return nameOf(key);
  }
  if (end === NUL) {
    return !key || key === NUL ? 'all keys' : `all keys from ${nameOf(key)}`;
  }
  return end === encode(prefixEnd(decode(key))) ? `${nameOf(key)}*` : `${nameOf(key)} … ${nameOf(end)}`;
}

/** Returns a permission as etcd's methods name it. */
const permissionOf = ({key, end, read, write}) => ({
  permType: `${read ? 'READ' : ''}${write ? 'WRITE' : ''}` || 'READ',
  key: encode(decode(key)),
  range_end: encode(decode(end)),
});

const isSameRange = (one, other) => one.key === other.key && one.range_end === other.range_end;

/** Returns the keys in the fields of a permission; undefined for none. A star ends a prefix, as in the list. */
function keysOf({scope = 'prefix', key = ''}) {
  const bytes = read(scope === 'prefix' ? key.trim().replace(/\*$/, '') : key.trim());
  if (scope === 'all') {
    return prefixRange(new Uint8Array());
  }
  return bytes.length ? (scope === 'key' ? {key: encode(bytes), range_end: ''} : prefixRange(bytes)) : undefined;
}

/** Returns a function that reads one of the `users` or `roles` for a dialog, and adds what `more` finds in all. */
const current = (list, name, more = () => ({})) => async signal => {
  const all = await data('users', {linearizable: true}, signal);
  const found = all[list].find(one => one.name === name);
  if (!found) {
    throw new Error(`${name} was deleted.`);
  }
  return {...found, ...more(all)};
};

const currentRole = name =>
  current('roles', name, ({users}) => ({users: users.filter(one => one.roles.includes(name)).map(one => one.name)}));

const affected = ({users}) => `Users with this role: ${users.join(', ') || 'none'}.`;

/** Users, roles and permissions. */
export default class Users extends Part {
  static properties = {all: {state: true}};

  start() {
    this.repeat(async signal => (this.all = await data('users', {}, signal)), RENEWAL, this.again());
  }

  /** Asks, and calls a method of etcd with a request that is made from the answers. */
  async change(question, method, request) {
    const send = async ({again, ...given}) => {
      if (again !== given.password) {
        throw new Error('The passwords do not match.');
      }
      if (new TextEncoder().encode(again).length > PASSWORD_BYTES_MAX) {
        throw new Error(`A password can have at most ${PASSWORD_BYTES_MAX} bytes.`);
      }
      await member(`auth/${method}`, request(given));
      tell('Saved');
    };
    if (await ask(question, send)) {
      // A change can end the own login, or make one necessary.
      await this.run(() => document.querySelector('kvorum-console').identify());
      this.isConnected && this.start();
    }
  }

  /** Returns a handler that removes something. `effect` explains it, by the facts that `look` reads. */
  removal(title, method, request, look, effect) {
    const content = facts => html`<p>${effect(facts)} ${AT_ONCE}</p>`;
    return () => this.change({title, content, action: 'Continue', danger: true, look}, method, () => request);
  }

  grantRole({name}) {
    const look = current('users', name, ({roles}) => ({all: [...new Set([...roles.map(role => role.name), 'root'])]}));
    const content = ({all, roles}, fields) => {
      const others = all.filter(one => !roles.includes(one));
      const option = role => html`<option value=${role}>${role}</option>`;
      return html`<label>Role <select name="role" required>${others.map(option)}</select></label>
        ${(fields.role ?? others[0]) === 'root' ? notice('warn', 'The role root permits everything.') : ''}`;
    };
    const question = {title: `Grant ${name} a role`, content, action: 'Grant', look};
    this.change(question, 'user/grant', ({role}) => ({user: name, role}));
  }

  grantPermission(name) {
    const options = all => Object.entries(all).map(([value, text]) => html`<option value=${value}>${text}</option>`);
    const replaced = ({permissions}, fields) =>
      keysOf(fields) && permissions.map(permissionOf).find(one => isSameRange(one, keysOf(fields)));
    const content = (role, fields) => {
      const [keys, old] = [keysOf(fields), replaced(role, fields)];
      const scope = {key: 'only the key', all: 'all keys'}[fields.scope] ?? 'all keys that begin with';
      return html`<label>Keys <select name="scope">${options(SCOPES)}</select></label>
        ${fields.scope === 'all'
          ? ''
          : html`<label>${fields.scope === 'key' ? 'Key' : 'Prefix'} <input name="key" required autofocus></label>`}
        <label>Permission <select name="type">${options(RIGHTS)}</select></label>
        ${keys ? html`<p>${RIGHTS[fields.type]}: ${scope}
          ${fields.scope === 'all' ? '' : html`<code>${nameOf(keys.key)}</code>`}. ${affected(role)}</p>` : ''}
        ${old ? notice('warn', `This replaces the permission "${RIGHTS[old.permType]}" for these keys.`) : ''}`;
    };
    const action = (role, fields) => (replaced(role, fields) ? 'Replace' : 'Add');
    const look = currentRole(name);
    this.change({title: `Add a permission to ${name}`, content, action, look}, 'role/grant', given => {
      if (!keysOf(given)) {
        throw new Error('Enter a prefix, or choose "All keys".');
      }
      return {name, perm: {permType: given.type, ...keysOf(given)}};
    });
  }

  changePassword({name}) {
    const look = async signal => {
      if (!(await current('users', name)(signal)).password) {
        throw new Error(`${name} was added without a password, and cannot get one.`);
      }
      return name;
    };
    const content = html`<p>This ends all logins of ${name}, and their watches.</p>${PASSWORD}`;
    this.change({title: `New password for ${name}`, content, action: 'Change', look}, 'user/changepw', given => ({
      name,
      ...given,
    }));
  }

  /** The user root keeps its role while authentication is on. */
  isFixed(name) {
    return name === 'root' && state.session.authentication;
  }

  chip(text, label, remove) {
    return html`<span class="chip">${text}${remove && may.act ? iconButton('x', label, remove) : ''}</span>`;
  }

  user(user) {
    const {name} = user;
    const look = current('users', name);
    const role = one => {
      const title = `Revoke the role ${one} from ${name}`;
      const rest = ({roles}) => `Its remaining roles: ${roles.filter(other => other !== one).join(', ') || 'none'}.`;
      const remove = this.removal(title, 'user/revoke', {name, role: one}, look, rest);
      return this.chip(one, title, this.isFixed(name) && this.isFixed(one) ? undefined : remove);
    };
    const effect = ({roles}) => `Its roles: ${roles.join(', ') || 'none'}.`;
    return html`<tr data-user=${name}>
      <td><strong>${name}</strong>${user.password ? '' : html`<div class="quiet small">No password</div>`}</td>
      <td class="wide"><div class="row">${user.roles.map(role)}</div></td>
      <td>${may.act ? html`<div class="row end unbroken">
        <button @click=${() => this.grantRole(user)}>Grant role</button>
        ${user.password ? html`<button @click=${() => this.changePassword(user)}>Password</button>` : ''}
        <button class="danger" ?disabled=${this.isFixed(name)}
          @click=${this.removal(`Delete the user ${name}`, 'user/delete', {name}, look, effect)}>Delete</button>
      </div>` : ''}</td>
    </tr>`;
  }

  role({name, permissions}) {
    const look = currentRole(name);
    const permission = ({permType, ...keys}) => {
      const title = `Revoke ${range(keys)} from ${name}`;
      const remove = name !== 'root' && this.removal(title, 'role/revoke', {role: name, ...keys}, look, affected);
      return this.chip(html`${RIGHTS[permType]} <code>${range(keys)}</code>`, title, remove);
    };
    return html`<tr data-role=${name}>
      <td><strong>${name}</strong></td>
      <td class="wide"><div class="row">${permissions.map(permissionOf).map(permission)}</div></td>
      <td>${may.act ? html`<div class="row end unbroken">
        ${name === 'root' ? '' : html`<button @click=${() => this.grantPermission(name)}>Add permission</button>`}
        <button class="danger" ?disabled=${this.isFixed(name)}
          @click=${this.removal(`Delete the role ${name}`, 'role/delete', {role: name}, look, affected)}>Delete</button>
      </div>` : ''}</td>
    </tr>`;
  }

  list(kind, columns, rows, fields, advice) {
    const request = given => ({...given, name: given.name.trim()});
    const add = () => this.change({title: `Add a ${kind}`, content: fields, action: 'Add'}, `${kind}/add`, request);
    const title = `${columns[0]}s`;
    return panel(
      title,
      rows.length ? table(`All ${kind}s`, [...columns, '_Actions'], rows) : empty('users', `No ${kind}s`, advice),
      may.act ? html`<button @click=${add}>${icon('plus')}Add ${kind}</button>` : '',
    );
  }

  authentication() {
    const content = html`<p>All clients and this console must then log in. The user <code>root</code> with the role
      <code>root</code> must exist.</p>`;
    const enable = () => this.change({title: 'Enable authentication', content, action: 'Enable'}, 'enable', () => ({}));
    const open = () => 'Every client can then read and change all keys, members and users.';
    const [tone, word, text, click] = state.session.authentication
      ? ['good', 'enabled', 'Disable', this.removal('Disable authentication', 'disable', {}, undefined, open)]
      : ['warn', 'disabled', 'Enable', enable];
    return [badge(tone, `Authentication is ${word}`), may.act ? html`<button @click=${click}>${text}</button>` : ''];
  }

  render() {
    return html`${heading('Users', 'Role-based access control (RBAC) for keys.', this.authentication())}
      ${this.when(this.all, ({users, roles}) => [
        this.list('user', ['User', 'Roles'], users.map(user => this.user(user)), [NAME, PASSWORD], 'Add root first.'),
        this.list('role', ['Role', 'Permissions'], roles.map(role => this.role(role)), NAME, 'Add one per app.'),
      ])}`;
  }
}
