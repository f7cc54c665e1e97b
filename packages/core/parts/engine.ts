import { createRequire } from 'node:module';
import type { Engine } from '../services/runtime/engine.ts';

let joined: Engine | undefined;

/** Gives the declarations the code that runs them. `createService` calls it, so that no declaration imports the engine. */
export function joinEngine(given: Engine): void {
  joined = given;
}

/** Returns the code that runs declared parts. It is loaded now if a program calls a part's `create` by itself. */
export function engine(): Engine {
  return (joined ??= (createRequire(import.meta.url)('../services/runtime/engine.ts') as { partsEngine: Engine })
    .partsEngine);
}
