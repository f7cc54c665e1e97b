import { z } from 'zod';
import type { FoundRoute } from './route-directory.ts';

const listeners = z.array(
  z.object({
    name: z.string(),
    path: z.string().regex(/^(\/[\w.-]+)+$/),
    origin: z.url({ protocol: /^https?$/ }),
    roles: z.array(z.enum(['operator', 'customer'])),
  }),
);

/**
 * Parses the routes of listeners: programs outside of Tradewind that read the event log. Each listener serves reads at
 * its path and beneath it.
 * @param text JSON, as the chart writes it.
 * @throws Error
 */
export function parseListenerRoutes(text: string): FoundRoute[] {
  return listeners.parse(JSON.parse(text)).flatMap(({ name, path, origin, roles }) =>
    [path, `${path}/{rest+}`].map((pattern) => ({
      method: 'GET',
      path: pattern,
      service: name,
      ...(roles.length === 0 && { tokenOptional: true }),
      listener: { origin, roles },
    })),
  );
}
