import type { Size, Suite } from './loads/load.ts';
import { shop } from './loads/shop.ts';
import { IDLE, toolkit } from './loads/toolkit.ts';
import type { RowKey, Setup } from './table.ts';

/** One start of a system, and the rows that are counted on it. */
export interface Visit {
  suite: Suite;
  setup: Setup;
  sizes: Size[];
  features: [name: string, prepare: Suite['features'][string]][];
}

export interface Choice {
  /** Parts of the features' names. Without any, all features are counted. */
  only: string[];
  topology: 'both' | 'serve' | 'compose';
  /** Whether the idle minute and the rows with 48 partitions are counted too. */
  isFull: boolean;
}

/** Returns the stages of a run. The visits of a stage run at the same time, since each mostly waits. */
export function choosePlan({ only, topology, isFull }: Choice): Visit[][] {
  const isChosen = ([feature]: Visit['features'][number]) =>
    (only.length === 0 || only.some((part) => feature.includes(part))) && (isFull || feature !== IDLE);
  const stageOf = (suite: Suite, setups: Setup[], sizes: Size[]): Visit[] =>
    setups
      .filter((setup) => topology === 'both' || topology === (setup === 'serve' ? 'serve' : 'compose'))
      .map((setup) => ({ suite, setup, sizes, features: featuresOf(suite, setup).filter(isChosen) }))
      .filter(({ features }) => features.length > 0);
  const suites = [toolkit, shop];
  return [
    ...suites.map((suite) => stageOf(suite, ['serve', 'services'], [1, 10])),
    ...(isFull ? suites.map((suite) => stageOf(suite, ['services, 48 partitions'], [1])) : []),
  ].filter((stage) => stage.length > 0);
}

function featuresOf({ features, onlyServed = [] }: Suite, setup: Setup): Visit['features'] {
  return Object.entries(features).filter(([name]) => setup === 'serve' || !onlyServed.includes(name));
}

export function rowsOf(plan: Visit[][]): RowKey[] {
  return plan
    .flat()
    .flatMap(({ setup, sizes, features }) =>
      sizes.flatMap((size) => features.map(([feature]) => ({ feature, setup, size }))),
    );
}
