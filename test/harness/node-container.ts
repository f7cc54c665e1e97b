import path from 'node:path';
import { docker } from '@tradewind/run/compose/servers/docker.ts';

export const NODE_IMAGE = 'node:26-trixie-slim';
const ROOT = path.resolve(import.meta.dirname, '../..');

/**
 * Runs Node with this repository's files in a container that has loopback and no other network.
 * @param options further arguments of `docker run`
 * @returns what the program printed
 */
export function runNodeInContainer(options: string[], ...args: string[]): Promise<string> {
  const place = ['--network', 'none', '--volume', `${ROOT}:/tradewind:ro`, '--workdir', '/tradewind'];
  return docker('run', '--rm', '--label', 'tradewind.test', ...place, ...options, NODE_IMAGE, 'node', ...args);
}
