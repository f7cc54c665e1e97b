import path from 'node:path';

/**
 * Makes the links of a generated page relative. Generators write them from the root of the repository, as in
 * `[serve](/docs/operate/serve.md)`, so that a text fits any page.
 * @param page the page's path from the root.
 */
export function withRelativeLinks(page: string, text: string): string {
  return text.replaceAll(/(?<=\]\()\/[^)#\s]+/g, (target) =>
    path.posix.relative(path.posix.dirname(`/${page}`), target),
  );
}
