import path from 'node:path';
import { pathToFileURL } from 'node:url';

/**
 * Returns the environment in which a process loads a probe before its own code. A probe watches a library, so it knows
 * nothing of the files of the program.
 * @param output the file that the probe writes its findings to, as JSON
 */
export function withProbe(probe: 'commander' | 'prom-client', output: string): Record<string, string> {
  const url = pathToFileURL(path.join(import.meta.dirname, `${probe}.ts`));
  return { NODE_OPTIONS: `--import=${url.href}`, PROBE_OUTPUT: output };
}
