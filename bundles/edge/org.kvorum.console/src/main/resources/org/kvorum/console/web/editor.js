// SPDX-License-Identifier: Apache-2.0
// The element <kvorum-editor>, which shows and edits a text with CodeMirror.
import {defaultKeymap, history, historyKeymap} from '@codemirror/commands';
import {json, jsonLanguage} from '@codemirror/lang-json';
import {yaml} from '@codemirror/lang-yaml';
import {HighlightStyle, bracketMatching, foldGutter, foldKeymap, syntaxHighlighting} from '@codemirror/language';
import {Compartment, EditorState} from '@codemirror/state';
import {EditorView, highlightSpecialChars, keymap, lineNumbers} from '@codemirror/view';
import {tags} from '@lezer/highlight';
import {parseAllDocuments} from 'yaml';

/** The search for a key that is there twice takes time with the square of the number of keys. */
const UNIQUE_KEYS_LENGTH_MAX = 100_000;

/** The parsers recurse for each level, and some of them run in the background, where nothing catches an overflow. */
const DEPTH_MAX = 200;

const HOST = new CSSStyleSheet();
HOST.replaceSync(':host { display: block; min-width: 0 } :host([hidden]) { display: none }');

const THEME = EditorView.theme({
  '&': {
    boxSizing: 'border-box',
    maxHeight: 'var(--editor-height, none)',
    border: '1px solid var(--line)',
    borderRadius: 'inherit',
    overflow: 'hidden',
    background: 'var(--sunken)',
    color: 'var(--text)',
  },
  '&.cm-focused': {outline: '2px solid var(--accent)', outlineOffset: '-1px'},
  '.cm-scroller': {overflow: 'auto', fontFamily: 'var(--mono)', lineHeight: '1.55'},
  '.cm-content': {padding: '8px 0', caretColor: 'var(--text)'},
  '.cm-content ::selection': {background: 'var(--selection)'},
  '.cm-gutters': {border: 'none', background: 'var(--sunken)', color: 'var(--quiet)'},
  '.cm-lineNumbers .cm-gutterElement': {paddingLeft: '12px'},
  '.cm-foldPlaceholder': {border: '1px solid var(--line)', background: 'none', color: 'var(--quiet)'},
  '.cm-specialChar': {color: 'var(--syntax-keyword)'},
  '&.cm-focused .cm-matchingBracket': {background: 'var(--selection)'},
  '&.cm-focused .cm-nonmatchingBracket': {background: 'none'},
});

const COLOURS = HighlightStyle.define([
  {tag: tags.propertyName, color: 'var(--syntax-name)'},
  {tag: [tags.string, tags.content], color: 'var(--syntax-string)'},
  {tag: tags.number, color: 'var(--syntax-number)'},
  {tag: [tags.bool, tags.keyword, tags.labelName, tags.typeName, tags.meta], color: 'var(--syntax-keyword)'},
  {tag: tags.comment, color: 'var(--syntax-comment)'},
]);

/** Tab is not bound, so it leaves the editor. */
const ALWAYS = [
  lineNumbers(),
  foldGutter(),
  history(),
  bracketMatching(),
  highlightSpecialChars(),
  syntaxHighlighting(COLOURS),
  keymap.of([...defaultKeymap, ...historyKeymap, ...foldKeymap]),
  EditorView.lineWrapping,
  EditorView.clipboardInputFilter.of((pasted, state) => pasted.replace(/\r?\n/g, state.lineBreak)),
  THEME,
];

const lineAt = (text, position) => text.slice(0, position).split('\n').length;

/** Estimates from above how deep a text is nested: by brackets, or by the indentation and the markers of YAML. */
function isTooDeep(text) {
  let depth = 0;
  for (const [token] of text.matchAll(/[[\]{}]|^[ ?:-]+/gm)) {
    depth = Math.max(0, depth + ({'[': 1, '{': 1, ']': -1, '}': -1}[token] ?? 0));
    if (depth > DEPTH_MAX || (token.length > 2 * DEPTH_MAX && token.includes(' '))) {
      return true;
    }
  }
  return false;
}

function jsonProblem(text) {
  try {
    JSON.parse(text);
    return '';
  } catch {
    if (isTooDeep(text)) {
      return 'The JSON is malformed.';
    }
    // not every browser tells the place, so the parser of the editor looks for it
    const cursor = jsonLanguage.parser.parse(text).cursor();
    while (!cursor.type.isError && cursor.next());
    return `The JSON is malformed${cursor.type.isError ? ` in line ${lineAt(text, cursor.from)}` : ''}.`;
  }
}

