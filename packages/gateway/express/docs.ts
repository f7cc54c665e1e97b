import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Express, NextFunction, Request, Response } from 'express';
import type { PathPrefix } from '../http/path-prefix.ts';

/**
 * The Content Security Policy, which allows scripts and styles of this server only. The style sheet has its images
 * inline.
 */
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
const HEADERS = {
  'content-security-policy': POLICY,
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
};

/** The files of Swagger UI that the page needs. */
const ASSETS = ['swagger-ui.css', 'swagger-ui-bundle.js', 'favicon-32x32.png'];

const OWN_FILES = { '/docs': 'index.html', '/docs/start.js': 'start.js' };

/** Returns the folder of Swagger UI. A lean installation has none, unless its user has added the package. */
export function findSwagger(): string | undefined {
  const require = createRequire(import.meta.url);
  try {
    return path.dirname(require.resolve('swagger-ui-dist/package.json'));
  } catch {
    return undefined;
  }
}

/** Serves Swagger UI for `/openapi.json` under `/docs`. */
export function mountDocs(app: Express, prefix?: PathPrefix): void {
  const swagger = findSwagger();
  if (swagger === undefined) return;
  for (const [route, name] of Object.entries(OWN_FILES)) {
    const place = fileURLToPath(new URL(`./docs/${name}`, import.meta.url));
    app.get(route, serveWithPrefix(place, prefix), serveFile(place));
  }
  for (const name of ASSETS) app.get(`/docs/assets/${name}`, serveFile(path.join(swagger, name)));
}

/** Serves a file of the API docs with the gateway's path prefix, if there is one, put before the paths in it. */
function serveWithPrefix(place: string, prefix: PathPrefix | undefined) {
  return async ({ headers, socket }: Request, response: Response, next: NextFunction): Promise<void> => {
    const found = prefix?.of({ headers, remote: socket.remoteAddress });
    if (!found) return next();
    const text = (await readFile(place, 'utf8')).replaceAll(/(?<=["'])(?=\/(docs\/|openapi\.json))/g, found);
    response
      .set({ ...HEADERS, 'cache-control': 'no-store' })
      .type(path.extname(place))
      .send(text);
  };
}

function serveFile(place: string) {
  const { dir: root, base } = path.parse(place);
  return (_request: Request, response: Response, next: NextFunction): void =>
    response.set(HEADERS).sendFile(base, { root, maxAge: '1h' }, (error?: Error) => {
      // If headers were sent, the browser disconnected, which is no error.
      if (error && !response.headersSent) next(error);
    });
}
