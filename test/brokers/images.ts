import { readFileSync } from 'node:fs';
import { parse } from 'yaml';

type Server = 'kafka' | 'rabbitmq' | 'postgres';

const { services } = parse(readFileSync(new URL('../../compose.yaml', import.meta.url), 'utf8')) as {
  services: Record<Server, { image: string }>;
};

/**
 * Returns the image that compose.yaml runs for a server. As in compose, the variable in `${VARIABLE:-image}` can
 * override it.
 */
export function imageOf(server: Server, env: NodeJS.ProcessEnv = process.env): string {
  const { image } = services[server];
  const [, variable = '', otherwise = image] = /^\$\{(\w+):-(.+)\}$/.exec(image) ?? [];
  return env[variable] || otherwise;
}

/** Returns a server's version from its image, such as `4.3.1` for `apache/kafka:4.3.1`. */
export function versionOf(server: Server): string {
  return /:([\d.]+)/.exec(imageOf(server))?.[1] ?? '';
}