function yamlProblem(text) {
  if (isTooDeep(text)) {
    return 'The YAML is nested too deeply to be checked.';
  }
  try {
    const documents = parseAllDocuments(text, {prettyErrors: false, uniqueKeys: text.length < UNIQUE_KEYS_LENGTH_MAX});
    const [error] = documents.flatMap(document => document.errors);
    return error ? `The YAML is malformed in line ${lineAt(text, error.pos[0])}: ${error.message}.` : '';
  } catch (failure) {
    return `The YAML cannot be checked: ${failure.message}.`;
  }
}

const LANGUAGES = {
  json: {support: json(), problem: jsonProblem},
  yaml: {support: yaml(), problem: yamlProblem},
};

/**
 * Has the properties `value`, `language` ('json', 'yaml' or 'text'), `readOnly` and `label`, and fires `input` after
 * each change by the user. In a shadow root, CodeMirror needs no style element, which the page's policy forbids.
 */
class Editor extends HTMLElement {
  #value = '';
  #options = {language: 'text', readOnly: false, label: 'Value'};
  #compartment = new Compartment();
  /** Exists while the element is in the page. */
  #view;

  constructor() {
    super();
    this.attachShadow({mode: 'open'}).adoptedStyleSheets = [HOST];
    // the browser's own event comes before the value has changed
    this.shadowRoot.addEventListener('input', event => event.stopPropagation());
    // a page may have set properties before this module was loaded
    for (const name of ['value', ...Object.keys(this.#options)].filter(name => Object.hasOwn(this, name))) {
      const early = this[name];
      delete this[name];
      this[name] = early;
    }
  }

  connectedCallback() {
    this.#view ??= new EditorView({state: this.#newState(), parent: this.shadowRoot, root: this.shadowRoot});
  }

  disconnectedCallback() {
    this.#view?.destroy();
    this.#view = undefined;
  }

  get value() {
    return this.#value;
  }

  /** Another text than the present one starts again, with nothing to undo. */
  set value(text) {
    if ((text ?? '') !== this.#value) {
      this.#value = text ?? '';
      this.#view?.setState(this.#newState());
    }
  }

  get language() {
    return this.#options.language;
  }

  set language(language) {
    this.#set({language});
  }

  get readOnly() {
    return this.#options.readOnly;
  }

  set readOnly(readOnly) {
    this.#set({readOnly: Boolean(readOnly)});
  }

  get label() {
    return this.#options.label;
  }

  set label(label) {
    this.#set({label});
  }

  /** A sentence if the text is malformed in its language, else ''. Each use parses the text. */
  get problem() {
    return LANGUAGES[this.language]?.problem(this.#value) ?? '';
  }

  focus() {
    this.#view?.focus();
  }

  #set(options) {
    Object.assign(this.#options, options);
    this.#view?.dispatch({effects: this.#compartment.reconfigure(this.#configuration())});
  }

  #configuration(deep = isTooDeep(this.#value)) {
    const {language, readOnly, label} = this.#options;
    return [
      (!deep && LANGUAGES[language]?.support) || [],
      EditorState.readOnly.of(readOnly),
      EditorView.contentAttributes.of({'aria-label': label, tabindex: '0', inputmode: readOnly ? 'none' : 'text'}),
    ];
  }

  #newState() {
    // With one fixed separator, every other carriage return stays in the text as a visible character.
    const windows = this.#value.includes('\r\n') && !/(?<!\r)\n/.test(this.#value);
    return EditorState.create({
      doc: this.#value,
      extensions: [
        ALWAYS,
        EditorState.lineSeparator.of(windows ? '\r\n' : '\n'),
        this.#compartment.of(this.#configuration()),
        // A paste must not reach the parser if it is too deep.
        EditorState.transactionExtender.of(({docChanged, startState, newDoc}) => {
          const deep = docChanged && isTooDeep(newDoc.toString());
          const crosses = docChanged && deep !== isTooDeep(startState.doc.toString());
          return crosses ? {effects: this.#compartment.reconfigure(this.#configuration(deep))} : null;
        }),
        EditorView.updateListener.of(update => update.docChanged && this.#changed(update.state)),
      ],
    });
  }

  #changed(state) {
    this.#value = state.sliceDoc();
    this.dispatchEvent(new Event('input', {bubbles: true, composed: true}));
  }
}

customElements.define('kvorum-editor', Editor);
