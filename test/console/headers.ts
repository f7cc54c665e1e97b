import { SECRET_HEADER } from '@tradewind/console/secret-header.ts';

/** Returns the headers with which a request to /console/api is admitted. */
export function consoleHeaders({ consoleSecret = '' }: { consoleSecret?: string | undefined } = {}) {
  return { [SECRET_HEADER]: consoleSecret };
}
