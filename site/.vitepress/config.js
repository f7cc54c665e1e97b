import { readFileSync } from 'node:fs';

const { description, sections } = JSON.parse(readFileSync('.cache/pages/site.json', 'utf8'));

/** Makes the anchor of a heading as GitHub does, so that a link works in both places. */
const slugify = (heading) =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-');

/** Keeps Vue from reading `{{` as a template, draws Mermaid, and opens source files as they are. */
function extendMarkdown({ renderer: { rules }, utils }) {
  const { fence, link_open: link } = rules;
  for (const name of ['text', 'code_inline']) {
    const render = rules[name];
    rules[name] = (...given) => render(...given).replaceAll('{{', '&#123;&#123;');
  }
  rules.fence = (tokens, at, ...rest) =>
    tokens[at].info === 'mermaid'
      ? `<pre class="mermaid" v-pre>${utils.escapeHtml(tokens[at].content)}</pre>`
      : fence(tokens, at, ...rest);
  rules.link_open = (tokens, at, ...rest) => {
    if (tokens[at].attrGet('href').endsWith('.txt')) tokens[at].attrSet('target', '_self');
    return link(tokens, at, ...rest);
  };
}

export default {
  title: 'Tradewind',
  description,
  srcDir: '.cache/pages',
  outDir: 'dist',
  cacheDir: '.cache/vite',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  // Curly brackets are text in these pages, as in `/rooms/{id}`.
  markdown: { attrs: { disable: true }, anchor: { slugify }, config: extendMarkdown },
  vite: { build: { chunkSizeWarningLimit: 4_000 } },
  themeConfig: {
    nav: [
      { text: 'Manual', link: '/docs/' },
      { text: 'Changes', link: '/CHANGELOG' },
    ],
    sidebar: sections.map(({ text, items }) => ({ text, items, collapsed: false })),
    outline: [2, 3],
    search: { provider: 'local' },
  },
};
