import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Express, NextFunction, Request, Response } from 'express';

/** Allows scripts and styles of this server only. The style sheet has its images inline. */
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
const HEADERS = {
  'content-security-policy': POLICY,
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
};

/** The files of Swagger UI that the page needs. */
const ASSETS = ['swagger-ui.css', 'swagger-ui-bundle.js', 'favicon-32x32.png'];

/** Serves Swagger UI for `/openapi.json` under `/docs`. */
export function mountDocs(app: Express): void {
  const require = createRequire(import.meta.url);
  const swagger = path.dirname(require.resolve('swagger-ui-dist/package.json'));
  app.get('/docs', serveFile(fileURLToPath(new URL('./docs/index.html', import.meta.url))));
  app.get('/docs/start.js', serveFile(fileURLToPath(new URL('./docs/start.js', import.meta.url))));
  for (const name of ASSETS) app.get(`/docs/assets/${name}`, serveFile(path.join(swagger, name)));
}

function serveFile(place: string) {
  const { dir: root, base } = path.parse(place);
  return (_request: Request, response: Response, next: NextFunction): void =>
    response.set(HEADERS).sendFile(base, { root, maxAge: '1h' }, (error?: Error) => {
      // If headers were sent, the browser disconnected, which is no error.
      if (error && !response.headersSent) next(error);
    });
}
