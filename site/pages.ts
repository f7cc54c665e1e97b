import path from 'node:path/posix';

/** What a path of the repository is. */
export type Kind = 'file' | 'folder' | undefined;

/** A section of the manual's first page. */
export interface Section {
  text: string;
  items: { text: string; link: string; answers: string }[];
}

const LINK = /(!?)\[([^\]]*)\]\(([^)\s]+)\)/g;
const FENCED = /(^```.*?^```)/ms;

/** Returns the place of a file in the site. A README is the index of its folder, and source is served as text. */
export function placeOf(file: string): string {
  if (file.endsWith('.md')) return file.replace(/(^|\/)README\.md$/, '$1index.md');
  return /\.(png|svg)$/.test(file) ? file : `source/${file.replaceAll(/(^|\/)\./g, '$1_')}.txt`;
}

/**
 * Rewrites the links of a page for the site. A link to a folder leads to its README, or becomes plain text.
 * @returns the text, and the files that it links to.
 * @throws Error for a link to nothing.
 */
export function relink(page: string, text: string, kindOf: (file: string) => Kind): { text: string; files: string[] } {
  const files: string[] = [];
  const rewrite = (link: string, mark: string, label: string, url: string): string => {
    if (/^([a-z]+:|#)/.test(url)) return link;
    const [given = '', anchor] = url.split('#');
    const target = path.join(path.dirname(page), given);
    if (!kindOf(target)) throw new Error(`${page} links to ${target}, which does not exist`);
    const file = kindOf(target) === 'folder' ? path.join(target, 'README.md') : target;
    if (!kindOf(file)) return label;
    files.push(file);
    const relative = path.relative(path.dirname(page), placeOf(file));
    return `${mark}[${label}](./${relative}${anchor ? `#${anchor}` : ''})`;
  };
  const parts = text.split(FENCED).map((part, at) => (at % 2 === 1 ? part : part.replaceAll(LINK, rewrite)));
  // An image that needs a size is written as HTML, with a path that begins with `./`.
  for (const [, image = ''] of text.matchAll(/<img src="(\.\/[^"]+)"/g))
    files.push(path.join(path.dirname(page), image));
  return { text: parts.join(''), files };
}

/** Reads the sections of docs/README.md, whose tables say which questions each page answers. */
export function readSections(index: string): Section[] {
  return index
    .split(/^## /m)
    .slice(1)
    .map((section) => {
      const [text = '', ...lines] = section.split('\n');
      const items = lines.flatMap((line) =>
        [...line.matchAll(LINK)].map(([, , label = '', url = '']) => ({
          text: label.charAt(0).toUpperCase() + label.slice(1),
          link: `/${placeOf(path.join('docs', url.replace(/#.*/, '')))}`,
          answers: line.split('|')[2]?.trim() ?? '',
        })),
      );
      return { text, items };
    });
}

/** Writes llms.txt, which leads a language model to the Markdown of each page. */
export function toLlmsText(description: string, sections: Section[]): string {
  const lists = sections.map(({ text, items }) => {
    const lines = items.map((item) => `- [${item.text}](.${item.link})${item.answers && `: ${item.answers}`}`);
    return `## ${text}\n\n${lines.join('\n')}\n`;
  });
  return ['# Tradewind\n', `> ${description}\n`, ...lists].join('\n');
}

/** Returns a page for each error code, by its path, so that the `type` of a problem leads to its row. */
export function toProblemPages(errors: string): Map<string, string> {
  const codes = [...errors.matchAll(/^\| `([a-z0-9-]+)` \| \d{3} \|/gm)].map(([, code = '']) => code);
  const toPage = (code: string) => {
    const row = `../docs/reference/errors.html#:~:text=${code.replaceAll('-', '%2D')}`;
    return `<!doctype html><title>${code}</title><meta http-equiv="refresh" content="0; url=${row}"><a href="${row}">${code}</a>\n`;
  };
  return new Map(codes.map((code) => [`problems/${code}.html`, toPage(code)]));
}

/** Lists the links of built pages that lead to no file or to no heading. @param site the content of each file, by its path. */
export function findDeadLinks(site: Map<string, string>): string[] {
  const isDead = (page: string, href: string): boolean => {
    const { pathname, hash } = new URL(href, `https://site.invalid/${page}`);
    const target = site.get(
      decodeURIComponent(pathname)
        .slice(1)
        .replace(/(^|\/)$/, '$1index.html'),
    );
    const id = decodeURIComponent(hash.slice(1));
    return target === undefined || (id !== '' && !id.startsWith(':~:') && !target.includes(`id="${id}"`));
  };
  return [...site]
    .filter(([page]) => page.endsWith('.html'))
    .flatMap(([page, html]) =>
      [...html.matchAll(/<(?:a|img) [^>]*?(?:href|src)="(?![a-z]+:)([^"]+)"/g)].flatMap(([, href = '']) =>
        isDead(page, href) ? `${page} links to ${href}` : [],
      ),
    );
}
