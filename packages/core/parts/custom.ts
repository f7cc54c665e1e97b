import { reviewOptions } from '@tradewind/messages/options.ts';
import { NEEDS, type CreatedPart, type Needs, type Part, type PartContext } from './part.ts';

interface CustomPart<Value> extends Needs {
  uses?: readonly Part[];
  create(context: PartContext): CreatedPart<Value>;
}

/** Declares a part that is written by hand on the ports: routes, a consumer, a worker in the background. */
export function part<Value = undefined>({ uses = [], create, ...needs }: CustomPart<Value>): Part<Value> {
  const doubts = reviewOptions('a hand-written part', needs, { ...NEEDS, uses: 'plain' });
  return { kind: 'custom', uses, needs: () => needs, warnings: () => doubts, create };
}
