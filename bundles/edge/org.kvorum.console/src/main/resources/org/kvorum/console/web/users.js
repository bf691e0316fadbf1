// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {decode, encode, member, nameOf, prefixEnd, prefixRange, read} from './api.js';
import {state} from './state.js';
import {Part, ask, badge, empty, heading, icon, iconButton, panel, table, tell} from './ui.js';

const NUL = 'AA==';
const RIGHTS = {READWRITE: 'Read and write', READ: 'Read', WRITE: 'Write'};

const NAME = html`<label>Name <input name="name" required autofocus></label>`;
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

/** Users, roles and permissions. */
export default class Users extends Part {
  static properties = {all: {state: true}};

  start() {
    this.load();
  }

  load() {
    const get = (method, body) => member(`auth/${method}`, body, this.signal);
    return this.run(async () => {
      const [{users = []}, {roles = []}] = await Promise.all([get('user/list'), get('role/list')]);
      this.all = {
        users: await Promise.all(users.map(async name => ({roles: [], ...(await get('user/get', {name})), name}))),
        roles: await Promise.all(roles.map(async name => ({perm: [], ...(await get('role/get', {role: name})), name}))),
      };
    });
  }

  /** Asks, and calls a method of etcd with a request that is made from the answers. */
  async change(question, method, request = given => given) {
    const send = ({again, ...given}) => {
      if (again !== given.password) {
        throw new Error('The passwords do not match.');
      }
      return member(`auth/${method}`, request(given));
    };
    if (await ask(question, send)) {
      tell('Saved');
      // A change can end the own login, or make one necessary.
      const {authentication} = state.session;
      await document.querySelector('kvorum-console').identify();
      if (state.session.valid && state.session.authentication === authentication) {
        await this.load();
      }
    }
  }

  removal(title, method, request) {
    const content = html`<p>This takes effect at once, also for clients that are connected.</p>`;
    return () => this.change({title, content, action: 'Continue', danger: true}, method, () => request);
  }

  grantRole({name, roles}) {
    const others = [...new Set([...this.all.roles.map(role => role.name), 'root'])].filter(one => !roles.includes(one));
    const content = html`<label>Role
      <select name="role" required>${others.map(role => html`<option>${role}</option>`)}</select></label>`;
    const question = {title: `Grant ${name} a role`, content, action: 'Grant'};
    this.change(question, 'user/grant', ({role}) => ({user: name, role}));
  }

  grantPermission(name) {
    const rights = Object.entries(RIGHTS).map(([type, text]) => html`<option value=${type}>${text}</option>`);
    const content = html`<label>Key prefix <input name="prefix" placeholder="all keys" autofocus></label>
      <label>Permission <select name="type">${rights}</select></label>`;
    this.change({title: `Add a permission to ${name}`, content, action: 'Add'}, 'role/grant', ({prefix, type}) => ({
      name,
      perm: {permType: type, ...prefixRange(read(prefix))},
    }));
  }

  /** The user root keeps its role while authentication is on. */
  isFixed(name) {
    return name === 'root' && state.session.authentication;
  }

  chip(text, label, remove) {
    return html`<span class="chip">${text}${remove ? iconButton('x', label, remove) : ''}</span>`;
  }

  user(user) {
    const {name} = user;
    const role = one => {
      const title = `Revoke the role ${one} from ${name}`;
      const fixed = this.isFixed(name) && this.isFixed(one);
      return this.chip(one, title, fixed ? undefined : this.removal(title, 'user/revoke', {name, role: one}));
    };
    const question = {title: `New password for ${name}`, content: PASSWORD, action: 'Change'};
    return html`<tr data-user=${name}>
      <td><strong>${name}</strong></td>
      <td class="wide"><div class="row">${user.roles.map(role)}</div></td>
      <td><div class="row end unbroken">
        <button @click=${() => this.grantRole(user)}>Grant role</button>
        <button @click=${() => this.change(question, 'user/changepw', given => ({name, ...given}))}>Password</button>
        <button class="danger" ?disabled=${this.isFixed(name)}
          @click=${this.removal(`Delete the user ${name}`, 'user/delete', {name})}>Delete</button>
      </div></td>
    </tr>`;
  }

  role({name, perm}) {
    const permission = ({permType = 'READ', ...keys}) => {
      const title = `Revoke ${range(keys)} from ${name}`;
      const remove = name === 'root' ? undefined : this.removal(title, 'role/revoke', {role: name, ...keys});
      return this.chip(html`${RIGHTS[permType]} <code>${range(keys)}</code>`, title, remove);
    };
    return html`<tr>
      <td><strong>${name}</strong></td>
      <td class="wide"><div class="row">${perm.map(permission)}</div></td>
      <td><div class="row end unbroken">
        ${name === 'root' ? '' : html`<button @click=${() => this.grantPermission(name)}>Add permission</button>`}
        <button class="danger" ?disabled=${this.isFixed(name)}
          @click=${this.removal(`Delete the role ${name}`, 'role/delete', {role: name})}>Delete</button>
      </div></td>
    </tr>`;
  }

  list(kind, columns, rows, fields, advice) {
    const add = () => this.change({title: `Add a ${kind}`, content: fields, action: 'Add'}, `${kind}/add`);
    const title = `${columns[0]}s`;
    return panel(
      title,
      rows.length ? table(`All ${kind}s`, [...columns, '_Actions'], rows) : empty('users', `No ${kind}s`, advice),
      html`<button @click=${add}>${icon('plus')}Add ${kind}</button>`,
    );
  }

  authentication() {
    const content = html`<p>All clients and this console must then log in. The user <code>root</code> with the role
      <code>root</code> must exist.</p>`;
    const enable = () => this.change({title: 'Enable authentication', content, action: 'Enable'}, 'enable');
    return state.session.authentication
      ? html`${badge('good', 'Authentication is enabled')}
          <button @click=${this.removal('Disable authentication', 'disable', {})}>Disable</button>`
      : html`${badge('warn', 'Authentication is disabled')}<button @click=${enable}>Enable</button>`;
  }

  render() {
    return html`${heading('Users', 'Role-based access control (RBAC) for keys.', this.authentication())}
      ${this.when(this.all, ({users, roles}) => [
        this.list('user', ['User', 'Roles'], users.map(user => this.user(user)), [NAME, PASSWORD], 'Add root first.'),
        this.list('role', ['Role', 'Permissions'], roles.map(role => this.role(role)), NAME, 'Add one per app.'),
      ])}`;
  }
}
