// SPDX-License-Identifier: Apache-2.0
import {html} from 'lit';
import {data} from './api.js';
import {Part} from './ui.js';

/** The settings with which the member runs. */
class Settings extends Part {
  static properties = {settings: {state: true}, filter: {state: true}};

  start() {
    this.filter = '';
    return this.run(async () => (this.settings = await data('settings', {}, this.signal)));
  }

  render() {
    const rows = Object.entries(this.settings ?? {}).filter(([name, value]) => `${name} ${value}`.includes(this.filter));
    return html`<div class="row spread">
        <h1>Settings</h1>
        <input type="search" placeholder="Search" aria-label="Search" @input=${event => (this.filter = event.target.value)}>
      </div>
      ${this.notice()}
      <div class="panel scroll">
        <table>
          <thead><tr><th>Flag</th><th>Value</th></tr></thead>
          <tbody>${rows.map(([name, value]) => html`<tr><td class="mono">--${name}</td><td class="mono">${value}</td></tr>`)}</tbody>
        </table>
      </div>`;
  }
}

customElements.define('kvorum-settings', Settings);
