import type { CreatedPart, Needs, Part, PartContext } from '../part.ts';

interface CustomPart<Value> extends Needs {
  uses?: readonly Part[];
  create(context: PartContext): CreatedPart<Value>;
}

/** Declares a part that is written by hand on the ports: routes, a consumer, a worker in the background. */
export function part<Value = undefined>({ uses = [], create, ...needs }: CustomPart<Value>): Part<Value> {
  return { kind: 'custom', uses, needs: () => needs, create };
}
