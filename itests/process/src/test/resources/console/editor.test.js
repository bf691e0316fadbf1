// SPDX-License-Identifier: Apache-2.0
const frame = () => new Promise(requestAnimationFrame);

/** Adds a test with an editor in the page. The body also gets the values that the `input` events have seen. */
function editing(name, properties, body) {
  test(name, async () => {
    const holder = document.body.appendChild(document.createElement('div'));
    const editor = holder.appendChild(Object.assign(document.createElement('kvorum-editor'), properties));
    const seen = [];
    holder.addEventListener('input', event => seen.push(event.target.value));
    try {
      editor.focus();
      await frame();
      await body(editor, seen);
    } finally {
      holder.remove();
    }
  });
}

const inside = (editor, selector) => editor.shadowRoot.querySelector(selector);

async function type(text) {
  document.execCommand('insertText', false, text);
  await frame();
}

/** Returns whether the editor has taken the key. */
function press(editor, key, options = {}) {
  const event = new KeyboardEvent('keydown', {key, bubbles: true, cancelable: true, ...options});
  return !inside(editor, '.cm-content').dispatchEvent(event);
}

editing('typing and undo change the value', {value: 'b', label: 'Draft'}, async (editor, seen) => {
  equal(editor.shadowRoot.activeElement.ariaLabel, 'Draft');
  await type('a');
  // as a page does when it is drawn again
  Object.assign(editor, {value: 'ab', language: 'yaml'});
  press(editor, 'z', {ctrlKey: true});
  equal(seen, ['ab', 'b']);
  editor.value = 'other';
  press(editor, 'z', {ctrlKey: true});
  equal([editor.value, inside(editor, '.cm-content').textContent, seen.length], ['other', 'other', 2]);
});

editing('an edit changes no other character', {}, async editor => {
  for (const text of ['a\r\nb\r\n', 'a\rb', 'a\r\nb\nc\r', '\ufeffa\u00a0\u2028\t😀 ']) {
    editor.value = text;
    await frame();
    await type('x');
    equal(editor.value, `x${text}`);
  }
});

editing('new lines end as the others do', {value: 'a\r\n'}, editor => {
  press(editor, 'Enter');
  const clipboardData = new DataTransfer();
  clipboardData.setData('text/plain', 'x\ny');
  inside(editor, '.cm-content').dispatchEvent(new ClipboardEvent('paste', {clipboardData, cancelable: true}));
  equal(editor.value, '\r\nx\r\nya\r\n');
});

editing('a read-only text stays', {value: 'a', readOnly: true}, async (editor, seen) => {
  await type('x');
  press(editor, 'Delete');
  press(editor, 'Enter');
  equal([editor.value, inside(editor, '.cm-content').textContent, seen], ['a', 'a', []]);
  editor.readOnly = false;
  press(editor, 'Delete');
  equal(seen, ['']);
});

editing('Tab leaves the editor', {value: 'a: 1', language: 'yaml'}, editor => {
  equal([press(editor, 'Tab'), press(editor, 'Tab', {shiftKey: true}), press(editor, 'Enter')], [false, false, true]);
});

editing('a problem names its line', {}, editor => {
  for (const [language, value, problem] of [
    ['json', '{"a": [1]}', /^$/],
    ['json', '{\n"a": 1,\n"b": nothing\n}', /^The JSON is malformed in line 3\.$/],
    ['json', '{\r\n"a": 1,\r\n}', /line 3/],
    ['json', '', /line 1/],
    ['yaml', 'a: 1\n---\nb: 2\n', /^$/],
    ['yaml', 'a: 1\nb: c: d\n', /^The YAML is malformed in line 2: \w.*\.$/],
    ['yaml', 'a: 1\n\na: 2\n', /line 3/],
    ['yaml', '['.repeat(20_000), /^The YAML is nested too deeply/],
    ['yaml', '- '.repeat(20_000), /^The YAML is nested too deeply/],
    ['json', '{"a":'.repeat(20_000), /^The JSON is malformed\.$/],
    ['json', '['.repeat(2_000) + ']'.repeat(2_000), /^$/],
    ['yaml', '- [a]\n'.repeat(2_000), /^$/],
    ['text', '{', /^$/],
  ]) {
    Object.assign(editor, {language, value});
    check(problem.test(editor.problem), `${value.slice(0, 50)}: ${editor.problem}`);
  }
});

editing('the page gives the colours and the height', {value: '{"a": 1}', language: 'json'}, async editor => {
  editor.style.cssText = '--syntax-number: rgb(1, 2, 3); --editor-height: 200px';
  const number = [...editor.shadowRoot.querySelectorAll('.cm-line span')].find(span => span.textContent === '1');
  equal(getComputedStyle(number).color, 'rgb(1, 2, 3)');
  check(editor.offsetHeight < 60, `one line is ${editor.offsetHeight} high`);
  editor.value = `[\n${'1,\n'.repeat(1000)}1]`;
  await frame();
  equal(editor.offsetHeight, 200);
});

editing('a part can be folded', {value: '[\n1\n]', language: 'json'}, async editor => {
  // on a busy machine, the parser goes on later
  while (!inside(editor, '[title="Fold line"]')) {
    await frame();
  }
  press(editor, '[', {ctrlKey: true, altKey: true});
  equal(inside(editor, '.cm-content').textContent, '[…]');
});
