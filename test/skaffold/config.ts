import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import type { Selector } from './labels.ts';
import type { Pipeline } from './pipeline.ts';
import { applied, type Profile } from './profile.ts';

/** The folder of skaffold.yaml, to which its paths are relative. */
export const ROOT = path.resolve(import.meta.dirname, '../..');

/**
 * Returns skaffold.yaml with these profiles applied, in order.
 * @throws Error if skaffold would refuse one
 */
export function pipeline(...profiles: string[]): Pipeline {
  const file = parse(readFileSync(path.join(ROOT, 'skaffold.yaml'), 'utf8')) as Pipeline & { profiles: Profile[] };
  return profiles.reduce<Pipeline>(
    (config, name) => {
      const profile = file.profiles.find((each) => each.name === name);
      if (!profile) throw new Error(`skaffold.yaml has no profile ${name}`);
      return applied(config, profile);
    },
    { build: file.build, deploy: file.deploy, portForward: file.portForward },
  );
}

/** Names of all profiles. */
export function profileNames(): string[] {
  return (parse(readFileSync(path.join(ROOT, 'skaffold.yaml'), 'utf8')) as { profiles: Profile[] }).profiles.map(
    ({ name }) => name,
  );
}

/** Returns the rules by which skaffold labels manifests, and finds their images. */
export function resourceSelector(): Selector {
  return (parse(readFileSync(path.join(ROOT, 'skaffold.yaml'), 'utf8')) as { resourceSelector: Selector })
    .resourceSelector;
}
