// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {decode, encode, member, prefixEnd, show} from './api.js';
import {Part, ask, tell} from './ui.js';

const NUL = 'AA==';

/** Users, roles and permissions. */
class Users extends Part {
  static properties = {users: {state: true}, roles: {state: true}, enabled: {state: true}};

  start() {
    return this.load();
  }

  async load() {
    await this.run(async () => {
      this.enabled = Boolean((await member('auth/status', {}, this.signal)).enabled);
      const users = (await member('auth/user/list', {}, this.signal)).users ?? [];
      const roles = (await member('auth/role/list', {}, this.signal)).roles ?? [];
      this.users = await Promise.all(
        users.map(async name => ({name, roles: (await member('auth/user/get', {name}, this.signal)).roles ?? []})),
      );
      this.roles = await Promise.all(
        roles.map(async name => ({name, permissions: (await member('auth/role/get', {role: name}, this.signal)).perm ?? []})),
      );
    });
  }

  async change(title, content, action, method, body, danger) {
    const given = await ask(title, content, action, danger);
    if (given && (await this.run(() => member(`auth/${method}`, body(given))))) {
      tell(`${title}: done`);
      await this.load();
    }
  }

  addUser() {
    this.change(
      'Add a user',
      html`<label>Name <input name="name" required autofocus></label>
        <label>Password <input name="password" type="password" required autocomplete="new-password"></label>`,
      'Add',
      'user/add',
      given => given,
    );
  }

  password(name) {
    this.change(
      `New password for ${name}`,
      html`<label>Password <input name="password" type="password" required autofocus autocomplete="new-password"></label>`,
      'Change',
      'user/changepw',
      ({password}) => ({name, password}),
    );
  }

  grantRole(user) {
    this.change(
      `Give ${user} a role`,
      html`<label>Role <select name="role">${this.roles.map(role => html`<option>${role.name}</option>`)}</select></label>`,
      'Give',
      'user/grant',
      ({role}) => ({user, role}),
    );
  }

  addRole() {
    this.change('Add a role', html`<label>Name <input name="name" required autofocus></label>`, 'Add', 'role/add', given => given);
  }

  grantPermission(name) {
    this.change(
      `Add a permission to ${name}`,
      html`<label>Keys that begin with <input name="prefix" placeholder="all keys" autofocus></label>
        <label>Right <select name="type"><option value="READWRITE">read and write</option><option value="READ">read</option><option value="WRITE">write</option></select></label>`,
      'Add',
      'role/grant',
      ({prefix, type}) => ({name, perm: {permType: type, key: prefix ? encode(prefix) : NUL, range_end: encode(prefixEnd(new TextEncoder().encode(prefix)))}}),
    );
  }

  removal(title, method, body) {
    this.change(title, html`<p>This takes effect at once, also for clients that are connected.</p>`, 'Continue', method, () => body, true);
  }

  range({key, range_end}) {
    const first = decode(key);
    const all = first.length === 1 && first[0] === 0;
    if (!range_end) {
      return show(first);
    }
    if (range_end === NUL) {
      return all ? 'all keys' : `from ${show(first)} on`;
    }
    return range_end === encode(prefixEnd(first)) ? `${show(first)}*` : `${show(first)} … ${show(decode(range_end))}`;
  }

  toggle() {
    if (this.enabled) {
      this.removal('Switch authentication off', 'disable', {});
    } else {
      this.change(
        'Switch authentication on',
        html`<p>All clients then need a user. A user <code>root</code> with the role <code>root</code> must exist.</p>`,
        'Switch on',
        'enable',
        () => ({}),
        true,
      );
    }
  }

  render() {
    return html`<div class="row spread">
        <h1>Users</h1>
        <div class="row">
          <span>Authentication is <strong>${this.enabled ? 'on' : 'off'}</strong></span>
          <button @click=${this.toggle}>Switch ${this.enabled ? 'off' : 'on'}</button>
        </div>
      </div>
      ${this.notice()}
      <div class="panel scroll">
        <div class="row spread"><h2>Users</h2><button @click=${this.addUser}>Add user</button></div>
        <table>
          <thead><tr><th>Name</th><th>Roles</th><th></th></tr></thead>
          <tbody>
            ${(this.users ?? []).map(
              ({name, roles}) => html`<tr>
                <td>${name}</td>
                <td>${roles.map(role => html`<button title="Take this role away" @click=${() => this.removal(`Take ${role} from ${name}`, 'user/revoke', {name, role})}>${role} ✕</button> `)}</td>
                <td><div class="row">
                  <button @click=${() => this.grantRole(name)}>Give role</button>
                  <button @click=${() => this.password(name)}>Password</button>
                  <button class="danger" @click=${() => this.removal(`Delete ${name}`, 'user/delete', {name})}>Delete</button>
                </div></td>
              </tr>`,
            )}
          </tbody>
        </table>
      </div>
      <div class="panel scroll">
        <div class="row spread"><h2>Roles</h2><button @click=${this.addRole}>Add role</button></div>
        <table>
          <thead><tr><th>Name</th><th>Permissions</th><th></th></tr></thead>
          <tbody>
            ${(this.roles ?? []).map(
              ({name, permissions}) => html`<tr>
                <td>${name}</td>
                <td>${permissions.map(permission => html`<button title="Remove this permission"
                  @click=${() => this.removal(`Remove a permission of ${name}`, 'role/revoke', {role: name, key: permission.key, range_end: permission.range_end})}>
                  ${(permission.permType ?? 'READ').toLowerCase()} <code>${this.range(permission)}</code> ✕</button> `)}</td>
                <td><div class="row">
                  <button @click=${() => this.grantPermission(name)}>Add permission</button>
                  <button class="danger" @click=${() => this.removal(`Delete ${name}`, 'role/delete', {role: name})}>Delete</button>
                </div></td>
              </tr>`,
            )}
          </tbody>
        </table>
      </div>`;
  }
}

customElements.define('kvorum-users', Users);
