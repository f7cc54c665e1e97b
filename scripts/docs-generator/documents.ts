import { readFileSync } from 'node:fs';
import { asyncApiOf } from '@tradewind/core/systems/documents/asyncapi.ts';
import { messageSchemasOf } from '@tradewind/core/systems/documents/message-schemas.ts';
import type { KeptResults } from '../../test/planted-bugs/search/results.ts';
import { mutants } from '../../test/planted-bugs/list.ts';
import { catalogues, problems } from './catalogues.ts';
import { configurationPage } from './configuration.ts';
import { configurations } from './configurations.ts';
import { errorsPage } from './errors.ts';
import { featuresPage } from './features.ts';
import { json } from './json.ts';
import { withRelativeLinks } from './links.ts';
import { plantedBugsPage } from './planted-bugs.ts';
import { shop } from './shop.ts';

const LICENSE = { name: 'Apache-2.0', url: 'https://www.apache.org/licenses/LICENSE-2.0' };

/** Returns every generated document, by its path below docs/. */
export function documents(): Map<string, string> {
  return new Map([
    ...[...messageSchemasOf(shop)].map(([name, schema]) => [`schemas/${name}`, json(schema)] as const),
    ['asyncapi.json', json(asyncApiOf(shop, { title: 'Tradewind messages', version: ownVersion(), license: LICENSE }))],
    page('reference/errors.md', errorsPage(problems, catalogues)),
    page('reference/features.md', featuresPage()),
    page('reference/configuration.md', configurationPage(configurations)),
    page('evidence/planted-bugs.md', plantedBugsPage(mutants, keptResults())),
  ]);
}

function page(name: string, text: string): [string, string] {
  return [name, withRelativeLinks(`docs/${name}`, text)];
}

function keptResults(): KeptResults {
  return JSON.parse(
    readFileSync(new URL('../../test/planted-bugs/results.json', import.meta.url), 'utf8'),
  ) as KeptResults;
}

function ownVersion(): string {
  const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
    version: string;
  };
  return version;
}
