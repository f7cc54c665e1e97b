import type { Port } from '../../parts/part.ts';
import { port } from '../../parts/port.ts';
import { viewStore } from '../store/declared-port.ts';
import type { Takeover } from './take-over.ts';

/** A program that only declares or simulates a view needs no driver. */
const load = () => import('./take-over.ts');

/** The longest name of a port. */
const MAX_NAME_LENGTH = 30;

/**
 * Declares the port by which a view with `replaces` gets its first rows. Being a port, that work is done with the
 * service's migrations, while the earlier release still serves.
 */
export function takeoverPort(name: string, describe: () => Takeover): Port {
  return port(`before-${name}`.slice(0, MAX_NAME_LENGTH).replace(/-$/, ''), {
    database: 'service',
    // The rows become those of a view.
    people: 'none',
    uses: [viewStore],
    migrate: async (url) => (await load()).takeOverAhead(url, describe()),
    async open({ url, use }) {
      await (await load()).takeOver(url, use(viewStore), describe());
      return {};
    },
    simulate: () => ({}),
  });
}
